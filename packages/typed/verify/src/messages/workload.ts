/**
 * Runs the bank: payments go to any group and round in rings, outboxes fill, leases run out, nodes make backups, and in
 * some runs the testkit deploys a second version.
 */

import { Writable } from 'node:stream';
import { decodeEntry } from '@gaios/machine';
import { SeededRandom } from '@gaios/testkit';
import { drawScenario } from '@gaios/testkit/sim';
import type {
  ClientContext,
  Fault,
  GlobalState,
  RunOptions,
  Scenario,
  ScenarioOptions,
} from '@gaios/testkit/sim';
import { clockFaultsBeyond, violated, type Outsiders, type World } from '@gaios/testkit-base/internal';
import { attachedTo } from '@gaios/verify/harness/attachments';
import { nothingBeside, Tally, type Beside, type WorkloadReport } from '@gaios/verify/harness/run';
import { runWithOutsiders } from '@gaios/verify/sim/run';
import { CallError, optionRows, type BackupResult } from 'gaios';
import { checkAttachment } from '../harness/attachment-checker.ts';
import { Purger } from '../purges/operator.ts';
import { banks, centsIn, keptIn, linesAfter, MemoryBank, type BankName, type Payment } from './bank.ts';
import { DurationChecker } from './duration-checker.ts';
import { MessageChecker } from './message-checker.ts';
import { checkRestore } from './restore.ts';

const SIMULATED_MS = 4_000;
const YEAR_MS = 365 * 86_400_000;
/** The leader writes an advance at least every 500 ms while the next duration is as short as these. */
const DURATIONS_MS = [0, 30, 200, 1_000, 3_000];
/** The rest of that wait, one look, and the wait for a commit (`leader/stopwatch.ts`). */
const SILENCE_MS = 500 + 250 + 1_000;
const OUTAGE_MS = 2 * SILENCE_MS;
const RESTORES_MAX = 4;

/**
 * Draws a scenario with three groups and frequent checkpoints, unless the options say otherwise. In some runs all wall
 * clocks jump, and in some all voters are down for so long that the time must not count for a lease.
 */
export const drawBankScenario = (options: ScenarioOptions): Scenario => {
  const scenario = drawScenario({
    mix: 'checkpoints',
    simulatedMs: SIMULATED_MS,
    groups: 3,
    operationsPerSecond: 80,
    ...options,
  });
  if (options.faults !== undefined) return scenario;
  const random = new SeededRandom(options.seed).fork().fork();
  const jumped = random.chance(0.5) ? scenario : withWallJumps(scenario, random);
  return random.chance(0.15) ? withOutage(jumped, random) : jumped;
};

const votersOf = ({ voters }: Scenario): number[] => Array.from({ length: voters }, (_, index) => index + 1);

const withWallJumps = (scenario: Scenario, random: SeededRandom): Scenario => {
  const [atMs, durationMs] = [random.below(scenario.simulatedMs), random.between(100, 3_000)];
  const amount = Math.floor(random.between(-1, 1) * random.pick([2_000, 3_600_000, YEAR_MS]));
  const jumps = votersOf(scenario).map((nodeId): Fault => ({
    kind: 'wallJump',
    atMs,
    durationMs,
    nodes: [nodeId],
    amount,
  }));
  return { ...scenario, faults: [...scenario.faults, ...jumps] };
};

const withOutage = (scenario: Scenario, random: SeededRandom): Scenario => {
  const outage: Fault = {
    kind: 'powerLoss',
    atMs: random.below(scenario.simulatedMs),
    durationMs: OUTAGE_MS,
    nodes: votersOf(scenario),
    amount: 0,
  };
  return { ...scenario, simulatedMs: scenario.simulatedMs + OUTAGE_MS, faults: [...scenario.faults, outage] };
};

export const runBank = async (
  name: BankName,
  scenario: Scenario,
  {
    purges = false,
    beside = nothingBeside,
    ...options
  }: Pick<RunOptions, 'print' | 'deploy'> & { readonly purges?: boolean; readonly beside?: Beside } = {},
): Promise<WorkloadReport> => {
  const workload = new Workload(name, scenario);
  const { pay, lease, backUp, happened } = workload;
  const report = await runWithOutsiders(
    scenario,
    {
      deploy: scenario.seed % 3 === 0,
      ...options,
      // Both banks have the same id and members.
      machines: [banks[name] as typeof MemoryBank],
      mayFail: ['credit'],
      clients: [pay, pay, pay, pay, lease, lease, backUp],
      globalInvariant: (all) => workload.executed(all),
      globalCheck: () => workload.check(),
    },
    (world) =>
      beside(
        world,
        workload.count,
        workload.watch(world, purges ? new Purger({ scenario, world, count: workload.count }) : undefined),
      ),
  );
  return { ...report, happened };
};

class Workload extends Tally {
  readonly #name: BankName;
  readonly #effectsMax: number;
  readonly #messages = new MessageChecker();
  /** For each group, its checker of durations and the number of lines that the checkers have seen. */
  readonly #groups: readonly { readonly durations: DurationChecker; lines: number }[];
  readonly #backups: BackupResult[] = [];
  #world!: World;
  /** The group whose entry is being executed. */
  #groupIdx = 0;
  #lastId = 0;
  #payments = 0;

  constructor(name: BankName, { seed, groups, faults, tuning }: Scenario) {
    super();
    this.#name = name;
    this.#effectsMax = new SeededRandom(seed).pick([1, 3, 100]);
    const kinds = faults.map(({ kind }) => kind);
    const drifts = kinds.includes('drift') || kinds.includes('lastSupporter');
    const drift = drifts ? optionRows.maxClockDriftPpm.default / 1e6 : 0;
    const rateMax = kinds.some((kind) => clockFaultsBeyond.includes(kind)) ? Infinity : 1 + drift;
    // A pause of the leader counts if it is shorter than an election.
    const silenceMs =
      (SILENCE_MS + (tuning.electionTimeoutMs ?? optionRows.electionTimeoutMs.default)) / (1 - drift);
    const durations = (): DurationChecker => new DurationChecker({ rateMax, silenceMs }, this.count);
    this.#groups = Array.from({ length: groups }, () => ({ durations: durations(), lines: 0 }));
  }

  readonly pay = async ({ machine, random }: ClientContext): Promise<void> => {
    const count = this.#groups.length;
    const groupIdx = random.below(count);
    const payment = (): Payment => {
      const first = random.below(count);
      const path = Array.from({ length: random.pick([1, 1, 2 * count]) }, (_, hop) => (first + hop) % count);
      return {
        cents: 1 + random.below(99),
        path,
        ending: random.pick(['returns', 'returns', 'rejects', 'throws']),
        ...attachedTo(++this.#payments),
      };
    };
    const payments = Array.from({ length: random.pick([1, 1, 3]) }, payment);
    try {
      await machine(MemoryBank, { groupIdx }).transfer({
        groupIdx,
        payments,
        effectsMax: this.#effectsMax,
        rejects: random.chance(0.1),
      });
    } catch (error) {
      if (error instanceof CallError) this.count(error.code);
      throw error;
    }
  };

  readonly lease = async ({ machine, random }: ClientContext): Promise<void> => {
    const groupIdx = random.below(this.#groups.length);
    const lease = { id: ++this.#lastId, key: `${random.below(12)}`, durationMs: random.pick(DURATIONS_MS) };
    this.#groups[groupIdx]?.durations.asked(lease, this.#world.nowMs);
    await machine(MemoryBank, { groupIdx }).grant(lease);
  };

  readonly backUp = async ({ nodeId, random, signal }: ClientContext): Promise<void> => {
    const { node } = this.#world.node(nodeId);
    if (node === undefined || !random.chance(0.3)) return;
    const to = new Writable({ write: (_piece, _encoding, done) => done() });
    this.#backups.push(await node.backup({ to, signal, checkpointTimeoutMs: 3_000 }));
  };

  watch(world: World, purger: Purger | undefined): Outsiders {
    this.#world = world;
    const { operations } = world.watcher;
    const { onTyped } = operations;
    operations.onTyped = (operation) => {
      this.#groupIdx = operation.groupIdx;
      const { durations } = this.#groups[operation.groupIdx] ?? {};
      const entry = decodeEntry(Buffer.from(operation.value, 'latin1'));
      durations?.executed(world.nowMs);
      if (entry?.kind === 'advance') durations?.advanced(entry, world.nowMs);
      if (entry?.kind === 'upgrade' && entry.from > 0) this.count('upgrade');
      if (entry?.kind === 'delivery' && entry.messages.length === 0) this.count('empty delivery');
      onTyped?.(operation);
    };
    const lacks = (): string | undefined => {
      const [lease] = this.#groups.flatMap(({ durations }) => durations.waiting ?? []);
      return lease && `lease ${lease.id} of ${lease.durationMs} ms does not end`;
    };
    return {
      phases: [{ name: 'leases must end', lacks }, ...(purger?.phases ?? [])],
      heal: () => purger?.heal(),
    };
  }

  /** Called after each entry. */
  executed({ states, messages }: GlobalState<typeof MemoryBank>): void {
    const all = states(MemoryBank);
    const group = this.#groups[this.#groupIdx] as { durations: DurationChecker; lines: number };
    const state = all[this.#groupIdx] as (typeof all)[number];
    for (const line of linesAfter(state, group.lines)) {
      group.lines++;
      this.count(line.kind === 'answered' ? line.outcome.status : line.kind);
      this.#messages.see(this.#groupIdx, line);
      group.durations.see(line, this.#world.nowMs);
      if (line.kind === 'took' && line.letter.digest !== undefined)
        checkAttachment(`the state of group ${this.#groupIdx}`, keptIn(state));
    }
    const booked = all.reduce((sum, each) => sum + centsIn(each), 0);
    const underWay = messages(MemoryBank, 'pay').reduce((sum, { payload }) => sum + payload.cents, 0);
    if (booked + underWay !== 0)
      violated('money', `the groups have ${booked} cents, and ${underWay} are under way`);
  }

  check(): void {
    this.#messages.finish();
    const step = Math.ceil(this.#backups.length / RESTORES_MAX);
    for (const backup of this.#backups.filter((_, index) => index % step === 0))
      this.count(checkRestore(this.#world, this.#name, backup) > 0 ? 'restored with messages' : 'restored');
  }
}
