import { expect, test } from '@jest/globals';
import { VirtualClock } from '@gaios/testkit';
import { Deadlines } from '../util/deadlines.ts';
import { LearnBudget } from './learn-budget.ts';

/** 100 groups each ask for a page for node 2. The budget has room for four full ones. */
const start = async (pageBytes: number, isSending = () => false) => {
  const clock = new VirtualClock();
  const tuning = { learnWindowBytes: 1000, bulkBytes: 500, retryMaxMs: 4000 };
  const budget = new LearnBudget({ clock, deadlines: new Deadlines(clock), tuning, isSending });
  const sent: number[] = [];
  const load = (groupIdx: number, peer = 2) =>
    budget.load(groupIdx, { peer, from: 1, to: 7, bytesMax: 1000, after: 0 }, () => {
      sent.push(groupIdx);
      return Promise.resolve([{ instanceId: 7, ballot: 1, chosen: true, value: new Uint8Array(pageBytes) }]);
    });
  for (let groupIdx = 0; groupIdx < 100; groupIdx++) load(groupIdx);
  await clock.advance(10);
  return { clock, budget, sent, load };
};

test('the groups share one budget for a peer, and take turns', async () => {
  const { budget, sent, load } = await start(1000);
  expect(sent).toEqual([0, 1, 2, 3]);
  load(0);
  budget.acknowledged(0, 2, 7);
  load(200, 3);
  expect(sent).toEqual([0, 1, 2, 3, 4, 200]);
});

test('a page counts with its real size', async () => {
  expect((await start(10)).sent).toHaveLength(100);
});

test('pages that the peer does not acknowledge hold up nobody for long', async () => {
  const { clock, budget, sent } = await start(1000);
  budget.acknowledged(2, 2, 7);
  expect(sent).toHaveLength(7);
  await clock.advance(2010);
  expect(sent).toHaveLength(11);
});

test('pages that are still on their way count, however long they take', async () => {
  const { clock, budget, sent } = await start(1000, () => true);
  await clock.advance(10_000);
  budget.acknowledged(2, 2, 7);
  expect(sent).toHaveLength(5);
});

test('small pages that were sent twice and acknowledged once do not use up the budget', async () => {
  const { clock, budget, sent, load } = await start(0);
  const pageUpTo = (instanceId) => () => {
    sent.push(instanceId);
    return Promise.resolve([{ instanceId, ballot: 1, chosen: true, value: new Uint8Array(400) }]);
  };
  sent.length = 0;
  for (let upTo = 10; upTo < 60; upTo++) {
    for (let copy = 0; copy < 2; copy++) {
      budget.load(0, { peer: 2, from: upTo, to: upTo, bytesMax: 1000, after: 0 }, pageUpTo(upTo));
      await clock.advance(1);
    }
    budget.acknowledged(0, 2, upTo);
  }
  load(1);
  expect(sent).toHaveLength(101);
});
