/**
 * Decides which part of a group's log can be deleted, and how fast. It does no I/O. From the facts about a group, it
 * derives holds, each of which keeps a part of the log from being deleted. No log is kept for peers that are very far
 * behind. They are sent a checkpoint instead.
 */

import { GaiosError } from '@gaios/sm-base';
import { heldFrom, type Hold } from './holds.ts';

export interface CleanerOptions {
  /** How many instances before the checkpoint are kept, so that peers a little behind do not need a checkpoint. */
  readonly holdCount: number;
  /** At most `rowsPerTurn` instances are deleted every `intervalMs`, since proposals use the same disk. */
  readonly rowsPerTurn: number;
  readonly intervalMs: number;
  /** The log is not kept for a live peer that is further behind the checkpoint than this. */
  readonly lagCountMax: number;
  /**
   * Nothing is deleted for this time after a start, so that nodes which were receiving a checkpoint can report again
   * which log they need.
   */
  readonly settleMs: number;
}

export const CLEANER_DEFAULTS: CleanerOptions = {
  holdCount: 10_000,
  rowsPerTurn: 2_000,
  intervalMs: 100,
  lagCountMax: 1_000_000,
  settleMs: 30_000,
};

export interface CleanerFacts {
  /** The first instance in the log. */
  readonly minChosen: number;
  /** The instance of the newest complete checkpoint on this node's disk, or 0. */
  readonly checkpointInstanceId: number;
  /** The first instance that each receiver of a checkpoint still needs (`Provider.holds`). */
  readonly holds: readonly number[];
  /**
   * An instance whose value is damaged, and which no peer has any more, or 0 if there is none. The log up to this
   * instance is useless to peers that are still catching up.
   */
  readonly lostUpTo: number;
  /**
   * `holdCount` keeps no log below this instance, because that log would exceed the limit in bytes. If absent, the
   * limit is not reached.
   */
  readonly holdFrom?: number;
  /**
   * No log below this instance is kept for a lagging live peer, because it would exceed the limit in bytes. If absent,
   * the limit is not reached.
   */
  readonly lagFrom?: number;
  /** The other members. */
  readonly peers: readonly { readonly chosenUpTo: number; readonly isLive: boolean }[];
}

/** `CleanerFacts`, with the further facts that the engine knows about a group's log. */
export interface LogFacts extends CleanerFacts {
  readonly peers: readonly (CleanerFacts['peers'][number] & { readonly nodeId?: number })[];
  /** The instances of the older checkpoints, oldest first. */
  readonly older?: readonly number[];
  /** The log up to this instance is from before an upgrade, so it is not kept as a reserve for lagging peers. */
  readonly releasedUpTo?: number;
  /** The first instance that the log archive lacks. */
  readonly archiveFrom?: number;
  /**
   * Whether to keep the log after the previous checkpoint. If the newest checkpoint is damaged and no peer can replace
   * it, the node has to recover from the previous one.
   */
  readonly needsOlder?: boolean;
  /**
   * The instance of the checkpoint with which this process began. It is set only shortly after the start, when log is
   * also kept for peers that seem to be down, since they may be about to connect.
   */
  readonly startedAt?: number | undefined;
}

export class Cleaner {
  #options: CleanerOptions;
  readonly #startedMs: number;
  #paused = false;
  #notBeforeMs = 0;

  constructor(options: Partial<CleanerOptions>, nowMs: number) {
    this.#options = { ...CLEANER_DEFAULTS, ...options };
    this.#startedMs = nowMs;
    this.setHoldLogCount(this.#options.holdCount);
  }

  get isPaused(): boolean {
    return this.#paused;
  }

  get holdLogCount(): number {
    return this.#options.holdCount;
  }

  pause(): void {
    this.#paused = true;
  }

  continue(): void {
    this.#paused = false;
  }

  /**
   * Sets how many instances before the checkpoint are kept. Any number from 0 is safe, since peers that need deleted
   * instances get a checkpoint.
   * @throws GaiosError INVALID_ARGUMENT
   */
  setHoldLogCount(holdCount: number): void {
    if (!Number.isSafeInteger(holdCount) || holdCount < 0) {
      throw new GaiosError(
        'INVALID_ARGUMENT',
        `holdLogCount must be a non-negative integer, not ${holdCount}`,
      );
    }
    this.#options = { ...this.#options, holdCount };
  }

  /** When to call `next` again; Infinity while paused. */
  get dueMs(): number {
    return this.#paused ? Infinity : Math.max(this.#notBeforeMs, this.#startedMs + this.#options.settleMs);
  }

  /** Returns the instance below which the caller must delete everything now, or undefined if there is nothing to do. */
  next(facts: CleanerFacts, nowMs: number): number | undefined {
    if (nowMs < this.dueMs) return undefined;
    const { rowsPerTurn, intervalMs } = this.#options;
    const below = Math.min(this.limit(facts), facts.minChosen + rowsPerTurn);
    if (below <= facts.minChosen) return undefined;
    this.#notBeforeMs = nowMs + intervalMs;
    return below;
  }

  /** The first instance that must be kept, regardless of the pace of deletion. */
  limit(facts: CleanerFacts): number {
    return Math.min(
      facts.checkpointInstanceId + 1,
      heldFrom(impliedHolds(facts, this.#options)),
      ...facts.holds,
    );
  }
}

/**
 * The log is kept for an archive that lags by up to this many entries for each member, however low `lagCountMax` is. A
 * backup itself adds entries and makes a checkpoint. If that checkpoint led to their deletion before they were
 * archived, the gap in the archive would trigger another backup, and so on without end.
 */
const ARCHIVE_COUNT_MIN = 4;

/**
 * Computes the holds on a group's log that follow from its current state, such as those for lagging peers. Unlike other
 * holds, they are never explicitly taken or released.
 */
export const impliedHolds = (
  facts: LogFacts,
  { holdCount, lagCountMax }: Pick<CleanerOptions, 'holdCount' | 'lagCountMax'>,
): Hold[] => {
  const { checkpointInstanceId, startedAt, older = [], holdFrom = 1, archiveFrom = Infinity } = facts;
  const next = checkpointInstanceId + 1;
  const past = (instanceId = 0): number => (instanceId < next ? instanceId + 1 : 1);
  const released = past(facts.releasedUpTo);
  const lagFrom = Math.max(next - lagCountMax, facts.lagFrom ?? 1);
  const holds: Hold[] = [];
  // Adds a hold, but never for the log up to a lost value. Peers that still have to learn that value get a checkpoint
  // instead.
  const hold = (holder: Hold['holder'], from: number, nodeId?: number): void => {
    const logFrom = Math.max(from, past(facts.lostUpTo));
    if (logFrom < next) holds.push({ holder, logFrom, ...(nodeId !== undefined && { nodeId }) });
  };
  hold('reserve', Math.max(next - holdCount, holdFrom, released));
  if (facts.needsOlder === true) hold('only voter', Math.max(past(older.at(-1)), released));
  const archiveCountMax = Math.max(lagCountMax, ARCHIVE_COUNT_MIN * (facts.peers.length + 1));
  if (archiveFrom >= Math.max(next - archiveCountMax, facts.lagFrom ?? 1)) hold('archive', archiveFrom);
  if (startedAt !== undefined) hold('start', startedAt + 1);
  // Shortly after a start, keep log for the other peers too, because the previous process may have been sending them
  // one of its checkpoints. `startFrom` bounds that log, however often the node restarts.
  const startFrom = Math.min(lagFrom, (older[0] ?? checkpointInstanceId) + 1);
  for (const { nodeId, chosenUpTo, isLive } of facts.peers) {
    if (isLive && chosenUpTo + 1 >= lagFrom) hold('peer', chosenUpTo + 1, nodeId);
    else if (startedAt !== undefined) hold('start', Math.max(chosenUpTo + 1, startFrom), nodeId);
  }
  return holds;
};
