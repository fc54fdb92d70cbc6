/** What `status()` shows of a machine in one group. */

import type { MachineStatus } from '@gaios/handles/internal';
import { isBacklogFull } from './outbox.ts';
import { refusedNames } from './skips.ts';
import { strictOf, type Store } from './store.ts';

const OVERDUE_MS = 1_000;
const OVERDUE_COUNT_MAX = 10_000;

export const countsOf = (store: Store, wallMs: number): Omit<MachineStatus, 'smId' | 'name' | 'version'> => {
  const header = store.readHeader();
  const { sessions, timers, events, effects } = header;
  const {
    timersWaiting: waiting,
    durationsStarting,
    durationsRunning,
    messages,
    deadLetters,
  } = strictOf(header);
  const overdue = timers === 0 ? 0 : store.countTimersDue(wallMs - OVERDUE_MS, OVERDUE_COUNT_MAX);
  return {
    sessions,
    timers: timers + waiting + durationsStarting + durationsRunning,
    timersOverdue: Math.min(overdue + waiting, OVERDUE_COUNT_MAX),
    events,
    effects,
    messages,
    deadLetters,
    ...(refusedNames(header).length > 0 && { refused: refusedNames(header) }),
    isBacklogFull: isBacklogFull(header),
  };
};
