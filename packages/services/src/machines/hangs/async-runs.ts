/**
 * Follows a user's function through its `await`s and callbacks. Such code cannot be stopped, since V8 would drop the other
 * microtasks with it. So the watchdog asks whose code blocks, ends the process, and the next process refuses that input.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import { hash } from 'node:crypto';
import type { OtherRun } from '../../api/watchdog.ts';
import { IS_STORAGE_CHEAP } from '../async-storage.ts';
import type { MachinesContext } from '../context.ts';

/**
 * Returns the values that identify a call, and stay the same when it is repeated. It is a function because they are
 * rarely needed. They may be secret.
 */
export type Input = () => readonly (string | number | Uint8Array | undefined)[];

/**
 * How long a hang is blamed on the call that has started the code. A pool or an interval keeps the context of the call
 * that has created it, and serves other callers later.
 */
const CALL_MS = 60_000;

interface Followed {
  readonly run: OtherRun;
  readonly input: Input;
  readonly beganMs: number;
}

export class AsyncRuns {
  readonly #context: MachinesContext;
  readonly #storage = new AsyncLocalStorage<Followed | undefined>();
  readonly #isWatched: boolean;
  readonly #followsAll: boolean;
  #isEnabled = false;

  constructor(context: MachinesContext) {
    const { watchdog } = (this.#context = context);
    this.#isWatched = watchdog?.whenBlocked?.((blockedMs) => this.#current(blockedMs)) === true;
    const hasBlocked = watchdog?.hangs?.some(({ kind, input }) => kind === 'callback' || input !== undefined);
    this.#followsAll = IS_STORAGE_CHEAP || hasBlocked === true;
  }

  hasEndedProcess(run: OtherRun, input: Input): boolean {
    let digest: string | undefined;
    for (const hang of this.#context.watchdog?.hangs ?? [])
      if (hang.input !== undefined && isSame(hang, run) && hang.input === (digest ??= digestOf(input)))
        return true;
    return false;
  }

  follow<T>(run: OtherRun, input: Input, isSuspect: boolean, body: () => T): T {
    if (!this.#isWatched || !(this.#followsAll || isSuspect)) return body();
    this.#isEnabled = true;
    return this.#storage.run({ run, input, beganMs: this.#context.clock.monotonicMs() }, body);
  }

  /** Stops following code, unless this node follows all of it. Call it when no code is suspect. */
  stopFollowing(): void {
    if (this.#followsAll || !this.#isEnabled) return;
    this.#isEnabled = false;
    this.#storage.disable();
  }

  /**
   * Runs `body` outside the context of the user's function that has called Gaios. The work that it starts goes on for
   * other callers, so its hangs must not be blamed on that function.
   */
  withoutUserContext<T>(body: () => T): T {
    return this.#storage.getStore() === undefined ? body() : this.#storage.run(undefined, body);
  }

  #current(blockedMs: number): (OtherRun & { readonly input: string }) | undefined {
    const followed = this.#storage.getStore();
    if (followed === undefined) return undefined;
    const { run, input, beganMs } = followed;
    const isOld = this.#context.clock.monotonicMs() - blockedMs - beganMs > CALL_MS;
    return isOld && run.kind !== 'performer' ? undefined : { ...run, input: digestOf(input) };
  }
}

export const isSame = (one: OtherRun, other: Omit<OtherRun, 'groupIdx'>): boolean =>
  one.kind === other.kind && one.smId === other.smId && one.name === other.name;

const digestOf = (input: Input): string =>
  hash(
    'sha256',
    JSON.stringify(input().map((part) => (typeof part === 'object' ? hash('sha256', part) : part))),
  );
