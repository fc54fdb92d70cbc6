/** Parses a point in time as people type it (docs/backups.md, "Times"). */

import { InvalidArgumentError } from 'commander';
import { quantity } from '@gaios/operations/client/internal';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
export const TIMES = 'such as 2026-03-01T14:30:00Z, "2026-03-01 15:30 +01:00", or 10m for ten minutes ago';
const ZONES = 'Z for UTC, an offset such as +01:00, or a name such as Europe/Berlin';

const ABSOLUTE = /^(\d{4}-\d\d-\d\d)(?:T|\s+)(\d\d?:\d\d(?::\d\d(?:[.,]\d{1,9})?)?)\s*([a-z+-].*)?$/i;
const OFFSET = /^(?:UTC|GMT)?([+-])([01]?\d|2[0-3])(?::?([0-5]\d))?$/i;
/**
 * The time zones that may be abbreviated, with their hours ahead of UTC. Abbreviations with several meanings, such as
 * CST and IST, are left out.
 */
const ABBREVIATIONS: ReadonlyMap<string, number> = new Map(
  Object.entries({ Z: 0, UTC: 0, GMT: 0, WET: 0, WEST: 1, CET: 1, CEST: 2, EET: 2, EEST: 3, JST: 9 }).concat(
    Object.entries({ EDT: -4, EST: -5, MDT: -6, MST: -7, PDT: -7, PST: -8 }),
  ),
);

/** Parses an absolute or a relative time, and returns ms since 1970. */
export const time = (given: string): number => {
  const text = given.trim();
  const [, day, clock = '', zone] = ABSOLUTE.exec(text) ?? [];
  if (day === undefined) return Date.now() - agoMs(text);
  const localMs = Date.parse(`${day}T${clock.replace(/^\d:/, '0$&').replace(',', '.')}Z`);
  // `Date.parse` takes February 30 for a day in March.
  if (Number.isNaN(localMs) || !new Date(day).toISOString().startsWith(day)) throw notATime();
  if (zone === undefined) throw new InvalidArgumentError(`It needs a time zone: add ${ZONES}.`);
  return localMs - offsetMs(zone, localMs);
};

const notATime = (): Error => new InvalidArgumentError(`It must be a time ${TIMES}.`);

const agoMs = (text: string): number => {
  if (/^now$/i.test(text)) return 0;
  if (/^\d{4}-\d\d-\d\d$|^\d\d?:\d\d/.test(text))
    throw new InvalidArgumentError(`It needs a date, a time of day and a time zone, ${TIMES}.`);
  const amount = text
    .replace(/^-|\s+ago$/gi, '')
    .replace(/(second|minute|hour|day)s?\b/gi, (word) => word[0]!);
  try {
    // A bare number could be anything, and `1M` could be a month.
    if (/[a-z]$/i.test(amount) && !/M\b/.test(amount)) return Math.round(quantity('ms', amount));
  } catch {
    // The message of `quantity` would mention only durations, so the error below replaces it.
  }
  throw notATime();
};

const offsetMs = (zone: string, localMs: number): number => {
  const [, sign, hours = ABBREVIATIONS.get(zone.toUpperCase()), minutes = 0] = OFFSET.exec(zone) ?? [];
  if (hours !== undefined) return (sign === '-' ? -60_000 : 60_000) * (Number(hours) * 60 + Number(minutes));
  const offsetAt = offsetsIn(zone);
  const around = new Set([offsetAt(localMs - DAY_MS), offsetAt(localMs + DAY_MS)]);
  const [fitting, other] = [...around].filter((offset) => offsetAt(localMs - offset) === offset);
  if (fitting !== undefined && other === undefined) return fitting;
  throw new InvalidArgumentError(
    'The clocks of that zone were changed in that hour: give an offset instead.',
  );
};

/**
 * Returns a function that gives a named zone's offset from UTC at any time. Only names with a slash are accepted,
 * because `Intl` would silently pick one meaning of an ambiguous abbreviation.
 */
const offsetsIn = (timeZone: string): ((atMs: number) => number) => {
  try {
    if (timeZone.includes('/')) {
      const format = new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' });
      return (atMs) => offsetMs(/GMT(?:[+-]\d\d:\d\d)?/.exec(format.format(atMs))![0], atMs);
    }
  } catch {
    // An unknown name.
  }
  throw new InvalidArgumentError(`Its time zone is unknown or ambiguous: use ${ZONES}.`);
};
