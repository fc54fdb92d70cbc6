/** A `Date` as the text of the tag `$date`, in the JSON of HTTP and of `gaios log`. */

import { GaiosError } from '@gaios/sm-base';

const INVALID = 'invalid';
/**
 * RFC 3339, and the longer years that `toISOString` writes. The zone may also be written as MongoDB, Java, PostgreSQL and
 * `strftime` do: `-0700`, `-07` or `UTC`, with or without a space before it.
 */
const TIME =
  /^((?:\d{4}|[+-]\d{6})-\d\d-(\d\d))[T ]((?:[01]\d|2[0-3]):\d\d(?::\d\d(?:[.,]\d{1,3}(\d*))?)?) ?(?:Z|UTC|([+-]\d\d)(?::?(\d\d))?)$/;

export const textOfDate = (date: Date): string =>
  Number.isNaN(date.getTime()) ? INVALID : date.toISOString();

/** `new Date` would take a time without a zone for local, and February 30 for a day in March. @throws GaiosError */
export const dateOfText = (json: unknown): Date => {
  if (json === INVALID) return new Date(Number.NaN);
  const [, date, day, time, belowMs = '', hours = '+00', minutes = '00'] =
    (typeof json === 'string' && TIME.exec(json.toUpperCase())) || [];
  const value = new Date(time ? `${date}T${time.replace(',', '.')}${hours}:${minutes}` : Number.NaN);
  if (Number.isNaN(value.getTime()) || new Date(`${date}T00:00Z`).getUTCDate() !== Number(day))
    throw new GaiosError(
      'INVALID_ARGUMENT',
      '$date takes a time with its zone, such as "2030-01-31T12:00:00Z"',
    );
  if (/[1-9]/.test(belowMs))
    throw new GaiosError('INVALID_ARGUMENT', '$date takes whole milliseconds, as a Date has: round the time');
  return value;
};
