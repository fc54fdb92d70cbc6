import { expect, test } from '@jest/globals';
import { RecentEvents } from './events.ts';

const recent = () => {
  const clock = { nowMs: 0, wallMs: () => clock.nowMs };
  const events = new RecentEvents(clock, (_, smId) => (smId === 1 ? 'Orders' : undefined));
  return { clock, events, rows: () => events.rows.map(({ text, count }) => [text, count]) };
};

test('an election in 10,000 groups is two rows, and the newest tells what happened last', () => {
  const { clock, events, rows } = recent();
  events.add('leaderChange', { groupIdx: 0, leader: 2 });
  for (const leader of [0, 2])
    for (let groupIdx = 0; groupIdx < 10_000; groupIdx++) events.add('leaderChange', { groupIdx, leader });
  clock.nowMs += 60_000;
  events.add('leaderChange', { groupIdx: 7, leader: 0 });
  expect(rows()).toEqual([
    ['The master is gone', 1],
    ['Node 2 became master', 10_001],
    ['The master is gone', 10_000],
  ]);
});

test('keeps a bounded number of bounded, printable rows', () => {
  const { events } = recent();
  for (let nodeId = 1; nodeId <= 500; nodeId++)
    events.add('peerDown', { nodeId, reason: `a\nb${'c'.repeat(9999)}` });
  expect(events.rows).toHaveLength(100);
  expect(events.rows[0]?.text).toMatch(/^Node 500 is down: a\\nbc{1,500}$/);
});

test('names a machine by its class, and a machine on bytes by its id', () => {
  const { events, rows } = recent();
  for (const smId of [1, 2]) events.add('stalled', { groupIdx: 0, smId, error: new Error('no') });
  expect(rows()).toEqual([
    ["Machine 2 cannot execute: see the node's log for the error", 1],
    ["Machine Orders cannot execute: see the node's log for the error", 1],
  ]);
});

test.each([10, 10_000])('%i groups that stay stalled have ten rows, and push no other event out', (count) => {
  const { clock, events } = recent();
  events.add('peerUp', { peer: { nodeId: 2 } });
  for (; clock.nowMs < 60_000; clock.nowMs += 5_000)
    for (let groupIdx = 0; groupIdx < count; groupIdx++)
      events.add('stalled', { groupIdx, smId: 1, error: new Error('no') });
  expect(events.rows.map(({ groupIdx }) => groupIdx)).toEqual([9, 8, 7, 6, 5, 4, 3, 2, 1, 0, undefined]);
  expect(events.rows.map((row) => row.count)).toEqual([12 * (count - 9), ...Array(9).fill(12), 1]);
});
