/** The calls of `Node` about the master of a group, and the lease that it rests on (docs/master.md). */

import { GaiosError } from '@gaios/sm-base';
import type { CallOptions, KnownMaster } from './api/types.ts';
import type { Balancer } from './leadership/balancer.ts';
import { CheckpointCalls } from './calls.ts';
import type { GroupMaster } from './leadership/master.ts';
import { checkRow } from './api/options.ts';

/** The loss of one or two heartbeats must not end a lease. */
const LEASE_BEATS = 3;

export abstract class MasterCalls extends CheckpointCalls {
  protected abstract get balancer(): Balancer;

  /**
   * The master of a group as far as this node knows, or 0 if it knows none. This is a hint for finding the master. Work
   * that must not be done by two nodes at once needs `isMaster`, or a version that is checked where the work takes
   * effect (`getMasterWithVersion`).
   * @throws GaiosError UNKNOWN_GROUP, MASTER_NOT_USED
   */
  getMaster(groupIdx: number): number {
    return this.#masterOf(groupIdx).known.node;
  }

  /**
   * Like `getMaster`, with the master's version. The version is a fencing token: it grows with each new reign and each
   * new process.
   */
  getMasterWithVersion(groupIdx: number): KnownMaster {
    return this.#masterOf(groupIdx).known;
  }

  /**
   * Whether this process is master of a group at this moment: it holds the lease at the ballot that is recorded in the
   * log, and `onMasterChange` has been called. No other process gets true at the same time, as long as all clocks keep
   * `maxClockDriftPpm`. The answer holds for the moment of the call only. Use `ifMasterVersion` for anything that must
   * be fenced for longer.
   * @throws GaiosError UNKNOWN_GROUP, MASTER_NOT_USED
   */
  isMaster(groupIdx: number): boolean {
    return this.#masterOf(groupIdx).isMine;
  }

  /**
   * As leader of the group, this node relies on the support of each voter for no longer than `leaseMs` from now on, so
   * it knows sooner that it may no longer be master. This can only shorten the lease: a value above `electionTimeoutMs`
   * has no effect. How long the other nodes wait before they elect a new leader does not change. The minimum is three
   * heartbeat intervals.
   * @throws GaiosError UNKNOWN_GROUP, INVALID_ARGUMENT
   */
  setMasterLease(groupIdx: number, leaseMs: number): void {
    const group = this.groupOf(groupIdx);
    const leastMs = LEASE_BEATS * group.tuning.heartbeatIntervalMs;
    if (checkRow('masterLeaseMs', leaseMs) < leastMs) {
      throw new GaiosError(
        'INVALID_ARGUMENT',
        `a lease of ${leaseMs} ms is below ${LEASE_BEATS} × heartbeatIntervalMs = ${leastMs}`,
        { facts: { groupIdx, leaseMs, leastMs } },
      );
    }
    group.leadership.setLeaseMs(leaseMs);
  }

  /**
   * Gives up mastership at once, if this node has it. The others elect a new master within milliseconds. This node does
   * not stand for election for twice `electionTimeoutMs`, even if it was not master. Use `transferMaster` if the master
   * should finish what is in flight and choose its successor.
   * @throws GaiosError UNKNOWN_GROUP, MASTER_NOT_USED
   */
  dropMaster(groupIdx: number): void {
    this.#masterOf(groupIdx);
    this.groupOf(groupIdx).leadership.drop();
  }

  /**
   * Hands the group over to another voter. This node finishes what is in flight; proposals that arrive meanwhile wait
   * and go to the successor. Resolves when the successor is recorded as master on this node. If the transfer fails
   * before the successor could begin, this node keeps leading and you can try again.
   * Rejects with UNKNOWN_GROUP, MASTER_NOT_USED, INVALID_ARGUMENT (`nodeId` is this node, an unknown node or a
   * learner), NOT_MASTER, TRANSFER_FAILED, TIMEOUT, ABORTED, CLOSED or GROUP_STOPPED.
   */
  async transferMaster(groupIdx: number, nodeId: number, options: CallOptions = {}): Promise<void> {
    const master = this.#masterOf(groupIdx);
    const refusal = this.groupOf(groupIdx).refusal(false);
    if (refusal !== undefined) throw refusal;
    await master.transfer(nodeId, this.checkedCall(options));
    this.balancer.gaveUp(this.groupOf(groupIdx).leadership, nodeId);
  }

  /**
   * Whether this node holds the lease of a group at this moment. While it does, no other node can get a value chosen,
   * and with `leaseReads` this node answers linearizable reads without asking the others.
   */
  holdsLease(groupIdx: number): boolean {
    return this.groupOf(groupIdx).leadership.holdsLease();
  }

  #masterOf(groupIdx: number): GroupMaster {
    const { master } = this.groupOf(groupIdx);
    master.check();
    return master;
  }
}
