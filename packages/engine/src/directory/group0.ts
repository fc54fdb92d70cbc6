/** Reads and changes the directory through the log of group 0. */

import { encodeCommand, type DirectoryCommand, type DirectoryResult } from '@gaios/config-sm';
import { DIRECTORY_SM_ID, GaiosError } from '@gaios/sm-base';
import type { CallOptions } from '../api/types.ts';
import type { Group } from '../group/group.ts';
import type { GroupTable } from '../group/table.ts';

export class Group0 {
  readonly #table: GroupTable;

  constructor(table: GroupTable) {
    this.#table = table;
  }

  /** Whether this node can propose in group 0: it must be a member with a bound disk. */
  get mayPropose(): boolean {
    return this.#table.at(0)?.refusal(true) === undefined;
  }

  /** Rejects as `Node.readBarrier` does. With `isBound`, also unless this node may propose. */
  async barrier(options: CallOptions, isBound = false): Promise<void> {
    await this.#group(isBound).read(options);
  }

  /** Rejects as `Node.propose` does. */
  async propose(command: DirectoryCommand, options: CallOptions): Promise<DirectoryResult> {
    const request = { smId: DIRECTORY_SM_ID, payload: encodeCommand(command) };
    const { proposals } = this.#group(true);
    return (await proposals.propose<DirectoryResult>(request, { ...options, waitForRoom: true })).result;
  }

  #group(forProposal: boolean): Group {
    const group = this.#table.at(0);
    const refusal = group?.refusal(forProposal);
    if (group === undefined || refusal !== undefined) throw refusal ?? new GaiosError('UNKNOWN_GROUP');
    return group;
  }
}
