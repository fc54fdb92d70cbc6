/**
 * The table of holds of one group. A hold keeps a part of the log or a checkpoint from being deleted. The table says
 * who has each hold, and what ends it.
 */

import { InvariantViolation } from '@gaios/sm-base';
import { Alarm, type Time } from '../base/time.ts';
import { TIMEOUTS } from '../base/timeouts.ts';

/** The reasons for a deletion, the weakest first. */
const CAUSES = ['retention', 'purge', 'installation'] as const;
export type Cause = (typeof CAUSES)[number];

/**
 * The kinds of holders. Each has the strongest cause of deletion that must still wait for its hold, and a text for the
 * status that says when the hold ends.
 */
export const HOLDERS = {
  reserve: ['retention', 'newer log takes its place (holdLogCount, holdLogBytes)'],
  start: ['retention', 'cleanSettleMs have passed since the start of this node'],
  peer: ['retention', 'that peer has learned this log, is down, or lags by cleanLagMax or cleanLagBytes'],
  archive: ['retention', 'the log archive has this log, or lags by cleanLagMax or cleanLagBytes'],
  'only voter': ['retention', 'the group has made its next checkpoint'],
  offer: ['retention', 'the node has chosen a sender'],
  backup: ['retention', 'the backup has read this checkpoint, has ended, or its node is down'],
  operator: ['purge', 'continueLogCleaner is called'],
  isolation: ['purge', 'this node reaches another member'],
  receiver: ['purge', 'the node has caught up, or exceeds checkpointHoldMs or checkpointHoldBytes'],
  replayer: ['purge', 'the checkpoint replayer has executed this log'],
  transfer: ['purge', 'the transfer has ended'],
  reader: ['purge', 'the checkpoint has been read'],
  check: ['purge', 'a later checkpoint is checked'],
  'lost log': ['purge', 'this node knows whether the checkpoint belongs to its cluster'],
  rebuild: ['installation', 'the damaged machine is rebuilt'],
} as const satisfies Record<string, readonly [Cause, string]>;

export interface Hold {
  readonly holder: keyof typeof HOLDERS;
  /** The node for which the log or checkpoint is kept. */
  readonly nodeId?: number;
  /** The first instance of the log that is held. */
  readonly logFrom?: number;
  /** The id of the checkpoint that is held. */
  readonly checkpoint?: string;
}

/** The holds for which a deletion with this cause has to wait. */
export const binding = (holds: readonly Hold[], cause: Cause): Hold[] =>
  holds.filter(({ holder }) => CAUSES.indexOf(HOLDERS[holder][0]) >= CAUSES.indexOf(cause));

/** Returns the first instance of the log that any of these holds keeps, or Infinity if they keep no log. */
export const heldFrom = (holds: readonly Hold[]): number =>
  Math.min(...holds.map(({ logFrom = Infinity }) => logFrom));

export class Holds {
  /**
   * Returns the holds that follow from the state of the group, such as those for lagging peers. They are computed on
   * each call, and are never taken or released.
   */
  implied: () => readonly Hold[] = () => [];
  readonly #rows = new Map<unknown, { hold: Hold; readonly lapse?: Alarm }>();
  readonly #onEnd: (hold: Hold) => void;

  constructor(onEnd: (hold: Hold) => void) {
    this.#onEnd = onEnd;
  }

  get all(): Hold[] {
    return [...this.taken, ...this.implied()];
  }

  get taken(): Hold[] {
    return Array.from(this.#rows.values(), ({ hold }) => hold);
  }

  /** Takes a hold. Returns the function that ends it. */
  take(hold: Hold): () => void {
    const key = Symbol(hold.holder);
    this.#put(key, { hold });
    return () => this.release(key);
  }

  /**
   * Takes a hold on behalf of another node, and replaces any earlier hold with the same key. The other node may never
   * release it, so the hold expires after `forMs`, or as soon as `isOver` returns true.
   */
  lease(key: string, hold: Hold, time: Time, forMs: number, isOver?: () => boolean): void {
    const untilMs = time.nowMs() + forMs;
    const stepMs = isOver === undefined ? forMs : TIMEOUTS.pollMs;
    const lapse: Alarm = new Alarm(time, (nowMs) =>
      nowMs >= untilMs || isOver?.() !== false ? this.release(key) : lapse.in(stepMs),
    );
    lapse.in(stepMs);
    this.#put(key, { hold, lapse });
  }

  /** Ends the hold with this key, if there is one. */
  release(key: unknown): void {
    this.#put(key, undefined);
  }

  /** Ends the holds that match, and returns them. */
  end(matches: (hold: Hold) => boolean): Hold[] {
    const rows = [...this.#rows].filter(([, { hold }]) => matches(hold));
    for (const [key] of rows) this.release(key);
    return rows.map(([, { hold }]) => hold);
  }

  /** Moves the holds for a node past `chosenUpTo`, since that node already has the log up to there. */
  advance(nodeId: number, chosenUpTo: number): void {
    for (const row of this.#rows.values())
      if (row.hold.nodeId === nodeId && (row.hold.logFrom ?? Infinity) <= chosenUpTo)
        row.hold = { ...row.hold, logFrom: chosenUpTo + 1 };
  }

  #put(key: unknown, row: { hold: Hold; readonly lapse?: Alarm } | undefined): void {
    if (row !== undefined && (row.hold.logFrom ?? row.hold.checkpoint) === undefined)
      throw new InvariantViolation('a hold names what it holds', { ...row.hold });
    const before = this.#rows.get(key);
    before?.lapse?.cancel();
    if (row === undefined) this.#rows.delete(key);
    else this.#rows.set(key, row);
    if (before !== undefined) this.#onEnd(before.hold);
  }
}
