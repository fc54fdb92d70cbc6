/**
 * Clients outside the cluster, and the nodes themselves, call the simulator's key-value machine through handles. The checker
 * of operations sees to it that no value is executed twice, or after its caller was told that it never will be.
 */

import type { SeededRandom } from '@gaios/testkit-base';
import {
  drawScenario,
  violated,
  type BaseRunOptions,
  type Scenario,
  type ScenarioOptions,
  type World,
} from '@gaios/testkit-base/internal';
import { bounded, CallError, type Consistency, type SmId, type StateMachineHandle } from 'gaios/engine';
import { runWithOutsiders } from '../sim/run.ts';
import { encodeKv, KV_SM_ID, type KvMachine } from '../sim/kv/machine.ts';
import { Host, hostFaults, openClientPorts } from '../harness/host.ts';
import { HostWorkload, type TaskParts } from '../harness/host-workload.ts';
import type { WorkloadReport } from '../harness/run.ts';

const KV: SmId<KvMachine> = KV_SM_ID;
const KEYS = ['a', 'b', 'c'];
/** The share of the tasks that a node runs, in place of a client. */
const OF_NODES = 0.25;
const LEVELS: readonly Consistency[] = ['linearizable', 'linearizable', 'local', bounded(200)];
const OF_FAULTS = new Set(['TIMEOUT', 'NO_QUORUM', 'UNAVAILABLE', 'RESULT_LOST']);
/** The hour after which a silent session ends, less the time that a run may take. */
const EXPIRING_JUMP_MS = 3_500_000;
/** A client passes over a node that says this. The node's own handles report it. */
const OF_A_NODE = new Set(['CLOSED', 'GROUP_STALLED', 'GROUP_STOPPED', 'UNKNOWN_GROUP']);

export const drawBytesScenario = (options: ScenarioOptions): Scenario =>
  drawScenario({ simulatedMs: 4_000, operationsPerSecond: 30, ...options });

export const runBytes = async (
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
  readonly handle: StateMachineHandle<string, string, string>;
}

class Workload extends HostWorkload<Task> {
  readonly phases = [this.enough, this.ending];
  protected readonly hosts: readonly Host[];
  protected readonly faults = hostFaults;
  protected readonly atLeast = { acknowledged: 20, read: 5, 'read from nearby': 5 };
  /** The bytes of each write as text, by the value that it sets. */
  readonly #writes = new Map<string, string>();
  /** The value of the latest write that some caller has seen, by group and key. */
  readonly #seen = new Map<string, string>();
  /** The same for each handle alone. */
  readonly #seenBy = new WeakMap<Task['handle'], Map<string, string>>();

  /** A sole voter trusts its clock, so a jump of that clock can make a session an hour old. */
  readonly #sessionsMayExpire: boolean;

  constructor({ seed, faults }: Scenario, world: World) {
    super(seed, world);
    this.#sessionsMayExpire = faults.some(
      ({ kind, amount }) =>
        (kind === 'leaderWallJump' || kind === 'wallJump') && Math.abs(amount) > EXPIRING_JUMP_MS,
    );
    this.hosts = [1, 2, 3].map((number) => new Host(`client ${number}`, world, this.random.fork()));
    const authorize = this.random.chance(0.5) ? () => Promise.resolve(true) : undefined;
    openClientPorts(world, this.hosts, () => ({ expose: [KV], authorize }));
  }

  protected startAny(host: Host, groupIdx: number, parent: SeededRandom): void {
    const random = parent.fork();
    const { node, process } = random.pick(this.world.nodes);
    const burst = (task: Task): Promise<unknown> => this.#burst(task);
    if (node === undefined || !random.chance(OF_NODES)) return this.start(host, groupIdx, burst, random);
    const task = { handle: node.stateMachine(KV, { groupIdx }), groupIdx, random, count: this.count };
    const failed = (error: unknown): void => {
      const isExpected =
        error instanceof CallError &&
        (this.isJustified(error) || this.isExpected(error) || OF_A_NODE.has(error.code));
      if (!isExpected) this.world.watcher.fail(error);
    };
    process?.enter(() => void burst(task).catch(failed));
  }

  protected taskOf({ client, groupIdx, random, count }: TaskParts): Task {
    return { handle: client.stateMachine(KV, { groupIdx }), groupIdx, random, count };
  }

  protected isExpected({ code }: CallError): boolean {
    return OF_FAULTS.has(code) || (code === 'SESSION_EXPIRED' && this.#sessionsMayExpire);
  }

  #burst(task: Task): Promise<unknown> {
    const { random } = task;
    const one = (): Promise<void> =>
      random.chance(0.3) ? this.#read(task, random.pick(KEYS)) : this.#write(task);
    return Promise.all(Array.from({ length: random.pick([1, 1, 2, 5]) }, one));
  }

  async #write(task: Task): Promise<void> {
    const { handle, groupIdx, random, count } = task;
    const { operations } = this.world.watcher;
    const [key, value] = [random.pick(KEYS), `${this.#writes.size + 1}`];
    const bytes = encodeKv({ id: value, kind: 'set', key, value });
    const text = Buffer.from(bytes).toString('latin1');
    this.#writes.set(value, text);
    // A handle promises no order, so each value has a proposer of its own.
    operations.proposed(groupIdx, { nodeId: -this.#writes.size, boot: 1 }, text);
    let result: string;
    try {
      result = await handle.propose(bytes, { timeoutMs: random.pick([5, 100, 1_000, 5_000, 5_000]) });
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      count(error.outcome);
      if (error.outcome === 'not-executed') operations.refused(groupIdx, text);
      if (error.outcome === 'executed') this.#saw(task, key, value);
      throw error;
    }
    count('acknowledged');
    this.#saw(task, key, value);
    const first = operations.placeOf(groupIdx, text)?.result;
    if (first !== JSON.stringify(result))
      violated('results', `${text} had the result ${first}, but its caller got ${result}`);
    if (random.chance(0.3)) await this.#read(task, key);
  }

  async #read(task: Task, key: string): Promise<void> {
    const { handle, groupIdx, random, count } = task;
    const consistency = random.pick(LEVELS);
    const isNearby = consistency !== 'linearizable';
    const known = (isNearby ? this.#seenBy.get(handle) : this.#seen)?.get(`${groupIdx} ${key}`) ?? '';
    const value = await handle.read(key, { consistency });
    count(isNearby ? 'read from nearby' : 'read');
    if (this.#positionOf(groupIdx, value) < this.#positionOf(groupIdx, known)) {
      const who = isNearby ? 'its own handle' : 'a caller';
      violated(
        'reads',
        `${key} in group ${groupIdx} was read as "${value}", after ${who} had seen "${known}"`,
      );
    }
    this.#saw(task, key, value);
  }

  #saw({ handle, groupIdx }: Task, key: string, value: string): void {
    const own = this.#seenBy.get(handle) ?? new Map<string, string>();
    this.#seenBy.set(handle, own);
    const id = `${groupIdx} ${key}`;
    for (const seen of [this.#seen, own])
      if (this.#positionOf(groupIdx, value) > this.#positionOf(groupIdx, seen.get(id) ?? ''))
        seen.set(id, value);
  }

  /** The place of a value's write in the history of its group. */
  #positionOf(groupIdx: number, value: string): number {
    if (value === '') return -1;
    const text = this.#writes.get(value);
    const at = this.world.watcher.operations.history(groupIdx).findIndex((each) => each.value === text);
    return at >= 0
      ? at
      : violated('durability', `a caller has seen the write of ${value}, which is not executed`);
  }
}
