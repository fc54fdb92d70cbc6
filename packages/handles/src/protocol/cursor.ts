/** A position in a machine's events, as text, so that it can be stored, and sent in a URL or a header. */

import { printable } from '@gaios/sm-base';
import { invalid } from './errors.ts';
import type { EventPage } from './service.ts';

export interface Cursor {
  readonly gid: number;
  readonly groupIdx: number;
  readonly smId: number;
  /** The last event that was seen; the first event has the number 1. */
  readonly number: number;
}

export const formatCursor = ({ gid, groupIdx, smId, number }: Cursor): string =>
  `${gid}.${groupIdx}.${smId}.${number}`;

/** @throws GaiosError INVALID_ARGUMENT */
export const parseCursor = (text: unknown): Cursor => {
  const parts = typeof text === 'string' ? /^(\d{1,16})\.(\d{1,5})\.(\d{1,8})\.(\d{1,15})$/.exec(text) : null;
  if (parts === null) {
    const found =
      typeof text === 'string' ? `"${printable(text.slice(0, 80))}"` : `a value of type ${typeof text}`;
    throw invalid(`${found} is not a valid cursor: pass a cursor from an event or a view`);
  }
  const [gid, groupIdx, smId, number] = parts.slice(1).map(Number) as [number, number, number, number];
  return { gid, groupIdx, smId, number };
};

/** The cursor of each event of a page. */
export const cursorsOf = ({ events, numbers, cursor }: EventPage): string[] => {
  const last = parseCursor(cursor);
  const first = last.number - events.length + 1;
  return events.map((_, index) => formatCursor({ ...last, number: numbers?.[index] ?? first + index }));
};
