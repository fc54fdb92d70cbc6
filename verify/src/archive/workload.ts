/** Adds scheduled backups and the log archive to a workload, and checks them (docs/internals/invariants.md, "The log archive"). */

import { GaiosError } from '@gaios/sm-base';
import { SeededRandom } from '@gaios/testkit';
import { violated, type Outsiders, type World } from '@gaios/testkit/internal';
import { drawScenario, type Scenario, type ScenarioOptions } from '@gaios/testkit/sim';
import { backupNameOf, DESTINATION, LogArchive, LogCursor, type Piece } from 'gaios/internal';
import type { Beside } from '../harness/run.ts';
import { Destination, memoryStore, type KeptBackup } from './destination.ts';

const SCHEDULE = { to: '/backups', everyMs: 3_000, keep: 2, logEveryMs: 200 };
const SAMPLE_MS = 10;
const CHECK_MS = 499;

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
  const scenario = drawScenario({ ...size, ...options, mix: 'checkpoints' });
  if (new SeededRandom(options.seed + 5).fork().chance(0.5)) return scenario;
  return { ...scenario, tuning: { ...scenario.tuning, cleanLagMax: 1_000, cleanLagBytes: 1_000_000 } };
};

export const archiving =
  ({ seed }: Scenario): Beside =>
  (world, count, others) => {
    const destination = new Destination(world, new SeededRandom(seed + 6).fork(), count);
    const checker = new ArchiveChecker(world, destination, count);
    for (const node of world.nodes)
      node.backups = (process) => ({ ...SCHEDULE, [DESTINATION]: destination.seenBy(node.nodeId, process) });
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
  readonly #samples: Sample[] = [];
  /** The pieces that were read so far, by path. */
  readonly #pieces = new Map<string, Piece>();
  /** The last instance of each group that could be restored at the last check. */
  #restorable: readonly number[] = [];

  constructor(world: World, destination: Destination, count: (what: string) => void) {
    this.#world = world;
    this.#destination = destination;
    this.#count = count;
    this.#every(SAMPLE_MS, () => this.#sample());
    this.#every(CHECK_MS, () => void this.#check().catch((error: unknown) => world.watcher.fail(error)));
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
  }

  #checkHas(who: string, groupIdx: number, atMs: number, instanceId: number): void {
    const wanted = this.#samples.findLast(({ wallMs }) => wallMs + SAMPLE_MS < atMs)?.upTo[groupIdx] ?? 0;
    if (instanceId < wanted)
      violated('archive', `${who} promises the time ${atMs}, but ${groupIdx}/${wanted} cannot be restored`);
  }

  async #check(): Promise<void> {
    const { nodes, watcher } = this.#world;
    const promises = nodes.map(({ isUp, node }) =>
      isUp ? node?.status().backups?.log?.restorable : undefined,
    );
    const backups = [...this.#destination.backups.values()];
    const archive = new LogArchive(memoryStore(new Map(this.#destination.files)), watcher.logs[0]!.gid);
    const reached: number[][] = [];
    for (const backup of backups) reached.push(await this.#restore(archive, backup));
    this.#restorable = watcher.logs.map((_, idx) => Math.max(0, ...reached.map((each) => each[idx] ?? 0)));
    // N4: the time in each node's status can be restored.
    for (const [at, promise] of promises.entries())
      for (const [groupIdx, upTo] of this.#restorable.entries())
        this.#checkHas(`the status of node ${nodes[at]!.nodeId}`, groupIdx, promise?.atMs ?? 0, upTo);
  }

  /** Reads the archive as a restore does. Resolves with the last instance of each group. */
  async #restore(archive: LogArchive, { entry, checkpoints }: KeptBackup): Promise<number[]> {
    const { logs } = this.#world.watcher;
    const backup = backupNameOf(entry);
    const from = (await archive.starts()).get(backup) ?? 0;
    const reached: number[] = [];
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
            log.checksum(name.nodeId, each.instanceId, each.checksum);
          // N2: the archive has all that was executed before the time that the piece promises.
          this.#checkHas(archive.pathOf(name), groupIdx, cursor.completeMs, cursor.point.instanceId);
        }
      } catch (error) {
        if (!(error instanceof GaiosError)) throw error;
        // N3: the archive may break off only at a gap that it has recorded.
        if (!isRecorded) violated('archive', `from ${backup}, ${error.message}, and no gap is recorded`);
        this.#count('gap');
      }
      reached[groupIdx] = cursor.point.instanceId;
    }
    return reached;
  }
}
