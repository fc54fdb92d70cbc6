/**
 * Callers write to one group because of what they have seen in another, while nodes make backups and clocks differ
 * (verify/README.md, "Order across groups").
 */

import { Writable } from 'node:stream';
import { GaiosError } from '@gaios/sm-base';
import { SeededRandom } from '@gaios/testkit-base';
import {
  clockFaultsBeyond,
  drawScenario,
  type BaseRunOptions,
  type Fault,
  type Scenario,
  type ScenarioOptions,
  type World,
} from '@gaios/testkit-base/internal';
import { CallError, optionRows, type Consistency, type SmId } from 'gaios/engine';
import type { Client } from '../link/typed-link.ts';
import { runWithOutsiders } from '../sim/run.ts';
import { encodeKv, KV_SM_ID, type KvMachine } from '../sim/kv/machine.ts';
import { Host, hostFaults, openClientPorts } from '../harness/host.ts';
import { HostWorkload, type TaskParts } from '../harness/host-workload.ts';
import type { WorkloadReport } from '../harness/run.ts';
import { Causes, type Write } from './causes.ts';

const KV: SmId<KvMachine> = KV_SM_ID;
const KEY = 'a';
const SHARES = {
  backups: 0.1,
  lateBackups: 0.7,
  ofNodes: 0.5,
  beginsWithRead: 0.3,
  skewedRuns: 0.7,
  slowLinks: 0.6,
};
const SLOW_LINK_MS = 60;
const LEVELS: readonly Consistency[] = ['linearizable', 'local'];
const CHAIN_LENGTH = 6;

/** Most runs have clocks that differ by up to `maxClockSkewMs`, and a slow link that delays only some markers of a backup. */
export const drawBackupsScenario = (options: ScenarioOptions): Scenario => {
  const shape = { simulatedMs: 4_000, operationsPerSecond: 20, groups: 3 };
  const scenario = withCheckpoints(drawScenario({ ...shape, ...options, mix: 'checkpoints' }));
  const random = new SeededRandom(options.seed + 8).fork();
  const always = { atMs: 0, durationMs: scenario.simulatedMs };
  let { faults } = scenario;
  if (random.chance(SHARES.skewedRuns)) {
    const skews = Array.from({ length: scenario.voters + scenario.learners }, (_, at): Fault => {
      const amount = Math.trunc(random.pick([-1, 1, random.between(-1, 1)]) * 0.45 * skewMsOf(scenario));
      return { kind: 'wallJump', ...always, nodes: [at + 1], amount };
    });
    faults = [...skews, ...faults.filter(({ kind }) => kind !== 'wallJump' && kind !== 'leaderWallJump')];
  }
  if (scenario.voters > 1 && random.chance(SHARES.slowLinks))
    faults = [{ kind: 'delay', ...always, nodes: [1, 2], amount: SLOW_LINK_MS }, ...faults];
  return { ...scenario, faults };
};

/** A group with a `plain` machine cannot be backed up. */
const withCheckpoints = (scenario: Scenario): Scenario => {
  const plan = scenario.checkpoints as NonNullable<Scenario['checkpoints']>;
  const machines = plan.machines.map((kinds) => kinds.map((kind) => (kind === 'plain' ? 'snapshot' : kind)));
  return { ...scenario, checkpoints: { ...plan, machines } };
};

const skewMsOf = ({ tuning }: Scenario): number => tuning.maxClockSkewMs ?? optionRows.maxClockSkewMs.default;

export const runBackups = async (
  scenario: Scenario,
  options: Pick<BaseRunOptions, 'print'> = {},
): Promise<WorkloadReport> => {
  let workload!: Workload;
  const report = await runWithOutsiders(
    scenario,
    options,
    (world) => (workload = new Workload(scenario, world)),
  );
  return workload.withCounts(report);
};

interface Task extends Pick<TaskParts, 'groupIdx' | 'random' | 'count'> {
  readonly caller: Pick<Client, 'stateMachine'>;
}

class Workload extends HostWorkload<Task> {
  readonly phases = [this.enough, this.ending];
  protected readonly hosts: readonly Host[];
  protected readonly faults = hostFaults;
  protected readonly atLeast = { acknowledged: 20, backup: 2 };
  readonly #scenario: Scenario;
  readonly #causes: Causes;
  readonly #writes = new Map<string, Write>();
  /** The processes that are making a backup. */
  readonly #backingUp = new WeakSet<object>();

  constructor(scenario: Scenario, world: World) {
    super(scenario.seed, world);
    this.#scenario = scenario;
    this.#causes = new Causes(world.watcher.operations, this.count);
    this.hosts = [1, 2].map((number) => new Host(`client ${number}`, world, this.random.fork()));
    openClientPorts(world, this.hosts, () => ({ expose: [KV] }));
  }

  check(): void {
    if (this.#scenario.faults.some(({ kind }) => clockFaultsBeyond.includes(kind))) return;
    this.#causes.checkBackups();
    const errorsMs = this.world.nodes.map(({ machineClock }) => machineClock);
    const spreadMs =
      Math.max(...errorsMs.map(({ furthestAheadMs }) => furthestAheadMs)) +
      Math.max(...errorsMs.map(({ furthestBehindMs }) => furthestBehindMs));
    if (spreadMs <= skewMsOf(this.#scenario)) this.#causes.checkTimes();
  }

  protected startAny(host: Host, groupIdx: number, parent: SeededRandom): void {
    const random = parent.fork();
    const { node, process } = random.pick(this.world.nodes);
    const chain = (task: Task): Promise<void> => this.#chain(task);
    const isBackup = random.chance(this.isHealed ? SHARES.lateBackups : SHARES.backups);
    if (node === undefined || process === undefined || !(isBackup || random.chance(SHARES.ofNodes)))
      return this.start(host, groupIdx, chain, random);
    const failed = (error: unknown): void =>
      error instanceof CallError || error instanceof GaiosError
        ? this.count(isBackup ? 'failed backup' : 'failed call')
        : this.world.watcher.fail(error);
    const backUp = async (): Promise<void> => {
      const to = new Writable({ write: (_piece, _encoding, done) => done() });
      this.#backingUp.add(process);
      // The markers of one leader are chosen together.
      const leader = 1 + (groupIdx % this.#scenario.voters);
      await node.transferMaster(groupIdx, leader, { timeoutMs: 500 }).catch(() => {});
      // In some runs, a node writes checkpoints so slowly that each takes several seconds.
      const made = node.backup({ to, checkpointTimeoutMs: this.isHealed ? 30_000 : 3_000 });
      this.#causes.backedUp(await made.finally(() => this.#backingUp.delete(process)));
      this.count('backup');
    };
    if (isBackup && this.#backingUp.has(process)) return;
    process.enter(
      () =>
        void (isBackup ? backUp() : chain({ caller: node, groupIdx, random, count: this.count })).catch(
          failed,
        ),
    );
  }

  protected taskOf({ client, groupIdx, random, count }: TaskParts): Task {
    return { caller: client, groupIdx, random, count };
  }

  /** The workload `bytes` checks the errors of these calls. */
  protected isExpected(): boolean {
    return true;
  }

  /** Each write goes to the next group, as soon as the one before it has been seen. */
  async #chain({ caller, groupIdx: first, random, count }: Task): Promise<void> {
    const handleOf = (groupIdx: number) => caller.stateMachine(KV, { groupIdx });
    let cause = random.chance(SHARES.beginsWithRead)
      ? this.#writes.get(await handleOf(first).read(KEY, { consistency: random.pick(LEVELS) }))
      : undefined;
    for (let step = 1; step <= CHAIN_LENGTH; step++) {
      const [groupIdx, value] = [(first + step) % this.world.groupCount, `${this.#writes.size + 1}`];
      const bytes = encodeKv({ id: value, kind: 'set', key: KEY, value });
      const write = { groupIdx, text: Buffer.from(bytes).toString('latin1') };
      this.#writes.set(value, write);
      // A handle promises no order, so each value has a proposer of its own.
      this.world.watcher.operations.proposed(groupIdx, { nodeId: -this.#writes.size, boot: 1 }, write.text);
      if (cause !== undefined) this.#causes.add(cause, write);
      await handleOf(groupIdx).propose(bytes);
      count('acknowledged');
      cause = write;
    }
  }
}
