/**
 * The workload `callbacks`: nodes restart and are cut off, while groups move and are made anew, and each program checks
 * what it is told. Everything follows from the seed, so the faults and operations of a scenario do not apply.
 */

import { crc32 } from 'node:zlib';
import { GaiosError, StateMachine } from '@gaios/sm-base';
import { SeededRandom } from '@gaios/testkit-base';
import type { BaseRunOptions, Scenario } from '@gaios/testkit-base/internal';
import type { Node } from 'gaios/engine';
import { TestCluster } from '../link/typed-link.ts';
import { NOTHING_ELSE, Tally, type WorkloadReport } from '../harness/run.ts';
import { Program } from './program.ts';

const NODE_IDS = [1, 2, 3, 4];
/** Group 1 is an initial group, and group 2 a created one. */
const GROUP_IDXS = [1, 2];
const STEPS = 14;
/** Gives a group something to replay. */
const VALUE = Uint8Array.of(1);
/** After this time without a step, every node is current. */
const CALM_MS = 8_000;
/** How long the replay of one group takes in a slow start. Other groups have masters long before. */
const SLOW_REPLAY_MS = 3_000;

export const callbackSituations = [
  'master before the node runs',
  'membership before the node runs',
  'joint configuration',
  'group returns',
  'group is made anew',
];

class Waiting extends StateMachine<undefined> {
  readonly smId = 1;
  readonly execute: () => Promise<undefined> | undefined;

  constructor(wait: () => Promise<undefined> | undefined) {
    super();
    this.execute = wait;
  }
}

class CallbacksRun {
  readonly cluster: TestCluster;
  readonly tally = new Tally();
  traceHash = 0;
  readonly #random: SeededRandom;
  readonly #print: BaseRunOptions['print'];
  readonly #programs = new Map<number, Program>();
  readonly #agreed = new Map<string, string>();
  readonly #failures: unknown[] = [];
  readonly #steps = [
    () => this.#restart(),
    () => this.#cutOff(),
    () => this.#move(),
    () => this.#move(),
    () => this.#makeAnew(),
  ];

  constructor(seed: number, print: BaseRunOptions['print']) {
    this.cluster = new TestCluster({ seed, voters: NODE_IDS.length, groupCount: 2 });
    this.#random = new SeededRandom(seed).fork();
    this.#print = print;
  }

  async play(): Promise<void> {
    const { cluster } = this;
    await cluster.complete(Promise.all(NODE_IDS.map((nodeId) => this.#boot(nodeId))));
    for (const groupIdx of [0, 1]) await cluster.complete(cluster.node(1).propose(groupIdx, VALUE, 1));
    await this.#create(2);
    for (let step = 1; step <= STEPS; step++) {
      await this.#random.pick(this.#steps)();
      const isCalm = step === STEPS || this.#random.chance(0.4);
      await cluster.advance(isCalm ? CALM_MS : this.#random.between(0, 500));
      if (this.#failures.length > 0) throw this.#failures[0];
      if (isCalm) for (const program of this.#programs.values()) program.checkCurrent();
    }
  }

  readonly #tell = (text: string): void => {
    const line = `${this.cluster.clock.monotonicMs().toFixed(1)} ${text}`;
    this.traceHash = crc32(line, this.traceHash);
    this.#print?.(line);
  };

  async #boot(nodeId: number, slowGroupIdx?: number): Promise<void> {
    const { cluster, tally } = this;
    const program = new Program({
      nodeId,
      agreed: this.#agreed,
      tell: this.#tell,
      count: (situation) => tally.count(situation),
      failed: (error) => void this.#failures.push(error),
    });
    this.#programs.set(nodeId, program);
    const wait = (): Promise<undefined> =>
      new Promise((resolve) => void cluster.clock.view().setTimer(SLOW_REPLAY_MS, () => resolve(undefined)));
    const stateMachines = (groupIdx: number, _kind: string, life: number): StateMachine[] => {
      program.starts(groupIdx, life);
      return [
        new Waiting(() => (groupIdx === slowGroupIdx && program.node === undefined ? wait() : undefined)),
      ];
    };
    program.runs(await cluster.boot(nodeId, { stateMachines, ...program.callbacks }));
  }

  async #restart(): Promise<void> {
    const nodeIds = this.#random.chance(0.5) ? NODE_IDS : [this.#random.pick(NODE_IDS)];
    const slowGroupIdx = this.#random.pick([undefined, 0, ...GROUP_IDXS]);
    this.#tell(`nodes ${nodeIds.join()} restart, with a slow replay of group ${slowGroupIdx ?? 'none'}`);
    for (const nodeId of nodeIds) this.cluster.crash(nodeId);
    await this.cluster.complete(Promise.all(nodeIds.map((nodeId) => this.#boot(nodeId, slowGroupIdx))));
  }

  async #cutOff(): Promise<void> {
    const nodeId = this.#random.pick(NODE_IDS);
    this.#tell(`node ${nodeId} is cut off`);
    this.cluster.partition([NODE_IDS.filter((each) => each !== nodeId)], { silent: true });
    await this.cluster.advance(this.#random.between(500, 4_000));
    this.cluster.heal();
  }

  async #move(): Promise<void> {
    const groupIdx = this.#random.pick(GROUP_IDXS);
    const voters = this.#drawVoters();
    const leader = this.cluster.leaderOf(groupIdx);
    if (leader === undefined) return;
    this.#tell(`group ${groupIdx} moves to ${voters.join()}`);
    const target = voters.map((nodeId) => ({
      nodeId,
      address: this.cluster.addressOf(nodeId),
      role: 'voter' as const,
    }));
    await this.#attempt(leader.changeMembership(groupIdx, target));
  }

  async #makeAnew(): Promise<void> {
    const groupIdx = this.#random.pick(GROUP_IDXS);
    this.#tell(`group ${groupIdx} is made anew`);
    await this.#attempt(this.#anyNode().destroyGroup(groupIdx));
    await this.#create(groupIdx);
  }

  async #create(groupIdx: number): Promise<void> {
    const created = await this.#attempt(
      this.#anyNode().createGroup({ groupIdx, members: this.#drawVoters(), kind: '' }),
    );
    if (created === undefined) return;
    const leader = this.cluster.leaderOf(groupIdx);
    if (leader !== undefined) await this.#attempt(leader.propose(groupIdx, VALUE, 1));
    for (const program of this.#programs.values()) {
      const isCurrent = (await this.#attempt((program.node as Node).readBarrier(0))) !== undefined;
      if (isCurrent) program.serve(groupIdx, created.life);
    }
  }

  /** An operator's call may fail, since the cluster need not have recovered from the last step. */
  async #attempt<T>(call: Promise<T>): Promise<T | undefined> {
    try {
      return await this.cluster.complete(call);
    } catch (error) {
      if (!(error instanceof GaiosError)) throw error;
      this.#tell(`the call fails with ${error.code}`);
      return undefined;
    }
  }

  #anyNode(): Node {
    return this.cluster.node(this.#random.pick(NODE_IDS));
  }

  #drawVoters(): number[] {
    const certain = this.#random.pick(NODE_IDS);
    return NODE_IDS.filter((nodeId) => nodeId === certain || this.#random.chance(0.5));
  }
}

export const runCallbacks = async (
  { seed }: Pick<Scenario, 'seed'>,
  { print }: Pick<BaseRunOptions, 'print'> = {},
): Promise<WorkloadReport> => {
  const run = new CallbacksRun(seed, print);
  const { cluster, tally } = run;
  let failure: WorkloadReport['failure'];
  try {
    await run.play();
  } catch (error) {
    const { check, message, stack = message } = error as Error & { readonly check?: string };
    failure = {
      check: check ?? 'error',
      message: check === undefined ? stack : message,
      atMs: cluster.clock.monotonicMs(),
    };
  }
  const { traceHash } = run;
  const simulatedMs = cluster.clock.monotonicMs();
  for (const nodeId of NODE_IDS) cluster.crash(nodeId);
  await cluster.close();
  return { ...NOTHING_ELSE, seed, failure, traceHash, simulatedMs, executed: 0, happened: tally.happened };
};
