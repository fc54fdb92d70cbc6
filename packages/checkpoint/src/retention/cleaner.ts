/**
 * Decides which part of a group's log can be deleted, and how fast. It turns the facts about a group into the holds that
 * they imply, and does no I/O. Peers that are very far behind hold no log, and are sent a checkpoint instead.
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
  /** Nothing is deleted for this time after a start, until receivers of a checkpoint have reported again. */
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
   * A value at this instance is damaged, and no peer has it any more. The log up to it is useless to peers that still
   * have to learn. 0 if there is none.
   */
  readonly lostUpTo: number;
  /** Log below this instance is too large to be kept for `holdCount`. Absent: none is. */
  readonly holdFrom?: number;
  /** Log below this instance is too large to be kept for a live peer. Absent: none is. */
  readonly lagFrom?: number;
  /** The other members. */
  readonly peers: readonly { readonly chosenUpTo: number; readonly isLive: boolean }[];
}

/** What a node knows besides. */
export interface LogFacts extends CleanerFacts {
  readonly peers: readonly (CleanerFacts['peers'][number] & { readonly nodeId?: number })[];
  /** The instances of the older checkpoints, oldest first. */
  readonly older?: readonly number[];
  /** The log up to here is from before an upgrade, and of no use as a reserve. */
  readonly releasedUpTo?: number;
  /** The first instance that the log archive lacks. */
  readonly archiveFrom?: number;
  /** No peer could replace a damaged checkpoint, so the older one has to. */
  readonly needsOlder?: boolean;
  /**
   * The instance of the checkpoint with which this process began, while it has only just started. Nodes that seem to be down
   * may be about to connect.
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
   * Any number from 0 is safe: peers that need deleted instances get a checkpoint. @throws GaiosError INVALID_ARGUMENT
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
 * The archive may lag by this many entries for each member, however low `lagCountMax` is. A backup adds entries and makes a checkpoint. If that
 * checkpoint deleted them, the gap would call for the next backup, without end.
 */
const ARCHIVE_COUNT_MIN = 4;

/** The holds on a group's log that follow from the facts. Nobody takes or ends them. */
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
  // Peers that still have to learn a lost value get a checkpoint instead.
  const hold = (holder: Hold['holder'], from: number, nodeId?: number): void => {
    const logFrom = Math.max(from, past(facts.lostUpTo));
    if (logFrom < next) holds.push({ holder, logFrom, ...(nodeId !== undefined && { nodeId }) });
  };
  hold('reserve', Math.max(next - holdCount, holdFrom, released));
  if (facts.needsOlder === true) hold('only voter', Math.max(past(older.at(-1)), released));
  const archiveCountMax = Math.max(lagCountMax, ARCHIVE_COUNT_MIN * (facts.peers.length + 1));
  if (archiveFrom >= Math.max(next - archiveCountMax, facts.lagFrom ?? 1)) hold('archive', archiveFrom);
  if (startedAt !== undefined) hold('start', startedAt + 1);
  // An earlier process may have been sending one of its checkpoints. What a start holds is bounded, however often it comes.
  const startFrom = Math.min(lagFrom, (older[0] ?? checkpointInstanceId) + 1);
  for (const { nodeId, chosenUpTo, isLive } of facts.peers) {
    if (isLive && chosenUpTo + 1 >= lagFrom) hold('peer', chosenUpTo + 1, nodeId);
    else if (startedAt !== undefined) hold('start', Math.max(chosenUpTo + 1, startFrom), nodeId);
  }
  return holds;
};
