/** Which events a machine keeps (docs/typed/events.md). */

import type { Header, Store } from './store.ts';

/** The most events in one answer to a watcher, and the bytes after which no further one is added. */
export const PAGE_EVENTS_MAX = 256;
export const PAGE_BYTES_MAX = 256 * 1024;

/** The newest event always stays, however large it is. */
export const appendEvent = (store: Store, header: Header, event: Uint8Array): void => {
  store.putEvent(++header.eventsEmitted, event);
  header.events++;
  header.eventBytes += event.length;
  const { eventsMax, eventBytesMax } = header.limits;
  while (header.events > 1 && (header.events > eventsMax || header.eventBytes > eventBytesMax)) {
    header.eventBytes -= store.deleteEvent(header.eventsEmitted - header.events + 1);
    header.events--;
  }
};

/** Drops the events up to this number, even the newest. */
export const dropEvents = (store: Store, header: Header, upTo: number): void => {
  for (; header.events > 0 && header.eventsEmitted - header.events < upTo; header.events--)
    header.eventBytes -= store.deleteEvent(header.eventsEmitted - header.events + 1);
};

/** The next events after the one with this number. `compacted`: the machine has dropped the first of them. */
export const eventsAfter = (
  store: Store,
  header: Header,
  number: number,
): readonly Uint8Array[] | 'compacted' | 'ahead' => {
  if (number > header.eventsEmitted) return 'ahead';
  if (number < header.eventsEmitted - header.events) return 'compacted';
  const last = Math.min(header.eventsEmitted, number + PAGE_EVENTS_MAX);
  const events: Uint8Array[] = [];
  for (let next = number + 1, bytes = 0; next <= last && bytes < PAGE_BYTES_MAX; next++) {
    const event = store.event(next);
    events.push(event);
    bytes += event.length;
  }
  return events;
};

const STEP_MS = 1_000;

/**
 * When the kept events were emitted, to the second. Events have no time in the state, so this is known only of those that
 * this object has emitted itself.
 */
export class EventTimes {
  /** The first event of each step, in order. */
  readonly #marks: { readonly number: number; readonly atMs: number }[] = [];

  /** Call it after an entry that has emitted events, from `number` on. */
  emitted(number: number, { nowMs, eventsEmitted, events }: Header): void {
    const marks = this.#marks;
    if (nowMs < (marks.at(-1)?.atMs ?? -Infinity) + STEP_MS) return;
    marks.push({ number, atMs: nowMs });
    while ((marks[1]?.number ?? Infinity) <= eventsEmitted - events + 1) marks.shift();
  }

  /** The number of the last event that is not known to be from after this time. */
  lastUpTo(timeMs: number, { eventsEmitted }: Header): number {
    const later = this.#marks.find(({ atMs }) => atMs > timeMs);
    return later === undefined ? eventsEmitted : later.number - 1;
  }

  clear(): void {
    this.#marks.length = 0;
  }
}
