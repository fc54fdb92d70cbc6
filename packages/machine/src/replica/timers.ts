/** The rules of timers (docs/timers.md). */

import { isBacklogFull } from './outbox.ts';
import { TIMERS_PER_OPERATION } from './limits.ts';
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

/** The timer that fires next; undefined if there is none, or if timers wait for room in the outbox. */
export const nextTimer = (store: Store, header: Header): StoredTimer | undefined =>
  header.timers === 0 || isBacklogFull(header) ? undefined : store.firstTimer();

/** A timer that is set meanwhile waits for the next operation, so one that sets itself cannot hold up the others. */
export const fireTimers = (store: Store, header: Header, fire: (timer: StoredTimer) => void): void => {
  const setBefore = header.timersSet;
  for (let count = 0; count < TIMERS_PER_OPERATION; count++) {
    const timer = nextTimer(store, header);
    if (timer === undefined || timer.dueMs > header.nowMs || timer.order > setBefore) return;
    cancelTimer(store, header, timer.name, timer.key);
    fire(timer);
  }
};
