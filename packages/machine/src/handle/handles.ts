/** The handles of one node or client. Those for the same machine share a session, so a handle is cheap to make. */

import { GaiosError, RESERVED_SM_ID } from '@gaios/sm-base';
import type { AnyMachine } from '../protocol/members.ts';
import type { AttemptOptions, MachineService } from '../protocol/service.ts';
import type { CallerClock } from './call.ts';
import { groupOf } from './options.ts';
import { Signals } from './signals.ts';
import { Stub } from './stub.ts';
import type { Handle, HandleOptions, WatchOptions } from './types.ts';

/** The most calls that may be unfinished at once. More fail with OVERLOADED. */
const CALLS_MAX = 100_000;
/** How long closing waits for machines to end the sessions, ms. Those that stay open expire. */
const CLOSE_SESSIONS_MS = 500;

export interface HandlesParts {
  readonly service: MachineService;
  readonly clock: CallerClock;
  /** The timeout of calls that name none. */
  readonly timeoutMs: () => number;
}

export class Handles {
  readonly #parts: HandlesParts;
  readonly #handles = new Map<string, { readonly stub: Stub; readonly handle: object }>();
  /** For each machine, the number of groups that it has registered. */
  readonly #registered = new Map<number, number>();
  readonly #signals = new Signals();
  #calls = 0;
  #closed: GaiosError | undefined;
  #onIdle: (() => void) | undefined;

  constructor(parts: HandlesParts) {
    this.#parts = parts;
  }

  /** @throws GaiosError INVALID_ARGUMENT */
  handle<M extends AnyMachine>(smId: number, options: HandleOptions = {}): Handle<M> {
    if (!Number.isInteger(smId) || smId < 1 || smId >= RESERVED_SM_ID)
      throw new GaiosError('INVALID_ARGUMENT', `smId must be an integer from 1 to ${RESERVED_SM_ID - 1}`);
    const { groupIdx, groups } = groupOf(options);
    const key = `${smId}/${groupIdx}/${groups}`;
    let known = this.#handles.get(key);
    if (known === undefined) {
      const stub = new Stub({
        ...this.#parts,
        target: { groupIdx, smId },
        signals: this.#signals,
        prepare: (attempt) => this.#register(smId, groups, attempt),
        began: this.#began,
        ended: this.#ended,
      });
      known = { stub, handle: proxyOf(stub) };
      this.#handles.set(key, known);
    }
    return known.handle as Handle<M>;
  }

  /** Refuses new calls, gives the others `drainMs` to end, fails the rest with `reason`, and closes the sessions. */
  async close(reason: GaiosError, drainMs: number): Promise<void> {
    this.#closed = reason;
    if (this.#calls > 0) {
      await new Promise<void>((resolve) => {
        const timer = this.#parts.clock.setTimer(drainMs, resolve);
        this.#onIdle = () => resolve(timer.cancel());
      });
    }
    await Promise.all(
      Array.from(this.#handles.values(), ({ stub }) => stub.close(reason, CLOSE_SESSIONS_MS)),
    );
  }

  readonly #began = (): void => {
    if (this.#closed !== undefined) throw this.#closed;
    if (this.#calls >= CALLS_MAX) throw new GaiosError('OVERLOADED', `${CALLS_MAX} calls are unfinished`);
    this.#calls++;
  };

  readonly #ended = (): void => {
    if (--this.#calls === 0) this.#onIdle?.();
  };

  /** With another number of groups, a key would lead to a machine that does not have its data. */
  async #register(smId: number, groups: number, options: AttemptOptions): Promise<void> {
    if (this.#closed !== undefined && this.#calls === 0) throw this.#closed;
    if (groups === 0) return;
    const registered =
      this.#registered.get(smId) ??
      (await this.#parts.service.request({ kind: 'groups', groupIdx: 0, smId, groups }, options));
    this.#registered.set(smId, registered);
    if (registered === groups) return;
    const detail = `the keys of machine ${smId} are spread over ${registered} groups, and not over ${groups}`;
    throw new GaiosError('GROUP_COUNT_DIFFERS', detail, { facts: { smId, groups, registered } });
  }
}

/** A proxy, because a client has only the type of a machine. `await` and `JSON.stringify` must not take it for theirs. */
const proxyOf = (stub: Stub): object => {
  const known = {
    watch: (options?: WatchOptions) => stub.watch(options),
  };
  return new Proxy(known, {
    get: (target, name): unknown =>
      typeof name === 'symbol' || name in target || name === 'then' || name === 'toJSON'
        ? Reflect.get(target, name)
        : (...parameters: unknown[]) => stub.call(name, parameters),
  });
};
