/**
 * The workload `hours`: clients and nodes call one machine for hours, while backups, the log archive and purges run on
 * their schedules (verify/README.md, "Long runs").
 */

import { CallError, type Handle } from '@gaios/client';
import type { SeededRandom } from '@gaios/testkit';
import type { RunOptions, Scenario } from '@gaios/testkit/sim';
import { violated, type Phase, type World } from '@gaios/testkit-base/internal';
import { archiving } from '@gaios/verify/archive/workload';
import { Host, hostFaults, openClientPorts } from '@gaios/verify/harness/host';
import { HostWorkload, type TaskParts } from '@gaios/verify/harness/host-workload';
import { callAt } from '@gaios/verify/harness/operator';
import type { WorkloadReport } from '@gaios/verify/harness/run';
import { runWithOutsiders } from '@gaios/verify/sim/run';
import { replicasIn } from '../harness/replicas.ts';
import { Calm } from './calm.ts';
import { Dispenser, type Order } from './dispenser.ts';
import { MINUTE_MS } from './scenario.ts';
import { ScheduleChecker, type Schedules } from './schedules.ts';
import { checkTickets, type Call } from './tickets.ts';

const LOOK_MS = 29_000;
const TIMEOUT_MS = 10_000;
const REMINDER_MS_MAX = 3 * MINUTE_MS;
/** The shares of the operations. The others are plain commands of a client. */
const SHARES = { atNode: 0.1, view: 0.15, key: 0.3, reminder: 0.01 };
/** Keys come from a small set, so that some are repeated before they expire, and some after. */
const KEYS = 40;
const OF_FAULTS = new Set(['TIMEOUT', 'OVERLOADED', 'NO_QUORUM', 'UNAVAILABLE', 'SESSION_EXPIRED']);

export const runHours = async (
  scenario: Scenario,
  options: Pick<RunOptions, 'print'> = {},
): Promise<WorkloadReport> => {
  let workload!: Workload;
  const report = await runWithOutsiders(
    scenario,
    {
      ...options,
      machines: [Dispenser],
      check: (state, { groupIdx }) => workload.checkGroup(groupIdx, state),
    },
    (world) => {
      const { schedules, calm, count } = (workload = new Workload(scenario, world));
      const pace = {
        schedule: schedules.backups,
        sampleMs: 997,
        checkMs: LOOK_MS,
        outages: { chance: 0.0005, ms: [10_000, 4 * MINUTE_MS], begins: (ms: number) => calm.disturb(ms) },
      } as const;
      return archiving(scenario, [], pace)(world, count, workload);
    },
  );
  return workload.withCounts(report);
};

type Minutes = (choices: readonly [shortest: number, ...others: number[]]) => number;

/** Draws one of these times, in ms. It takes only those that pass several times in the run, or else the shortest. */
const minutesFor =
  ({ simulatedMs }: Scenario, random: SeededRandom): Minutes =>
  ([shortest, ...others]) =>
    MINUTE_MS * random.pick([shortest, ...others.filter((each) => 6 * each * MINUTE_MS <= simulatedMs)]);

const drawSchedules = (random: SeededRandom, minutes: Minutes): Schedules => ({
  backups: {
    everyMs: minutes([3, 5, 20]),
    keep: random.pick([1, 2, 3]),
    logEveryMs: random.pick([10_000, 30_000]),
  },
  purges: { everyMs: minutes([4, 7, 25]), olderThanMs: minutes([0, 2, 10]) },
});

/** What is known of one group. */
interface Group {
  readonly calls: Call[];
  /** The highest number of a ticket that a caller has seen. */
  seen: number;
  reminders?: Dispenser['state']['reminders'];
}

class Workload extends HostWorkload<TaskParts> {
  readonly phases: readonly Phase[];
  readonly schedules: Schedules;
  readonly calm: Calm;
  protected readonly hosts: readonly Host[];
  protected readonly faults = [...hostFaults, 'close'] as const;
  protected readonly atLeast = { acknowledged: 20 };
  readonly #groups: readonly Group[];
  readonly #limits: Required<Pick<Order['limits'], 'sessionTtlMs' | 'idempotencyTtlMs' | 'eventsMax'>>;

  constructor(scenario: Scenario, world: World) {
    super(scenario.seed, world);
    const { random } = this;
    this.calm = new Calm(world, scenario);
    const minutes = minutesFor(scenario, random);
    this.schedules = drawSchedules(random, minutes);
    this.#limits = {
      sessionTtlMs: minutes([2, 5, 20]),
      idempotencyTtlMs: minutes([3, 15]),
      eventsMax: random.pick([20, 200]),
    };
    this.#groups = Array.from({ length: scenario.groups }, () => ({ calls: [], seen: 0 }));
    this.hosts = ['busy', 'drowsy'].map((name) => new Host(name, world, random.fork()));
    openClientPorts(world, this.hosts);
    for (const node of world.nodes) {
      node.purges = this.schedules.purges;
      world.checkpoints.excuses.give('purge', node.nodeId);
    }
    const reminding = {
      name: 'the reminders must come',
      limitMs: 2 * REMINDER_MS_MAX,
      lacks: () => (this.#hasReminders ? 'a reminder does not come' : undefined),
    };
    this.phases = [this.enough, this.ending, reminding];
    this.#lookAgain(new ScheduleChecker(world, this.schedules, this.calm, this.count));
  }

  override heal(): void {
    super.heal();
    this.calm.disturb(Infinity);
  }

  /** Called for each group in turn, with its last state. */
  checkGroup(groupIdx: number, { tickets, reminders }: Dispenser['state']): void {
    const group = this.#groups[groupIdx] as Group;
    const options = { keyTtlMs: this.#limits.idempotencyTtlMs, count: this.count };
    const issued = checkTickets(this.world.watcher.operations.history(groupIdx), group.calls, options);
    if (issued !== tickets) violated('tickets', `group ${groupIdx} counts ${tickets} of ${issued} tickets`);
    group.reminders = { ...reminders };
    if (groupIdx < this.#groups.length - 1) return;
    const sums = (['set', 'fired', 'received', 'answered'] as const).map((name) =>
      this.#groups.reduce((sum, each) => sum + (each.reminders?.[name] ?? 0), 0),
    );
    if (new Set(sums).size > 1)
      violated('tickets', `reminders that were set, fired, received and answered: ${sums.join(', ')}`);
  }

  get #hasReminders(): boolean {
    return this.#groups.some((_, groupIdx) =>
      replicasIn(this.world, groupIdx).some((replica) => {
        const {
          durationsStarting = 0,
          durationsRunning = 0,
          messages = 0,
        } = replica.header(groupIdx).strict ?? {};
        return durationsStarting + durationsRunning + messages > 0;
      }),
    );
  }

  #lookAgain(checker: ScheduleChecker): void {
    const { clock, watcher } = this.world;
    clock.setTimer(LOOK_MS, () => {
      watcher.check(() => checker.look());
      this.#lookAgain(checker);
    });
  }

  protected startAny(drawn: Host, groupIdx: number, random: SeededRandom): void {
    // The drowsy host rests for longer than its sessions last.
    const isAwake = Math.floor(this.world.nowMs / (this.#limits.sessionTtlMs * 0.7)) % 3 === 0;
    const host = isAwake ? drawn : (this.hosts[0] as Host);
    if (random.chance(SHARES.atNode)) return this.#takeAtNode(groupIdx, random);
    const task = (parts: TaskParts): Promise<void> => this.#asClient(parts);
    this.start(host, groupIdx, task, random);
  }

  protected taskOf(parts: TaskParts): TaskParts {
    return parts;
  }

  protected isExpected({ code }: CallError): boolean {
    return OF_FAULTS.has(code);
  }

  #asClient({ host, client, groupIdx, random }: TaskParts): Promise<void> {
    const { incarnation, troubles } = host;
    const isSound = (): boolean => host.isSound && host.cut.length === 0 && host.troubles === troubles;
    const wasSound = isSound();
    const handle = client.machine<typeof Dispenser>(Dispenser.smId, { groupIdx });
    return this.#call(handle, groupIdx, random, () => wasSound && isSound() && !incarnation.isClosing).catch(
      (error: unknown) => {
        if (!incarnation.isClosing) throw error;
      },
    );
  }

  #takeAtNode(groupIdx: number, random: SeededRandom): void {
    const at = random.pick(this.world.living);
    const { process } = at;
    this.last++;
    callAt(this.world, at, (node) =>
      this.#call(node.machine(Dispenser, { groupIdx }), groupIdx, random, () => process?.isDead === false),
    );
  }

  /** Makes one call. `isSound` tells whether its caller has had no fault of its own meanwhile. */
  async #call(
    handle: Handle<Dispenser>,
    groupIdx: number,
    random: SeededRandom,
    isSound: () => boolean,
  ): Promise<void> {
    const startMs = this.world.nowMs;
    try {
      await (random.chance(SHARES.view)
        ? this.#view(handle, groupIdx)
        : this.#take(handle, groupIdx, random));
    } catch (error) {
      // H1
      if (error instanceof CallError && isSound() && this.calm.hasLasted(this.world.nowMs - startMs))
        violated('calm', `a call fails with ${error.code}, long after the last fault: ${error.message}`);
      throw error;
    }
  }

  async #view(handle: Handle<Dispenser>, groupIdx: number): Promise<void> {
    const group = this.#groups[groupIdx] as Group;
    const { seen } = group;
    const { tickets } = await handle.count({ timeoutMs: TIMEOUT_MS });
    this.count('read');
    if (tickets < seen)
      violated('tickets', `a view counts ${tickets} tickets, after a caller had seen ${seen}`);
    group.seen = Math.max(group.seen, tickets);
  }

  async #take(handle: Handle<Dispenser>, groupIdx: number, random: SeededRandom): Promise<void> {
    const group = this.#groups[groupIdx] as Group;
    const key = random.chance(SHARES.key) ? `key ${random.below(KEYS)}` : undefined;
    const call: Call = { id: key ?? `call ${group.calls.length}`, hasKey: key !== undefined };
    const reminder = { afterMs: random.below(REMINDER_MS_MAX), groupIdx: random.below(this.#groups.length) };
    const reminds = key === undefined && !this.isHealed && random.chance(SHARES.reminder);
    const order = { id: call.id, limits: this.#limits, ...(reminds && { reminder }) };
    group.calls.push(call);
    try {
      call.ending = await handle.take(order, { timeoutMs: TIMEOUT_MS, idempotencyKey: key });
      group.seen = Math.max(group.seen, call.ending.number);
      this.count('acknowledged');
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      if (error.outcome === 'not-executed') call.ending = error.outcome;
      // A purge has erased the answer. That is no fault if the call repeats a key.
      this.count(error.code === 'RESULT_LOST' ? 'erased answer' : error.outcome);
      if (error.code !== 'RESULT_LOST') throw error;
    }
  }
}
