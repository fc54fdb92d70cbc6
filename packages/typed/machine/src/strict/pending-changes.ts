/** Holds back what a handler does to timers, events, effects, messages and limits, until it has succeeded. */

import { encodeState } from '@gaios/codec';
import { revisionOf } from '../protocol/revisions.ts';
import type { MachineTarget } from '@gaios/handles/internal';
import { appendEvent } from '../replica/feed.ts';
import { changedLimits, type MachineLimits } from '../replica/limits.ts';
import { addEffect, nextEffectId } from '../replica/outbox.ts';
import type { Changes, Operation } from '../replica/rules.ts';
import { strictOf, timerKey, type StoredEffect, type StoredTimer } from '../replica/store.ts';
import { cancelTimer, setTimer } from '../replica/timers.ts';
import { addMessage, type StoredMessage } from './channels.ts';
import { addDuration, cancelDuration, hasDuration } from './durations.ts';
import { isWaiting, stopWaiting } from './waiting-timers.ts';

/** Without a payload, the timer is cancelled. With `isDuration`, `dueMs` is a duration. */
type TimerChange = Pick<StoredTimer, 'name' | 'key' | 'dueMs'> & {
  readonly payload: Uint8Array | undefined;
  readonly isDuration?: true;
};

export class PendingChanges implements Changes {
  readonly #operation: Operation;
  // Most handlers use few of these, so each is made when it is needed.
  #timers: Map<string, TimerChange> | undefined;
  #effects: Pick<StoredEffect, 'id' | 'name' | 'payload'>[] | undefined;
  #messages: (readonly [MachineTarget, StoredMessage])[] | undefined;
  #events: Uint8Array[] | undefined;
  #limits: MachineLimits;

  constructor(operation: Operation) {
    this.#operation = operation;
    this.#limits = operation.header.limits;
  }

  get revision(): number {
    return revisionOf(this.#operation.header);
  }

  get addsToOutbox(): boolean {
    return this.#effects !== undefined || this.#messages !== undefined;
  }

  setTimer(name: string, key: string, dueMs: number, payload: Uint8Array): void {
    this.#changeTimer({ name, key, dueMs, payload });
  }

  setDuration(name: string, key: string, durationMs: number, payload: Uint8Array): void {
    this.#changeTimer({ name, key, dueMs: durationMs, payload, isDuration: true });
  }

  cancelTimer(name: string, key: string): boolean {
    const { store, header } = this.#operation;
    const changed = this.#timers?.get(timerKey(name, key));
    const existed =
      changed === undefined
        ? store.hasTimer(name, key) ||
          isWaiting(store, header, name, key) ||
          hasDuration(store, header, name, key)
        : changed.payload !== undefined;
    if (existed) this.#changeTimer({ name, key, dueMs: 0, payload: undefined });
    return existed;
  }

  addEffect(name: string, payload: Uint8Array): string {
    const id = nextEffectId(this.#operation);
    (this.#effects ??= []).push({ id, name, payload });
    return id;
  }

  send(to: MachineTarget, message: Omit<StoredMessage, 'id' | 'version'>): string {
    const id = nextEffectId(this.#operation);
    (this.#messages ??= []).push([to, { id, ...message, version: strictOf(this.#operation.header).version }]);
    return id;
  }

  emit(event: Uint8Array): void {
    (this.#events ??= []).push(event);
  }

  setLimits(changes: Partial<MachineLimits>): void {
    this.#limits = changedLimits(this.#limits, changes);
  }

  apply(): void {
    const { store, header } = this.#operation;
    header.limits = this.#limits;
    if ((this.#timers ?? this.#effects ?? this.#messages ?? this.#events) === undefined) return;
    for (const { name, key, dueMs, payload, isDuration } of this.#timers?.values() ?? []) {
      stopWaiting(store, header, name, key);
      cancelDuration(store, header, name, key);
      if (payload !== undefined && isDuration !== true)
        setTimer(store, header, { name, key, dueMs, payload });
      else if (header.timers > 0) cancelTimer(store, header, name, key);
      if (payload !== undefined && isDuration === true)
        addDuration(store, header, { name, key, payload }, dueMs);
    }
    for (const effect of this.#effects ?? []) addEffect(store, header, effect);
    for (const [to, message] of this.#messages ?? []) addMessage(store, header, to, message);
    for (const event of this.#events ?? []) {
      appendEvent(store, header, event);
      this.#operation.observer.emitted?.(header.eventsEmitted, event);
    }
  }

  fingerprint(): Uint8Array {
    return encodeState([this.#timers, this.#effects, this.#messages, this.#events, this.#limits]);
  }

  /** The last change of a timer counts, also for the order of setting. */
  #changeTimer(change: TimerChange): void {
    const key = timerKey(change.name, change.key);
    (this.#timers ??= new Map()).delete(key);
    this.#timers.set(key, change);
  }
}
