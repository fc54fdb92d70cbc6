/**
 * A `NodeApi` in memory, for tests of the front end. It has one replica, executes the proposals of each group in order,
 * and can fail like a real node. Reads do not wait for running proposals, which a real node does not guarantee either.
 * So the tests notice if the front end itself does not keep commands in order.
 */

import { setTimeout as sleep } from 'node:timers/promises';

import {
  GaiosError,
  type CallOptions,
  type Consistency,
  type GroupStatus,
  type NodeApi,
  type NodeStatus,
  type Outcome,
  type ProposeResult,
  type ReadOptions,
  type ReadResult,
  type SMCtx,
  type StateMachine,
} from 'gaios/engine';

import { FORMAT_SM_ID } from '../../src/machine/format-machine.ts';
import { KvMachine } from '../../src/machine/kv-machine.ts';

interface Group {
  readonly machine: StateMachine;
  executedUpTo: number;
  /** Resolves when all proposals so far are executed. */
  tail: Promise<void>;
}

export interface Proposed {
  readonly groupIdx: number;
  readonly value: Uint8Array;
  readonly timeoutMs: number | undefined;
}

export class FakeNode implements NodeApi {
  readonly nodeId = 1;
  /** Duration of each proposal, ms. */
  delayMs = 0;
  readDelayMs = 0;
  /** Proposals that arrive while this is set wait for it. */
  gate: Promise<void> | undefined;
  /** How far the agreed time is ahead of the wall clock. */
  aheadMs = 0;
  /** Returns the error with which a proposal fails. `executes`: the failed proposal is executed all the same. */
  proposalFault: (groupIdx: number) => { error: Error; executes: boolean } | undefined = () => undefined;
  readFault: (groupIdx: number) => Error | undefined = () => undefined;
  /** If false, calls fail after their timeout. */
  quorum = true;
  leader = 1;
  readonly proposed: Proposed[] = [];
  /** Each call of `read`, with its number of queries. */
  readonly reads: {
    groupIdx: number;
    queries: number;
    timeoutMs: number | undefined;
    consistency: Consistency | undefined;
  }[] = [];
  concurrentMax = 0;
  #concurrent = 0;
  readonly #groups: Group[];

  constructor(groupCount = 16) {
    this.#groups = Array.from({ length: groupCount }, () => ({
      machine: new KvMachine(),
      executedUpTo: 0,
      tail: Promise.resolve(),
    }));
  }

  async batchPropose<R = unknown>(
    groupIdx: number,
    values: readonly Uint8Array[],
    smIds?: number | readonly (number | SMCtx)[],
    options: CallOptions = {},
  ): Promise<ProposeResult<R>[]> {
    for (const value of values) this.proposed.push({ groupIdx, value, timeoutMs: options.timeoutMs });
    await this.#withoutQuorum(options, 'not-executed');
    const group = this.#group(groupIdx);
    const fault = this.proposalFault(groupIdx);
    if (fault !== undefined && !fault.executes) {
      await sleep(this.delayMs);
      throw fault.error;
    }
    this.#concurrent += values.length;
    this.concurrentMax = Math.max(this.concurrentMax, this.#concurrent);
    const { gate } = this;
    const executed = group.tail.then(async () => {
      if (gate !== undefined) await gate;
      if (this.delayMs > 0) await sleep(this.delayMs);
      const instanceId = ++group.executedUpTo;
      const results: ProposeResult<R>[] = [];
      for (const [batchIndex, value] of values.entries()) {
        const context = { groupIdx, instanceId, batchIndex, nowMs: Date.now() + this.aheadMs };
        const isMark = typeof smIds === 'object' && smIds[batchIndex] === FORMAT_SM_ID;
        const result = (isMark ? null : await group.machine.execute(value, context)) as R;
        results.push({ instanceId, batchIndex, result });
      }
      return results;
    });
    group.tail = Promise.allSettled([executed]).then(() => {
      this.#concurrent -= values.length;
      return undefined;
    });
    const results = await executed;
    if (fault !== undefined) throw fault.error;
    return results;
  }

  async read<T = unknown>(
    groupIdx: number,
    _smId: number,
    query: unknown,
    options: ReadOptions = {},
  ): Promise<ReadResult<T>> {
    if (options.consistency !== 'local') {
      const { length } = query as unknown[];
      const { timeoutMs, consistency } = options;
      this.reads.push({ groupIdx, queries: length, timeoutMs, consistency });
      await this.#withoutQuorum(options, undefined);
      const fault = this.readFault(groupIdx);
      if (fault !== undefined) throw fault;
      if (this.readDelayMs > 0) await sleep(this.readDelayMs);
    }
    const group = this.#group(groupIdx);
    const at = { groupIdx, instanceId: group.executedUpTo };
    return { instanceId: group.executedUpTo, result: (await group.machine.query?.(query, at)) as T };
  }

  flush(): void {}

  status(): NodeStatus {
    return {
      nodeId: 1,
      storageId: '0'.repeat(32),
      boot: 3,
      version: '0.3.0',
      state: 'running',
      clusterName: 'test',
      peers: [{ nodeId: 2, address: '127.0.0.1:1', state: 'up', queuedBytes: 0, dropped: 0 }],
      notices: [],
      groups: this.#groups.map((group, groupIdx) => this.#groupStatus(group, groupIdx)),
    };
  }

  propose = unused;
  readBarrier = unused;
  waitFor = unused;
  getMaster = unused;
  getMasterWithVersion = unused;
  isMaster = unused;
  setMasterLease = unused;
  dropMaster = unused;
  transferMaster = unused;
  showMembership = unused;
  planMembership = unused;
  addMember = unused;
  addLearner = unused;
  removeMember = unused;
  leave = unused;
  changeMember = unused;
  promote = unused;
  demote = unused;
  changeAddress = unused;
  changeMembership = unused;
  takeBack = unused;
  changeAllGroups = unused;
  createGroup = unused;
  destroyGroup = unused;
  showGroups = unused;
  checkpoint = unused;
  listCheckpoints = unused;
  verifyCheckpoint = unused;
  pauseCheckpointReplayer = unused;
  continueCheckpointReplayer = unused;
  pauseLogCleaner = unused;
  continueLogCleaner = unused;
  setHoldLogCount = unused;
  outcome = unused;
  readLog = unused;
  getInstanceValue = unused;
  getNowInstanceId = unused;
  getMinChosenInstanceId = unused;
  addStateMachine = unused;
  setTimeoutMs = unused;
  setMaxPending = unused;
  setProposeWaitTimeThresholdMs = unused;
  setBatchCount = unused;
  setBatchDelayMs = unused;

  holdsLease(): boolean {
    return this.leader === this.nodeId;
  }

  getMyNodeId(): number {
    return this.nodeId;
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  async #withoutQuorum({ timeoutMs = 10_000 }: CallOptions, outcome: Outcome | undefined): Promise<void> {
    if (this.quorum) return;
    await sleep(timeoutMs);
    throw new GaiosError('NO_QUORUM', 'no quorum is available', outcome === undefined ? {} : { outcome });
  }

  #group(groupIdx: number): Group {
    const group = this.#groups[groupIdx];
    if (group === undefined) throw new GaiosError('UNKNOWN_GROUP', undefined, { outcome: 'not-executed' });
    return group;
  }

  #groupStatus({ executedUpTo }: Group, groupIdx: number): GroupStatus {
    return {
      groupIdx,
      kind: '',
      state: 'running',
      leader: this.leader,
      ballot: 65_537,
      holdsLease: true,
      leaseMs: 1_000,
      gid: 1,
      nowInstanceId: executedUpTo + 1,
      chosenUpTo: executedUpTo,
      executedUpTo,
      minChosen: 1,
      members: [{ nodeId: 1, address: '127.0.0.1:7101' }],
      membershipVersion: 1,
      membershipSteps: [],
      pendingProposals: 0,
      checksum: '00000000',
    };
  }
}

const unused = (): never => {
  throw new Error('the key-value store does not use this');
};
