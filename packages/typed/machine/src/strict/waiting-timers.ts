/**
 * Timers that were due while the outbox was full, and would have added to it. They wait here, in order, so that they hold
 * up no other timer. Handlers can still cancel and replace them.
 */

import {
  strictOf,
  timerKey,
  type Header,
  type Store,
  type StoredTimer,
  type Table,
} from '../replica/store.ts';

export type DueTimer = Pick<StoredTimer, 'name' | 'key' | 'payload'>;

const waiting = (store: Store): Table<DueTimer> => store.table('waiting timers');

export const startWaiting = (store: Store, header: Header, { name, key, payload }: DueTimer): void => {
  waiting(store).put(timerKey(name, key), { name, key, payload });
  strictOf(header).timersWaiting++;
};

export const isWaiting = (store: Store, header: Header, name: string, key: string): boolean =>
  strictOf(header).timersWaiting > 0 && waiting(store).get(timerKey(name, key)) !== undefined;

export const stopWaiting = (store: Store, header: Header, name: string, key: string): void => {
  if (strictOf(header).timersWaiting > 0 && waiting(store).delete(timerKey(name, key)))
    strictOf(header).timersWaiting--;
};

export const firstWaiting = (store: Store, header: Header, countMax: number): readonly DueTimer[] =>
  strictOf(header).timersWaiting > 0 ? waiting(store).first(countMax) : [];
