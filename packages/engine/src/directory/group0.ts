/** Reads and changes the directory through the log of group 0. */

import { encodeCommand, type DirectoryCommand, type DirectoryResult } from '@gaios/config-sm';
import { DIRECTORY_SM_ID, GaiosError, type Clock } from '@gaios/sm-base';
import type { CallOptions } from '../api/types.ts';
import type { Group } from '../group/group.ts';
import type { GroupTable } from '../group/table.ts';
import { waitUntil } from '../util/sleep.ts';

export class Group0 {
  readonly #table: GroupTable;
  readonly #clock: Clock;

  constructor(table: GroupTable, clock: Clock) {
    this.#table = table;
    this.#clock = clock;
  }

  /** Whether this node can propose in group 0: it must be a member with a bound disk. */
  get mayPropose(): boolean {
    return this.#table.at(0)?.refusal(true) === undefined;
  }

  /**
   * Waits until this node has caught up with group 0, and rejects as `Node.readBarrier` does. With `isBound`, it also
   * rejects if this node may not propose in group 0.
   */
  async barrier(options: CallOptions, isBound = false): Promise<void> {
    await this.#group(isBound).read(options);
  }

  /** Whether this node still receives the log of group 0. That is true even if its replica is stalled. */
  get isLearning(): boolean {
    const group = this.#table.at(0);
    return group !== undefined && !group.isStopped && !group.membership.hasLeft;
  }

  /**
   * Resolves when the replica has learned all that was chosen before the call, so that the configuration in its view is
   * current. The replica need not have executed those instances. Rejects as `Node.readBarrier` does, except that a
   * stall of this replica is no error. While the leader is stalled, the call times out.
   */
  async logBarrier(options: CallOptions & { readonly timeoutMs: number }): Promise<void> {
    const group = this.#table.at(0);
    if (group === undefined) throw new GaiosError('UNKNOWN_GROUP');
    const call = { smId: 0, query: undefined, options, isIndexOnly: true };
    const { instanceId } = await group.reads.start(call);
    const hasLearned = (): boolean => group.executor.availableUpTo >= instanceId;
    await waitUntil(this.#clock, () => hasLearned() || options.signal?.aborted === true, options.timeoutMs);
    if (hasLearned()) return;
    const code = options.signal?.aborted === true ? 'ABORTED' : 'TIMEOUT';
    throw new GaiosError(code, undefined, { facts: { groupIdx: 0, instanceId } });
  }

  /** Proposes a command to the directory, and returns its result. Rejects as `Node.propose` does. */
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
