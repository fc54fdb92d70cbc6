/**
 * Timers that are set after a duration, and the clock on which they run (docs/internals/machines.md, "Durations"). No wall
 * clock moves it: it advances only by what a leader has measured.
 */

import type { AdvanceEntry } from '../protocol/entry-kinds.ts';
import { strictOf, timerKey, type Header, type Store, type Table } from '../replica/store.ts';
import type { DueTimer } from './waiting-timers.ts';

/** Those that no advance has started yet. Time that has passed before their commands must not count for them. */
const starting = (store: Store): Table<DueTimer & { readonly durationMs: number; readonly order: number }> =>
  store.table('starting durations');
/** Ranked by their ends. */
const running = (store: Store): Table<DueTimer & { readonly endMs: number }> =>
  store.table('running durations');

const countOf = (header: Header): number =>
  strictOf(header).durationsStarting + strictOf(header).durationsRunning;

/** No timer with this name and key exists. */
export const addDuration = (
  store: Store,
  header: Header,
  { name, key, payload }: DueTimer,
  durationMs: number,
): void => {
  // NaN fails the comparison, too.
  starting(store).put(timerKey(name, key), {
    name,
    key,
    payload,
    durationMs: durationMs > 0 ? durationMs : 0,
    order: ++header.timersSet,
  });
  strictOf(header).durationsStarting++;
};

export const hasDuration = (store: Store, header: Header, name: string, key: string): boolean =>
  countOf(header) > 0 &&
  (running(store).get(timerKey(name, key)) ?? starting(store).get(timerKey(name, key))) !== undefined;

export const durationLeftMs = (
  store: Store,
  header: Header,
  name: string,
  key: string,
): number | undefined => {
  const endMs = running(store).get(timerKey(name, key))?.endMs;
  if (endMs !== undefined) return endMs - strictOf(header).elapsedMs;
  return starting(store).get(timerKey(name, key))?.durationMs;
};

export const cancelDuration = (store: Store, header: Header, name: string, key: string): void => {
  const strict = strictOf(header);
  if (strict.durationsRunning > 0 && running(store).delete(timerKey(name, key))) strict.durationsRunning--;
  else if (strict.durationsStarting > 0 && starting(store).delete(timerKey(name, key)))
    strict.durationsStarting--;
};

export const allDurations = (store: Store, header: Header): readonly DueTimer[] =>
  countOf(header) === 0 ? [] : [...running(store).first(Infinity), ...starting(store).first(Infinity)];

/** The timer that ends next, and how far the clock has to advance until then. */
export const firstDuration = (
  store: Store,
  header: Header,
): { readonly timer: DueTimer; readonly leftMs: number } | undefined => {
  const { durationsRunning, elapsedMs } = strictOf(header);
  const [timer] = durationsRunning === 0 ? [] : running(store).first(1);
  return timer && { timer, leftMs: timer.endMs - elapsedMs };
};

/**
 * Executes an `advance` entry, and returns whether it counts. One that was measured from another advance than the last
 * would count some time twice.
 */
export const advance = (store: Store, header: Header, { after, byMs, startsUpTo }: AdvanceEntry): boolean => {
  const strict = strictOf(header);
  if (after !== strict.advances) return false;
  strict.advances++;
  strict.elapsedMs += byMs;
  const all = strict.durationsStarting === 0 ? [] : starting(store).first(Infinity);
  const started = all.filter(({ order }) => order <= startsUpTo);
  for (const { name, key, payload, durationMs } of started) {
    const endMs = strict.elapsedMs + durationMs;
    starting(store).delete(timerKey(name, key));
    running(store).put(timerKey(name, key), { name, key, payload, endMs }, endMs);
  }
  strict.durationsRunning += started.length;
  strict.durationsStarting -= started.length;
  return true;
};
