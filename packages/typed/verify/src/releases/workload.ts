/**
 * Deploys a series of releases while clients call, machines pay each other, and nodes make backups. In some runs the cluster
 * begins with classes, and adopts the first release.
 */

import { Writable } from 'node:stream';
import { decodeValue, encodeValue } from '@gaios/codec';
import type { Reply } from '@gaios/handles/internal';
import { decodeEntry, replicaOf, type Entry, type MachineReplica } from '@gaios/machine';
import type { StateMachine } from '@gaios/sm-base';
import { SeededRandom } from '@gaios/testkit';
import { ClassVersions, Releases } from '@gaios/testkit/internal';
import { drawScenario, SimViolation } from '@gaios/testkit/sim';
import type {
  ClientContext,
  ExecutedOperation,
  RunOptions,
  Scenario,
  ScenarioOptions,
} from '@gaios/testkit/sim';
import { RealFiles, type Outsiders, type World } from '@gaios/testkit-base/internal';
import { Tally, type WorkloadReport } from '@gaios/verify/harness/run';
import { runWithOutsiders } from '@gaios/verify/sim/run';
import type { BackupResult } from 'gaios';
import { drawChanges, isFragile, releaseOf, seriesOf, SM_IDS } from './editions.ts';
import type { Booked, Change, Counters, Counting, Edition, ReleasesName } from './editions.ts';
import { Model } from './model.ts';
import { TrialWatch } from './trials.ts';

const SIMULATED_MS = 5_000;
/** The end of a run waits for calls on nodes that cannot serve them. */
const TIMEOUT_MS = 1_500;

/** A backup, and what its restore must have. */
export interface Backup {
  readonly archive: Uint8Array;
  readonly groupCount: number;
  readonly bookings: number;
  /** The newest code, which is all that the restored node gets. */
  readonly release: Uint8Array;
}

export interface ReleasesOptions extends Pick<RunOptions, 'print'> {
  /** Default: drawn from the seed. */
  readonly changes?: readonly Change[] | undefined;
  /** Default: in one run of four. */
  readonly adopts?: boolean | undefined;
  /** Gets one of the backups after the run. @throws SimViolation */
  readonly restore?: (backup: Backup) => Promise<void>;
}

/** With two groups and with checkpoints all the time, unless other options say so. */
export const drawReleasesScenario = (options: ScenarioOptions): Scenario =>
  drawScenario({
    mix: 'checkpoints',
    simulatedMs: SIMULATED_MS,
    groups: 2,
    operationsPerSecond: 30,
    ...options,
  });

export const runReleases = async (
  name: ReleasesName,
  scenario: Scenario,
  { changes, adopts = scenario.seed % 4 === 0, restore, ...options }: ReleasesOptions = {},
): Promise<WorkloadReport> => {
  const series = seriesOf(changes ?? drawChanges(new SeededRandom(scenario.seed + 2)));
  // Only a checkpoint ends an adoption.
  const workload = new Workload(name, scenario, series, adopts && scenario.checkpoints !== undefined);
  const { book, backUp, happened, releases } = workload;
  const clients = [book, book, book, book, backUp];
  const report = await runWithOutsiders(
    scenario,
    { ...options, clients },
    (world) => workload.watch(world),
    releases,
  ).finally(() => workload.close());
  if (report.failure !== undefined || workload.restorable === undefined || restore === undefined)
    return { ...report, happened };
  try {
    await restore(workload.restorable);
    workload.count('restored');
    return { ...report, happened };
  } catch (error) {
    const { check, message } =
      error instanceof SimViolation ? error : { check: 'restore', message: String(error) };
    return { ...report, happened, failure: { check, message, atMs: report.simulatedMs } };
  }
};

class Workload extends Tally {
  readonly releases: Releases;
  /** Set at the end, if a backup was made under a release. */
  restorable: Backup | undefined;
  readonly #scenario: Scenario;
  readonly #last: Edition;
  readonly #model: Model;
  readonly #trials: TrialWatch;
  readonly #files = new RealFiles();
  /** By group and smId, an object that executes each entry when the first replica has. */
  readonly #objects = new Map<string, StateMachine>();
  readonly #acknowledged = new Map<number, Booked>();
  readonly #backups: {
    readonly result: BackupResult;
    readonly archive: Uint8Array;
    readonly needsClasses: boolean;
  }[] = [];
  /** Bookings are odd at this rate. With 0, migrations fail only by chance. */
  readonly #oddRate: number;
  #world!: World;
  #lastId = 0;

  constructor(name: ReleasesName, scenario: Scenario, series: readonly Edition[], adopts: boolean) {
    super();
    this.#scenario = scenario;
    this.#last = series.at(-1) as Edition;
    this.#oddRate = scenario.seed % 3 === 0 ? 0.05 : 0;
    this.releases = new Releases({
      series: series.map((edition) => releaseOf(name, edition)),
      adopts,
      objected: (objection) => this.#model.objected(objection),
      upgrading: () => void this.#trials.upgrades++,
    });
    const editions = new Map(this.releases.all.map(({ hash }, index) => [hash, series[index] as Edition]));
    const mayFail = (hash: string): boolean => isFragile(editions.get(hash) as Edition);
    this.#trials = new TrialWatch({
      seed: scenario.seed,
      hasFiles: scenario.checkpoints !== undefined,
      mayFail,
      count: this.count,
    });
    this.#model = new Model({
      isOnSqlite: name === 'sqlite-releases',
      groupCount: scenario.groups,
      editions,
      count: this.count,
    });
  }

  readonly book = async ({ machine, random }: ClientContext): Promise<void> => {
    const { groups } = this.#scenario;
    const { smId } = random.pick(this.releases.classes);
    const to = { smId: random.pick(SM_IDS), groupIdx: random.below(groups) };
    const booking = {
      id: ++this.#lastId,
      cents: 1 + random.below(99),
      to,
      isOdd: random.chance(this.#oddRate),
    };
    const handle = machine(smId, { groupIdx: random.below(groups) }) as unknown as Counting;
    this.#acknowledged.set(booking.id, await handle.book(booking, { timeoutMs: TIMEOUT_MS }));
  };

  readonly backUp = async ({ nodeId, random, signal }: ClientContext): Promise<void> => {
    const { node } = this.#world.node(nodeId);
    if (node === undefined || !this.#world.roster.isMember(nodeId, 0) || !random.chance(0.15)) return;
    const { releases } = node.status();
    const needsClasses = releases?.target === undefined || (releases.adoption ?? 'done') !== 'done';
    const pieces: Uint8Array[] = [];
    const to = new Writable({
      write: (piece: Uint8Array, _encoding, done) => (pieces.push(Buffer.from(piece)), done()),
    });
    const result = await node.backup({ to, signal, checkpointTimeoutMs: TIMEOUT_MS });
    this.#backups.push({ result, archive: Buffer.concat(pieces), needsClasses });
  };

  watch(world: World): Outsiders {
    this.#world = world;
    this.#trials.watch(world);
    world.watcher.operations.onTyped = (operation) => this.#executed(operation);
    return { check: () => this.#check() };
  }

  close(): void {
    for (const machine of this.#objects.values()) replicaOf(machine)?.release();
    this.#files.remove();
  }

  #executed(operation: ExecutedOperation): void {
    const { groupIdx, smId } = operation;
    const key = `${groupIdx}/${smId}`;
    const machine = this.#objects.get(key) ?? this.#construct(smId);
    this.#objects.set(key, machine);
    const value = Buffer.from(operation.value, 'latin1');
    const reply = machine.execute(value, operation) as Reply;
    const replica = replicaOf(machine) as MachineReplica;
    const view = { name: 'counters', argument: encodeValue(undefined), gid: 1 };
    const counters = replica.version(groupIdx) === 0 ? {} : decodeValue(replica.view(groupIdx, view).value);
    this.#model.executed(operation, decodeEntry(value) as Entry, reply, counters as Counters);
  }

  #construct(smId: number | undefined): StateMachine {
    const newest = this.releases.classes.find((each) => each.smId === smId) as ClassVersions['newest'];
    const folder = this.#files.newFolder();
    return new ClassVersions(newest, folder, this.releases).construct(folder);
  }

  #check(): void {
    this.#trials.check();
    for (const [id, booked] of this.#acknowledged) this.#model.acknowledged(id, booked);
    this.#model.finish(this.#last);
    const common = { groupCount: this.#scenario.groups, release: this.releases.last.bytes };
    const backups = this.#backups.flatMap(({ result, archive, needsClasses }) => {
      const bookings = this.#model.backedUp(result.checkpoints);
      return needsClasses ? [] : { ...common, archive, bookings };
    });
    if (backups.length > 0) this.restorable = new SeededRandom(this.#scenario.seed).pick(backups);
  }
}
