/** An election is a lock whose holder is the leader. */

import type { HandleOptions } from '@gaios/handles/internal';
import type { Holder } from '../machines/replay/lock-machine.ts';
import type { Caller } from './link/caller.ts';
import { CALL, checked } from './link/options.ts';
import type { WaitOptions } from './link/wait.ts';
import type { Lock } from './lock.ts';
import { Locks, type AcquireOptions } from './locks.ts';

export class Election<Value = unknown> {
  readonly #locks: Locks<Value>;
  readonly #name: string;

  constructor(caller: Caller, name: string, where?: HandleOptions) {
    this.#locks = new Locks(caller, where);
    this.#name = name;
  }

  /** Waits until you lead. Others see `value`. Release the lock to resign. */
  async campaign(value: Value, options: Omit<AcquireOptions, 'value'> = {}): Promise<Lock> {
    return this.#locks.acquire(this.#name, { ...checked(options, 'ttlMs', ...CALL), value });
  }

  /** Undefined if nobody leads. */
  leader(options?: WaitOptions): Promise<Holder<Value> | undefined> {
    return this.#locks.holder(this.#name, options);
  }

  /** The present leader, and then each next one, until `signal` aborts. */
  observe(options?: Pick<WaitOptions, 'signal'>): AsyncGenerator<Holder<Value> | undefined> {
    return this.#locks.observe(this.#name, options);
  }
}
