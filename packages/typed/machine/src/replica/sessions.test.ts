import { expect, test } from '@jest/globals';
import { MemoryStore } from '../memory/memory-store.ts';
import { eraseSessions, openSession } from './sessions.ts';

test('the sessions that a purge has hashed still count against the quota of their subject, and go first', () => {
  const store = new MemoryStore();
  const header = store.readHeader();
  header.limits = { ...header.limits, sessionsMax: 20, subjectPercentMax: 10 };
  const left = () => ['a1', 'a2', 'a3', 'a4', 'a5', 'b1'].filter((id) => store.session(id) !== undefined);
  openSession(store, header, 'b1', 'bob');
  for (const id of ['a1', 'a2']) openSession(store, header, id, 'ann');
  header.isPurged = true;
  eraseSessions(store, header, Infinity);

  openSession(store, header, 'a3', 'ann');
  expect(left()).toEqual(['a2', 'a3', 'b1']);
  for (const id of ['a4', 'a5']) openSession(store, header, id, 'ann');
  expect(left()).toEqual(['a4', 'a5', 'b1']);
  expect(header.sessions).toBe(3);
});
