/** The base class of `Node`. */

import { EventEmitter } from 'eventemitter3';
import { callHook } from '@gaios/engine/internal';
import type { NodeEvents } from '@gaios/operations/internal';

type EventName = keyof NodeEvents;
type Listener<K extends EventName> = EventEmitter.EventListener<NodeEvents, K>;
type AnyListener = (...event: unknown[]) => unknown;

/** Guards each listener by itself, so that one that fails keeps the event from none of the others. */
export abstract class GuardedEmitter extends EventEmitter<NodeEvents> {
  /** For each event, the guards by their listeners. */
  readonly #guards = new Map<EventName, WeakMap<object, AnyListener>>();
  readonly #listeners = new WeakMap<object, AnyListener>();

  protected abstract listenerFailed(event: EventName, error: unknown): void;

  override on<K extends EventName>(event: K, listener: Listener<K>, context?: unknown): this {
    return super.on(event, this.#guard(event, listener), context);
  }

  override addListener<K extends EventName>(event: K, listener: Listener<K>, context?: unknown): this {
    return this.on(event, listener, context);
  }

  override once<K extends EventName>(event: K, listener: Listener<K>, context?: unknown): this {
    return super.once(event, this.#guard(event, listener), context);
  }

  override removeListener<K extends EventName>(
    event: K,
    listener?: Listener<K>,
    context?: unknown,
    once?: boolean,
  ): this {
    const guard = listener && (this.#guards.get(event)?.get(listener) as Listener<K> | undefined);
    return super.removeListener(event, guard ?? listener, context, once);
  }

  override off<K extends EventName>(
    event: K,
    listener?: Listener<K>,
    context?: unknown,
    once?: boolean,
  ): this {
    return this.removeListener(event, listener, context, once);
  }

  override listeners<K extends EventName>(event: K): Listener<K>[] {
    return super.listeners(event).map((guard) => this.#listeners.get(guard) as Listener<K>);
  }

  #guard<K extends EventName>(event: K, listener: Listener<K>): Listener<K> {
    // The base class refuses it.
    if (typeof listener !== 'function') return listener;
    const guards = this.#guards.get(event) ?? new WeakMap<object, AnyListener>();
    this.#guards.set(event, guards);
    const guard =
      guards.get(listener) ?? guarded(listener as AnyListener, (error) => this.listenerFailed(event, error));
    guards.set(listener, guard);
    this.#listeners.set(guard, listener as AnyListener);
    return guard;
  }
}

const guarded = (listener: AnyListener, failed: (error: unknown) => void): AnyListener =>
  function (this: unknown, ...event) {
    callHook(() => listener.apply(this, event), failed);
  };
