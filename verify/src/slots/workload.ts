/** Clients outside the cluster, and the nodes themselves, call a service through handles while its slots move. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SeededRandom } from '@gaios/testkit-base';
import {
  RollingRestarts,
  wholeHistory,
  type BaseRunOptions,
  type Fault,
  type Scenario,
  type ScenarioOptions,
  type World,
} from '@gaios/testkit-base/internal';
import {
  bounded,
  CallError,
  GaiosError,
  type Consistency,
  type Node,
  type SmId,
  type StateMachineHandle,
} from 'gaios/engine';
import { slotMovesOf } from 'gaios/node/internal';
import type { Client } from '../link/typed-link.ts';
import { runWithOutsiders } from '../sim/run.ts';
import { drawBackupsScenario } from '../archive/backups-workload.ts';
import { Host, hostFaults, openClientPorts } from '../harness/host.ts';
import { HostWorkload, type TaskParts } from '../harness/host-workload.ts';
import { callAt } from '../harness/operator.ts';
import { withRarerCheckpoints } from '../harness/rarer-checkpoints.ts';
import type { WorkloadReport } from '../harness/run.ts';
import { SlotChecker } from './checker.ts';
import { encode, GROUPS, IndexedLists, KEYS, LATE_KEYS, Lists, LISTS, slotOf, SqliteLists } from './lists.ts';
import { runRestore } from './restore.ts';

export type SlotsName = 'slots' | 'sqlite-slots';

const ID: SmId<Lists> = LISTS;
/** The share of the tasks that a node runs, in place of a client. */
const OF_NODES = 0.3;
/**
 * The share of the runs in which one voter stalls, lags, crashes or is cut off, of those with a crash that deploy a second
 * version, and of those that end with a restore.
 */
const SHARES = { eachFault: 0.4, secondVersion: 0.6, restore: 0.2 };
/** The share of the tasks of nodes that move the empty slots, and the slots that they name. */
const MOVES_EMPTY = 0.15;
const ALL_SLOTS = [...new Set([...KEYS, ...LATE_KEYS].map(slotOf))];
const LEVELS: readonly Consistency[] = ['linearizable', 'linearizable', 'local', bounded(200)];
/** As in the workload `bytes`. No move explains any other error. */
const OF_FAULTS = new Set(['TIMEOUT', 'NO_QUORUM', 'UNAVAILABLE', 'RESULT_LOST', 'SESSION_EXPIRED']);
const OF_A_NODE = new Set(['CLOSED', 'GROUP_STALLED', 'GROUP_STOPPED', 'UNKNOWN_GROUP']);

/** As for backups, the clocks of most runs differ. One group begins without a slot. */
export const drawSlotsScenario = (options: ScenarioOptions): Scenario => {
  const groups = Math.max(GROUPS + 1, options.groups ?? 0);
  const scenario = withRarerCheckpoints(
    drawBackupsScenario({ operationsPerSecond: 40, ...options, groups, slots: true }),
  );
  const random = new SeededRandom(options.seed + 9).fork();
  if (options.faults !== undefined) return scenario;
  const kinds = [
    { kind: 'throwingMachine', amount: 1 + random.below(20) },
    { kind: 'laggingMachine', amount: random.between(50, 500) },
    { kind: 'crash', amount: 1 + random.below(20) },
    { kind: 'partition', amount: random.below(2) },
  ] as const;
  const more = kinds
    .filter(() => random.chance(SHARES.eachFault))
    .map((each): Fault => {
      const [atMs, durationMs] = [random.between(0, scenario.simulatedMs), random.between(300, 3_000)];
      return { ...each, atMs, durationMs, nodes: [1 + random.below(scenario.voters)] };
    });
  return { ...scenario, faults: [...scenario.faults, ...more] };
};

/** The class on SQLite has one version. So do runs without a crash, since a deployment restarts the nodes. */
const hasSecondVersion = (name: SlotsName, { seed, faults }: Scenario): boolean =>
  name === 'slots' &&
  faults.some(({ kind }) => kind === 'crash') &&
  new SeededRandom(seed + 10).fork().chance(SHARES.secondVersion);

export const runSlots = async (
  name: SlotsName,
  scenario: Scenario,
  options: Pick<BaseRunOptions, 'print'> = {},
): Promise<WorkloadReport> => {
  const folder = mkdtempSync(join(tmpdir(), 'gaios-slots-'));
  const databases: SqliteLists[] = [];
  const stateMachine: BaseRunOptions['stateMachine'] = (_groupIdx, nodeId, disk) => {
    if (name === 'slots') return workload?.machineFor(nodeId) ?? new Lists();
    databases.push(new SqliteLists({ directory: join(folder, `${nodeId}-${disk}`) }));
    return databases.at(-1)!;
  };
  let workload!: Workload;
  try {
    const checks: BaseRunOptions['workload'] = {
      operation: () => ({ kind: 'propose', smId: LISTS, values: [] }),
      invariant: (all) => workload.checker.checkRestored(all),
    };
    const report = await runWithOutsiders(
      scenario,
      { ...options, stateMachine, workload: checks },
      (world) => (workload = new Workload(scenario, world, hasSecondVersion(name, scenario))),
    );
    if ((report.backups ?? 0) > 1) workload.count('backup under faults');
    const restores = name === 'slots' && new SeededRandom(scenario.seed + 11).fork().chance(SHARES.restore);
    if (!restores || report.failure !== undefined) return workload.withCounts(report);
    const failure = await runRestore(scenario.seed, workload.count).then(
      () => undefined,
      ({ message }: Error) => ({ check: 'restore', message, atMs: report.simulatedMs }),
    );
    return workload.withCounts({ ...report, failure });
  } finally {
    for (const each of databases) each.close();
    rmSync(folder, { recursive: true, force: true });
  }
};

interface Task extends Pick<TaskParts, 'random' | 'count'> {
  readonly caller: Pick<Client, 'stateMachine'>;
}

type Handle = StateMachineHandle<string, string>;

class Workload extends HostWorkload<Task> {
  readonly phases = [
    { name: 'the deployment ends', check: 'upgrade', lacks: () => this.#deploymentLacks() },
    this.enough,
    this.ending,
  ];
  readonly checker = new SlotChecker(this.count);
  protected readonly hosts: readonly Host[];
  protected readonly faults = hostFaults;
  protected readonly atLeast = { acknowledged: 20, read: 5 };
  readonly #restarts: RollingRestarts | undefined;
  readonly #mayStall: boolean;
  #writes = 0;

  constructor({ seed, faults }: Scenario, world: World, isDeployed: boolean) {
    super(seed, world);
    const deployment = { seed, first: 0, last: 1, goesBack: false, world, attend: () => {} };
    this.#restarts = isDeployed ? new RollingRestarts(deployment) : undefined;
    if (isDeployed) this.count('second version');
    // A version waits only for the members of its group. So a node that was removed may meet it with the old code.
    world.watcher.expectedStalls.push(
      (nodeId, error) =>
        error instanceof GaiosError &&
        error.code === 'MACHINE_VERSION_NEWER' &&
        !world.roster.isMember(nodeId, error.facts['groupIdx'] as number),
    );
    this.#mayStall = faults.some(({ kind }) => kind === 'throwingMachine');
    // Nobody knows beforehand which group a value will reach. The checker of slots follows the values instead.
    world.watcher.operations.hasOtherProposers = true;
    this.hosts = [1, 2, 3].map((number) => new Host(`client ${number}`, world, this.random.fork()));
    openClientPorts(world, this.hosts, () => ({ expose: [ID] }));
  }

  /** The objects that only replay the logs belong to no node. They export under either version. */
  machineFor(nodeId: number): Lists {
    const node = this.world.nodes.find((each) => each.nodeId === nodeId);
    return node !== undefined && this.#restarts?.stageOf(node) === 1 ? new IndexedLists() : new Lists();
  }

  #deploymentLacks(): string | undefined {
    return this.#restarts?.isDone === false ? 'a node has the old code' : undefined;
  }

  check(): void {
    this.checker.checkLogs(wholeHistory(this.world, [LISTS]));
  }

  protected startAny(host: Host, groupIdx: number, parent: SeededRandom): void {
    const random = parent.fork();
    const at = random.pick(this.world.nodes);
    const { node, process } = at;
    const burst = (task: Task): Promise<unknown> => this.#burst(task);
    if (node === undefined || !random.chance(OF_NODES)) return this.start(host, groupIdx, burst, random);
    if (!this.isHealed && random.chance(MOVES_EMPTY)) {
      callAt(this.world, at, (each) => this.#moveEmpty(each, random));
      return this.start(host, groupIdx, (task) => this.#writeLate(task), random);
    }
    const failed = (error: unknown): void => {
      const isExpected =
        error instanceof CallError &&
        (this.isJustified(error) || this.isExpected(error) || OF_A_NODE.has(error.code));
      if (!isExpected) this.world.watcher.fail(error);
    };
    process?.enter(() => void burst({ caller: node, random, count: this.count }).catch(failed));
  }

  protected taskOf({ client, random, count }: TaskParts): Task {
    return { caller: client, random, count };
  }

  protected isExpected({ code }: CallError): boolean {
    return OF_FAULTS.has(code) || (this.#mayStall && code === 'GROUP_STALLED');
  }

  #moveEmpty(node: Node, random: SeededRandom): Promise<unknown> {
    const groups = this.world.watcher.logs.length;
    const from = random.below(groups);
    const to = (from + 1 + random.below(groups - 1)) % groups;
    return slotMovesOf(node).moveEmpty({ smId: LISTS, from, to, slots: ALL_SLOTS }, { timeoutMs: 3_000 });
  }

  /** The write may meet any step of the empty slots' move. */
  async #writeLate(task: Task): Promise<void> {
    const { caller, random } = task;
    const key = random.pick(LATE_KEYS);
    await new Promise<void>((resolve) => void this.world.clock.setTimer(random.between(0, 40), resolve));
    await this.#write(task, caller.stateMachine(ID, { key }) as Handle, key);
  }

  #burst(task: Task): Promise<unknown> {
    const { caller, random } = task;
    const one = async (): Promise<void> => {
      const key = random.pick(KEYS);
      const handle = caller.stateMachine(ID, { key }) as Handle;
      this.world.slotMover.use(LISTS, slotOf(key));
      if (random.chance(0.4)) await this.#read(task, handle, key, random.pick(LEVELS));
      else await this.#write(task, handle, key);
    };
    return Promise.all(Array.from({ length: random.pick([1, 1, 2, 4]) }, one));
  }

  async #write(task: Task, handle: Handle, key: string): Promise<void> {
    const { random, count } = task;
    const id = `${++this.#writes}`;
    try {
      const timeoutMs = random.pick([5, 30, 100, 1_000, 5_000, 5_000]);
      this.checker.saw(handle, key, await handle.propose(encode(key, id), { timeoutMs }));
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      count(error.outcome);
      if (error.outcome === 'not-executed')
        this.checker.exclude(id, `its call failed with ${error.code}, not-executed`);
      if (error.outcome === 'unknown' && error.code === 'TIMEOUT') await this.#clearUp(task, handle, key, id);
      throw error;
    }
    count('acknowledged');
    if (random.chance(0.3)) await this.#read(task, handle, key, random.pick(LEVELS));
  }

  /** A linearizable read tells whether a write has run, for good. */
  async #clearUp(task: Task, handle: Handle, key: string, id: string): Promise<void> {
    if (`,${await this.#read(task, handle, key, 'linearizable')}`.includes(`,${id},`)) return;
    task.count('missing after unknown');
    this.checker.exclude(id, 'a linearizable read of its caller had missed it after `unknown`');
  }

  async #read({ count }: Task, handle: Handle, key: string, consistency: Consistency): Promise<string> {
    const answered = this.checker.reading(handle, key, consistency === 'linearizable');
    const list = (await handle.read(key, { consistency })) as string;
    count('read');
    answered(list);
    return list;
  }
}
