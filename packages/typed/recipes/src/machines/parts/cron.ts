/**
 * When a repeating job is due. Every replica must get the same answer, also in a replay after years. So the version of
 * croner is fixed, and it works in UTC only. The rules of a time zone differ between versions of Node.js, so the node where
 * a schedule enters writes them into the log.
 */

import { Cron } from 'croner';

/** From this time on, local time is UTC plus this offset, both in ms. */
export type Offset = readonly [fromMs: number, offsetMs: number];

const [FIRST_MS, LAST_MS] = [Date.UTC(2020, 0), Date.UTC(2100, 0)];
const WEEK_MS = 7 * 24 * 3_600_000;

/** The first time after `afterMs` at which the pattern matches. @throws if the pattern is invalid */
export const nextRunMs = (
  pattern: string,
  offsets: readonly Offset[],
  afterMs: number,
): number | undefined => {
  // croner takes a text with a colon for a single date.
  if (pattern.includes(':')) throw new TypeError('it has a colon');
  const cron = new Cron(pattern, { utcOffset: 0, mode: '5-or-6-parts' });
  // As in cron(8), a job at a fixed hour is neither skipped nor repeated when the clocks change.
  const isHourly = /^(\*|@hourly)/i.test(pattern.trim().split(/\s+/).at(-4) ?? pattern.trim());
  for (const [index, [fromMs, offsetMs]] of offsets.entries()) {
    const untilMs = offsets[index + 1]?.[0] ?? Infinity;
    if (untilMs <= afterMs) continue;
    const beforeMs = isHourly ? offsetMs : (offsets[index - 1]?.[1] ?? offsetMs);
    const localMs = Math.max(fromMs + beforeMs - 1, afterMs >= fromMs ? afterMs + offsetMs : 0);
    const nextMs = cron.nextRun(new Date(localMs))?.getTime();
    if (nextMs === undefined) return undefined;
    if (nextMs - offsetMs < untilMs) return Math.max(fromMs, nextMs - offsetMs);
  }
  return undefined;
};

/** Only a cache, since finding the offsets of a zone takes about 30 ms. */
const known = new Map<string, readonly Offset[]>();

/** Not for handlers. @throws if the pattern or the zone is invalid, or if the pattern never matches */
export const checkedOffsets = (pattern: string, timeZone: string): readonly Offset[] => {
  const format = new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
  const name = format.resolvedOptions().timeZone;
  const offsets = known.get(name) ?? offsetsOf(format);
  known.set(name, offsets);
  try {
    if (nextRunMs(pattern, offsets, FIRST_MS) === undefined) throw new RangeError('it never matches');
  } catch (cause) {
    throw new TypeError(
      `cron must be a pattern such as "30 6 * * MON-FRI", but ${(cause as Error).message}`,
      { cause },
    );
  }
  return offsets;
};

const offsetsOf = (format: Intl.DateTimeFormat): Offset[] => {
  const offsetAt = (atMs: number): number => {
    const [, sign = '+', hours = 0, minutes = 0] = /GMT([+-])(\d+):(\d+)/.exec(format.format(atMs)) ?? [];
    return (sign === '+' ? 60_000 : -60_000) * (60 * Number(hours) + Number(minutes));
  };
  const offsets: Offset[] = [[0, offsetAt(FIRST_MS)]];
  for (let atMs = FIRST_MS; atMs < LAST_MS; atMs += WEEK_MS) {
    const offsetMs = offsetAt(atMs);
    if (offsetMs === offsets.at(-1)?.[1]) continue;
    let [lowMs, highMs] = [atMs - WEEK_MS, atMs];
    while (highMs - lowMs > 1_000) {
      const middleMs = lowMs + Math.floor((highMs - lowMs) / 2_000) * 1_000;
      if (offsetAt(middleMs) === offsetMs) highMs = middleMs;
      else lowMs = middleMs;
    }
    offsets.push([highMs, offsetMs]);
  }
  return offsets;
};
