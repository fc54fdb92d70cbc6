/**
 * The query of a view. Its `gid` is read when it runs, since a node that has just joined does not know the history id
 * before.
 */

import type { ViewQuery } from '@gaios/machine';

/** A class, because V8 makes an object literal with a getter slowly. */
export class GroupQuery implements ViewQuery {
  readonly name: string;
  readonly argument: Uint8Array;
  readonly caller: Uint8Array | undefined;
  readonly version: number;
  readonly isLive: boolean;
  readonly around: ViewQuery['around'];
  readonly #group: { readonly historyId: number };

  constructor(
    group: { readonly historyId: number },
    { name, argument, caller, version, isLive = false }: Omit<ViewQuery, 'gid'>,
    around?: ViewQuery['around'],
  ) {
    this.#group = group;
    this.name = name;
    this.argument = argument;
    this.caller = caller;
    this.version = version as number;
    this.isLive = isLive;
    this.around = around;
  }

  get gid(): number {
    return this.#group.historyId;
  }
}
