/** Clients outside the cluster, and the nodes themselves, call a service through handles while its slots move. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bounded, CallError, type Client, type Consistency } from '@gaios/client';
import type { SmId, StateMachineHandle } from '@gaios/client';
import type { SeededRandom } from '@gaios/testkit';
import { runWithOutsiders } from '../sim/run.ts';
import { wholeHistory, type World } from '@gaios/testkit/internal';
import type { RunOptions, Scenario, ScenarioOptions } from '@gaios/testkit/sim';
import { drawBackupsScenario } from '../archive/backups-workload.ts';
import { Host, hostFaults, openClientPorts } from '../harness/host.ts';
import { HostWorkload, type TaskParts } from '../harness/host-workload.ts';
import { withRarerCheckpoints } from '../harness/rarer-checkpoints.ts';
import type { WorkloadReport } from '../harness/run.ts';
import { SlotChecker } from './checker.ts';
import { encode, GROUPS, KEYS, Lists, LISTS, slotOf, SqliteLists } from './lists.ts';

export type SlotsName = 'slots' | 'sqlite-slots';

const ID: SmId<Lists> = LISTS;
/** The share of the tasks that a node runs, in place of a client. */
const OF_NODES = 0.3;
const LEVELS: readonly Consistency[] = ['linearizable', 'linearizable', 'local', bounded(200)];
/** As in the workload `bytes`. No move explains any other error. */
const OF_FAULTS = new Set(['TIMEOUT', 'NO_QUORUM', 'UNAVAILABLE', 'RESULT_LOST', 'SESSION_EXPIRED']);
const OF_A_NODE = new Set(['CLOSED', 'GROUP_STALLED', 'GROUP_STOPPED', 'UNKNOWN_GROUP']);

/** As for backups, the clocks of most runs differ. One group begins without a slot. */
export const drawSlotsScenario = (options: ScenarioOptions): Scenario => {
  const groups = Math.max(GROUPS + 1, options.groups ?? 0);
  return withRarerCheckpoints(
    drawBackupsScenario({ operationsPerSecond: 40, ...options, groups, slots: true }),
  );
};

export const runSlots = async (
  name: SlotsName,
  scenario: Scenario,
  options: Pick<RunOptions, 'print'> = {},
): Promise<WorkloadReport> => {
  const folder = mkdtempSync(join(tmpdir(), 'gaios-slots-'));
  const databases: SqliteLists[] = [];
  const stateMachine: RunOptions['stateMachine'] = (_groupIdx, nodeId, disk) => {
    if (name === 'slots') return new Lists();
    databases.push(new SqliteLists({ directory: join(folder, `${nodeId}-${disk}`) }));
    return databases.at(-1)!;
  };
  let workload!: Workload;
  try {
    const checks: RunOptions['workload'] = {
      operation: () => ({ kind: 'propose', smId: LISTS, values: [] }),
      invariant: (all) => workload.checker.checkRestored(all),
    };
    const report = await runWithOutsiders(
      scenario,
      { ...options, stateMachine, workload: checks },
      (world) => (workload = new Workload(scenario, world)),
    );
    if ((report.backups ?? 0) > 1) workload.count('backup under faults');
    return workload.withCounts(report);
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
  readonly phases = [this.enough, this.ending];
  readonly checker = new SlotChecker(this.count);
  protected readonly hosts: readonly Host[];
  protected readonly faults = hostFaults;
  protected readonly atLeast = { acknowledged: 20, read: 5 };
  #writes = 0;

  constructor({ seed }: Scenario, world: World) {
    super(seed, world);
    // Nobody knows beforehand which group a value will reach. The checker of slots follows the values instead.
    world.watcher.operations.hasOtherProposers = true;
    this.hosts = [1, 2, 3].map((number) => new Host(`client ${number}`, world, this.random.fork()));
    openClientPorts(world, this.hosts, () => ({ expose: [ID] }));
  }

  check(): void {
    this.checker.checkLogs(wholeHistory(this.world, [LISTS]));
  }

  protected startAny(host: Host, groupIdx: number, parent: SeededRandom): void {
    const random = parent.fork();
    const { node, process } = random.pick(this.world.nodes);
    const burst = (task: Task): Promise<unknown> => this.#burst(task);
    if (node === undefined || !random.chance(OF_NODES)) return this.start(host, groupIdx, burst, random);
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
    return OF_FAULTS.has(code);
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
