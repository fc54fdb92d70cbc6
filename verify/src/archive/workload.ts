/** Adds scheduled backups and the log archive to a workload, and checks them (verify/README.md, "The log archive"). */

import { backupNameOf, DESTINATION, LogArchive, LogCursor, type Piece } from '@gaios/backups/internal';
import { GaiosError } from '@gaios/sm-base';
import { SeededRandom } from '@gaios/testkit-base';
import {
  drawScenario,
  violated,
  type Outsiders,
  type Scenario,
  type ScenarioOptions,
  type World,
} from '@gaios/testkit-base/internal';
import type { Beside } from '../harness/run.ts';
import { Destination, memoryStore, type KeptBackup, type Outages } from './destination.ts';
import { checkRestore } from './restores.ts';
import type { LogChecker } from '../sim/checkers/log.ts';

/** How often things happen. That depends on the length of a run. */
export interface ArchivePace {
  readonly schedule: { readonly everyMs: number; readonly keep: number; readonly logEveryMs: number };
  /** Between two notes of how far the groups have been executed. */
  readonly sampleMs: number;
  /** Between two readings of the whole archive. */
  readonly checkMs: number;
  readonly outages: Outages;
}

const OF_SECONDS: ArchivePace = {
  schedule: { everyMs: 3_000, keep: 2, logEveryMs: 200 },
  sampleMs: 10,
  checkMs: 499,
  outages: { chance: 0.01, ms: [300, 3_000] },
};

/** What was executed this shortly before a time may have been given a later one. */
const MARGIN_MS = 10;
/** More than a jump of a monotonic clock can add to a node's estimate of the other clocks. */
const ESTIMATE_MS = 600_000;

/** An operator has kept one replica's state of group 0, after the instance `after` and up to the instance `upTo`. */
export interface Resolution {
  readonly after: number;
  readonly upTo: number;
}

/** How far the archive leads from a backup. */
interface Reached {
  readonly backup: KeptBackup;
  /** The last instance of each group. */
  readonly upTo: readonly number[];
  /** The time that the pieces promise for all groups. */
  readonly completeMs: number;
}

/** How far each group had been executed at a moment when no node's clock had passed `wallMs`. */
interface Sample {
  readonly wallMs: number;
  readonly upTo: readonly number[];
}

/**
 * Draws a scenario that is long enough for backups to expire. The mix `checkpoints` keeps hardly any log for a peer or
 * the archive, so half of the runs raise that limit.
 */
export const drawArchiveScenario = (options: ScenarioOptions): Scenario => {
  const size = { simulatedMs: 7_000, operationsPerSecond: 20 };
  const drawn = drawScenario({ ...size, ...options, mix: 'checkpoints' });
  const random = new SeededRandom(options.seed + 5).fork();
  const keepsLittle = random.chance(0.5);
  const scenario = options.faults !== false && random.chance(0.3) ? withWrongWriter(drawn, random) : drawn;
  if (keepsLittle) return scenario;
  return { ...scenario, tuning: { ...scenario.tuning, cleanLagMax: 1_000, cleanLagBytes: 1_000_000 } };
};

/** The clock of the usual writer is ahead, and that node wakes from a pause, so that it knows no other clock. */
const withWrongWriter = (scenario: Scenario, random: SeededRandom): Scenario => {
  const atMs = Math.floor(random.between(0.2, 0.6) * scenario.simulatedMs);
  const faults = [
    ...scenario.faults,
    { kind: 'wallJump', atMs, durationMs: 2_000, nodes: [1], amount: 3_600_000 },
    { kind: 'pause', atMs, durationMs: 1_500, nodes: [1], amount: 0 },
  ] as const;
  return { ...scenario, faults: faults.toSorted((a, b) => a.atMs - b.atMs) };
};

/** The workload adds to `resolutions` while it runs. */
export const archiving =
  ({ seed }: Scenario, resolutions: readonly Resolution[] = [], pace = OF_SECONDS): Beside =>
  (world, count, others) => {
    const destination = new Destination(world, new SeededRandom(seed + 6).fork(), count, pace.outages);
    const checker = new ArchiveChecker(
      world,
      destination,
      count,
      new SeededRandom(seed + 7).fork(),
      resolutions,
    );
    checker.start(pace);
    for (const node of world.nodes)
      node.backups = (process) => ({
        to: '/backups',
        ...pace.schedule,
        [DESTINATION]: destination.seenBy(node.nodeId, process),
      });
    return {
      ...(others.call && { call: others.call.bind(others) }),
      skips: async () => {
        const skips = (await others.skips?.()) ?? [];
        checker.checkSkips(skips);
        return skips;
      },
      phases: [...(others.phases ?? []), checker.catchingUp()],
      heal: () => {
        destination.isHealed = true;
        others.heal?.();
      },
      check: () => others.check?.(),
    };
  };

class ArchiveChecker {
  readonly #world: World;
  readonly #destination: Destination;
  readonly #count: (what: string) => void;
  readonly #random: SeededRandom;
  readonly #resolutions: readonly Resolution[];
  readonly #samples: Sample[] = [];
  /** The latest time that the clocks of two nodes have shown, or that of one node where that may be a majority. */
  #backedMs = 0;
  #hadFewVoters = false;
  /** The pieces that were read so far, by path. */
  readonly #pieces = new Map<string, Piece>();
  /** The last instance of each group that could be restored at the last check. */
  #restorable: readonly number[] = [];

  constructor(
    world: World,
    destination: Destination,
    count: (what: string) => void,
    random: SeededRandom,
    resolutions: readonly Resolution[],
  ) {
    this.#random = random;
    this.#resolutions = resolutions;
    this.#world = world;
    this.#destination = destination;
    this.#count = count;
  }

  start({ sampleMs, checkMs }: ArchivePace): void {
    this.#every(sampleMs, () => this.#sample());
    this.#every(checkMs, () => void this.#check().catch((error: unknown) => this.#world.watcher.fail(error)));
  }

  /** The last phase of a run, in which the archive must catch up with all that was executed (rule N5). */
  catchingUp(): NonNullable<Outsiders['phases']>[number] {
    let wanted: readonly number[] = [];
    const lacks = (): string | undefined => {
      const behind = wanted.findIndex((upTo, groupIdx) => upTo > (this.#restorable[groupIdx] ?? 0));
      if (behind >= 0) return `instance ${wanted[behind]} of group ${behind} cannot be restored`;
      return wanted.every((upTo, groupIdx) => upTo <= this.#newestUpTo(groupIdx))
        ? undefined
        : 'the archive is behind';
    };
    return {
      name: 'the archive must catch up',
      check: 'archive',
      begin: () => (wanted = this.#executed),
      lacks,
    };
  }

  /** Checks that the newest piece has every skip that was made (rule N5). */
  checkSkips(made: readonly { readonly nonce: string }[]): void {
    for (const { nonce } of made) {
      if (this.#newest?.skips.some((skip) => skip.nonce === nonce) !== true)
        violated('archive', `the newest piece lacks the skip of ${nonce}`);
      this.#count('archived skip');
    }
  }

  get #newest(): Piece | undefined {
    return this.#pieces.get([...this.#pieces.keys()].toSorted().at(-1) ?? '');
  }

  #newestUpTo(groupIdx: number): number {
    return this.#newest?.positions.find((each) => each.groupIdx === groupIdx)?.instanceId ?? 0;
  }

  get #executed(): number[] {
    const { logs, operations } = this.#world.watcher;
    return logs.map((_, groupIdx) => operations.history(groupIdx).at(-1)?.instanceId ?? 0);
  }

  #every(ms: number, act: () => void): void {
    this.#world.clock.setTimer(ms, () => {
      act();
      this.#every(ms, act);
    });
  }

  #sample(): void {
    const clocks = this.#world.nodes.map(({ machineClock }) => machineClock.wallMs());
    const wallMs = Math.max(this.#samples.at(-1)?.wallMs ?? 0, ...clocks);
    this.#samples.push({ wallMs, upTo: this.#executed });
    this.#backedMs = Math.max(
      this.#backedMs,
      clocks.toSorted((a, b) => b - a)[this.#hadFewVoters ? 0 : 1] ?? wallMs,
    );
  }

  readonly #executedBefore = (groupIdx: number, atMs: number): number =>
    this.#samples.findLast(({ wallMs }) => wallMs + MARGIN_MS < atMs)?.upTo[groupIdx] ?? 0;

  #checkHas(who: string, groupIdx: number, atMs: number, instanceId: number): void {
    // N8: no single clock decides which time is promised.
    if (atMs > this.#backedMs + ESTIMATE_MS)
      violated('archive', `${who} promises the time ${atMs}, which only one clock has shown`);
    const wanted = this.#executedBefore(groupIdx, atMs);
    if (instanceId < wanted)
      violated('archive', `${who} promises the time ${atMs}, but ${groupIdx}/${wanted} cannot be restored`);
  }

  async #check(): Promise<void> {
    const { nodes, watcher } = this.#world;
    const statuses = nodes.map(({ isUp, node }) => (isUp ? node?.status() : undefined));
    const promises = statuses.map((status) => status?.backups?.log?.restorable);
    const voters = statuses
      .flatMap((status) => status?.groups.find(({ groupIdx }) => groupIdx === 0) ?? [])
      .map(({ members }) => members.filter(({ role }) => role === 'voter').length);
    this.#hadFewVoters ||= voters.some((each) => each > 0 && each < 3);
    if (this.#hadFewVoters) this.#backedMs = this.#samples.at(-1)?.wallMs ?? 0;
    const backups = [...this.#destination.backups.values()];
    const store = memoryStore(new Map(this.#destination.files));
    const archive = new LogArchive(store, watcher.logs[0]!.historyId);
    const reached: Reached[] = [];
    for (const backup of backups) reached.push(await this.#readAll(archive, backup));
    this.#restorable = watcher.logs.map((_, idx) =>
      Math.max(0, ...reached.map(({ upTo }) => upTo[idx] ?? 0)),
    );
    // N4: the time in each node's status can be restored.
    for (const [at, { atMs = 0, archivedMs = 0 } = {}] of promises.entries()) {
      const who = `the status of node ${nodes[at]!.nodeId}`;
      for (const [groupIdx, upTo] of this.#restorable.entries()) this.#checkHas(who, groupIdx, atMs, upTo);
      if (archivedMs > Math.max(0, ...reached.map(({ completeMs }) => completeMs)))
        violated('archive', `${who} names the time ${archivedMs}, which a restore would refuse`);
    }
    if (reached.length === 0) return;
    const { backup, upTo: archived } = this.#random.pick(reached);
    const parts = { world: this.#world, random: this.#random, count: this.#count };
    await checkRestore({ ...parts, store, backup, archived, executedBefore: this.#executedBefore });
  }

  /** Reads every piece after a backup. */
  async #readAll(archive: LogArchive, kept: KeptBackup): Promise<Reached> {
    const { entry, checkpoints } = kept;
    const { logs } = this.#world.watcher;
    const backup = backupNameOf(entry);
    const from = (await archive.starts()).get(backup) ?? 0;
    const upTo: number[] = [];
    let completeMs = Infinity;
    for (const { groupIdx, instanceId } of checkpoints) {
      const log = logs[groupIdx]!;
      const cursor = new LogCursor(
        { groupIdx, life: 0 },
        { instanceId, checksum: log.checksumAt(instanceId) },
      );
      let isRecorded = false;
      try {
        for await (const name of archive.list(from)) {
          const piece = this.#pieces.get(archive.pathOf(name)) ?? (await archive.read(name));
          if (!this.#pieces.has(archive.pathOf(name))) this.#count(name.hasSibling ? 'sibling' : 'piece');
          this.#pieces.set(archive.pathOf(name), piece);
          isRecorded = (piece.gap?.sequence ?? -1) >= from;
          // N1: the archive gives only chosen entries, in order.
          for (const each of cursor.take({ ...piece, hasSibling: name.hasSibling }))
            (log as LogChecker).checksum(name.nodeId, each.instanceId, each.checksum);
          // N2: the archive has all that was executed before the time that the piece promises.
          this.#checkHas(archive.pathOf(name), groupIdx, cursor.completeMs, cursor.point.instanceId);
        }
      } catch (error) {
        if (!(error instanceof GaiosError)) throw error;
        // N3: the archive may break off only at a gap that it has recorded.
        if (!isRecorded) violated('archive', `from ${backup}, ${error.message}, and no gap is recorded`);
        this.#count('gap');
      }
      upTo[groupIdx] = cursor.point.instanceId;
      completeMs = Math.min(completeMs, cursor.completeMs);
    }
    // N9: no restore passes a resolved fork.
    const start = checkpoints.find(({ groupIdx }) => groupIdx === 0)!.instanceId;
    if (this.#resolutions.some((each) => start <= each.after && upTo[0]! >= each.upTo))
      violated('archive', `from ${backup}, the archive leads past a resolved fork`);
    return { backup: kept, upTo, completeMs };
  }
}
