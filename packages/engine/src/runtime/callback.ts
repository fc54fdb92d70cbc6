/**
 * Wraps one callback of the user, and holds back or repeats the calls that fall into the start of the node. Groups
 * report changes while the node is still starting, but a program gets the node only when `Node.run` resolves. A
 * callback that uses the node would fail before that, and the change would be lost.
 */

import { copyOf } from '@gaios/sm-base/internal';
import { callHook } from '../api/hooks.ts';
import type { Telemetry } from '../api/telemetry.ts';

/**
 * What happens to a call while the node is starting. With `held`, the call is put off until `release`. With `tried`, it
 * is made at once, and repeated at `release` only if it failed.
 */
type EarlyCalls = 'held' | 'tried';

export class Callback<Args extends readonly unknown[]> {
  readonly #name: string;
  readonly #callback: ((...args: Args) => unknown) | undefined;
  readonly #telemetry: Pick<Telemetry, 'log'>;
  readonly #earlyCalls: EarlyCalls;
  /**
   * The latest call for each group during the start, which supersedes the group's earlier calls. `isOwed` says that
   * `release` must make it. The map is undefined after `release`.
   */
  #early: Map<number, { readonly args: Args; isOwed: boolean }> | undefined = new Map();

  constructor(
    name: string,
    callback: ((...args: Args) => unknown) | undefined,
    telemetry: Pick<Telemetry, 'log'>,
    earlyCalls: EarlyCalls,
  ) {
    this.#name = name;
    this.#callback = callback;
    this.#telemetry = telemetry;
    this.#earlyCalls = earlyCalls;
  }

  get isGiven(): boolean {
    return this.#callback !== undefined;
  }

  call(groupIdx: number, args: Args): void {
    const callback = this.#callback;
    if (callback === undefined) return;
    const call = { args, isOwed: this.#earlyCalls === 'held' };
    this.#early?.set(groupIdx, call);
    if (this.#early !== undefined && call.isOwed) return;
    callHook(
      () => callback(...copyOf(args)),
      (error) => {
        if (this.#early === undefined) this.#telemetry.log('error', `${this.#name} threw`, { error });
        else call.isOwed = true;
      },
    );
  }

  release(): void {
    const early = this.#early;
    if (early === undefined) return;
    this.#early = undefined;
    for (const [groupIdx, { args, isOwed }] of early) if (isOwed) this.call(groupIdx, args);
  }
}
