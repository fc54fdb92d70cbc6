/**
 * Notices a restore to a time at which a group's agreed time was ahead of the clocks. One entry from a wrong clock is
 * enough for that, since the agreed time never goes back. The restore would then lack commands that were answered long
 * before the time that the user means.
 */

import { decodeBatch, GaiosError } from '@gaios/sm-base';
import { believed } from '../archive/piece.ts';
import type { Pieces } from '../archive/pieces.ts';
import type { FollowedLog, ReaderOptions } from '../archive/reader.ts';
import { timeText } from '../util/time-text.ts';
import type { Start } from './start.ts';

/** How many later pieces are looked at for a clock that was corrected. */
const LATER_PIECES = 1_000;

/** Where a log passes the wanted time. */
interface Crossing {
  /** The times of the last entry that is restored, and of the next one. */
  readonly beforeMs: number;
  readonly afterMs?: number;
  /** The piece that has the next entry. */
  readonly sequence?: number;
}

export class TimeAhead {
  readonly #timeMs: number;
  readonly #start: Start;
  readonly #crossings = new Map<FollowedLog, Crossing>();

  constructor(timeMs: number, start: Start) {
    this.#timeMs = timeMs;
    this.#start = start;
  }

  readonly onEntries: NonNullable<ReaderOptions['onEntries']> = (log, entries, { sequence }) => {
    let { beforeMs, afterMs } = this.#crossings.get(log) ?? {
      beforeMs: this.#start.states.find(({ groupIdx }) => groupIdx === log.groupIdx)?.nowMs ?? 0,
    };
    if (afterMs !== undefined) return;
    const times =
      log.latestMs > this.#timeMs ? entries.map(({ value }) => decodeBatch(value).timeMs) : [log.latestMs];
    for (const timeMs of times) {
      if (timeMs > this.#timeMs) afterMs ??= timeMs;
      else if (afterMs === undefined) beforeMs = Math.max(beforeMs, timeMs);
    }
    this.#crossings.set(log, afterMs === undefined ? { beforeMs } : { beforeMs, afterMs, sequence });
  };

  /** @throws GaiosError CHECKPOINT_INCOMPLETE if the agreed time of a log has jumped over the wanted time */
  async check(logs: readonly FollowedLog[], pieces: Pieces, warn: (text: string) => void): Promise<void> {
    for (const log of logs) {
      const { beforeMs = 0, afterMs, sequence } = this.#crossings.get(log) ?? {};
      if (afterMs === undefined || sequence === undefined) continue;
      // By this time of the clocks, the next entry was already executed.
      const clockMs = await earliestFrom(pieces, sequence);
      if (clockMs >= this.#timeMs || believed(afterMs, clockMs) > 0) continue;
      const ahead = `at ${timeText(clockMs)}, the agreed time of group ${log.groupIdx} was already ${timeText(afterMs)}, because a clock had been wrong`;
      const advice = 'For the commands after that, give a time as `gaios log dump` shows it';
      if (believed(beforeMs, clockMs) < beforeMs) warn(`${ahead}. ${advice}`);
      else {
        const detail = `${ahead}. The last time that can be restored by the clock is ${timeText(clockMs)}. ${advice}`;
        throw new GaiosError('CHECKPOINT_INCOMPLETE', detail, { facts: { restorableMs: clockMs } });
      }
    }
  }
}

const earliestFrom = async (pieces: Pieces, first: number): Promise<number> => {
  let earliestMs = Infinity;
  for await (const { sequence, atMs } of pieces.from(first)) {
    if (sequence > first + LATER_PIECES) break;
    earliestMs = Math.min(earliestMs, atMs);
  }
  return earliestMs;
};
