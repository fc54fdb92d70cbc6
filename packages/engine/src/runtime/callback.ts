/**
 * One callback of the user. Groups report changes while the node still starts, but a program gets the node only from
 * `Node.run`. A callback that uses the node would fail then, and the change would be lost.
 */

import { copyOf } from '@gaios/sm-base/internal';
import { callHook } from '../api/hooks.ts';
import type { Telemetry } from '../api/telemetry.ts';

/** What becomes of a call during the start. `held`: it waits for `release`. `tried`: it is made, and waits only if it fails. */
type EarlyCalls = 'held' | 'tried';

export class Callback<Args extends readonly unknown[]> {
  readonly #name: string;
  readonly #callback: ((...args: Args) => unknown) | undefined;
  readonly #telemetry: Pick<Telemetry, 'log'>;
  readonly #earlyCalls: EarlyCalls;
  /** The latest call for each group, which makes its earlier ones needless. Undefined after `release`. */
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
