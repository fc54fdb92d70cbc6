/** The rules of timers (docs/typed/timers.md). */

import type { Header, Store, StoredTimer } from './store.ts';

export const setTimer = (store: Store, header: Header, timer: Omit<StoredTimer, 'order'>): void => {
  const { name, key, payload } = timer;
  cancelTimer(store, header, name, key);
  // NaN fails the comparison, too.
  const dueMs = timer.dueMs > header.nowMs ? timer.dueMs : header.nowMs;
  store.putTimer({ name, key, dueMs, order: ++header.timersSet, payload });
  header.timers++;
};

export const cancelTimer = (store: Store, header: Header, name: string, key: string): boolean => {
  const existed = store.deleteTimer(name, key);
  if (existed) header.timers--;
  return existed;
};

/** A store gives only its first timer, so this takes all out and puts them back. */
export const allTimers = (store: Store): StoredTimer[] => {
  const timers: StoredTimer[] = [];
  for (let timer = store.firstTimer(); timer !== undefined; timer = store.firstTimer()) {
    timers.push(timer);
    store.deleteTimer(timer.name, timer.key);
  }
  for (const timer of timers.toSorted((a, b) => a.order - b.order)) store.putTimer(timer);
  return timers;
};
