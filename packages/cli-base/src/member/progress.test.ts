import { afterEach, expect, jest, test } from '@jest/globals';
import { Progress } from './progress.ts';

afterEach(() => void jest.useRealTimers());

const start = () => {
  jest.useFakeTimers();
  const lines = [];
  return { lines, progress: new Progress({ err: (text) => lines.push(text) }) };
};

const waiting = (groupIdx, behind) => ({
  groupIdx,
  kind: 'waiting',
  step: 'addVoter',
  unmet: { nodes: [{ nodeId: 4, missing: ['log'], behind }], sides: [] },
});

test('a change of 1,000 groups that waits for nothing prints only its plan', () => {
  const { lines, progress } = start();
  for (let groupIdx = 0; groupIdx < 1_000; groupIdx++) {
    for (const event of [
      { kind: 'planned', plan: { steps: [{ kind: 'addVoter' }] } },
      waiting(groupIdx, groupIdx),
      { kind: 'proposing', step: 'addVoter' },
      { kind: 'executed', step: 'addVoter' },
      { kind: 'settling', executedAt: [] },
    ]) {
      progress.add({ groupIdx, ...event });
      jest.advanceTimersByTime(1);
    }
  }
  progress.end();
  expect(lines).toEqual(
    ['0-199', '200-599', '600-999'].map((some) => `group ${some}: plan: add the voter\n`),
  );
  expect(jest.getTimerCount()).toBe(0);
});

test('a wait that lasts is printed once, and a changing one at growing intervals', () => {
  const { lines, progress } = start();
  for (let behind = 300; behind > 0; behind--) {
    for (const event of [waiting(0, 999), waiting(1, 999), waiting(2, behind)]) progress.add(event);
    jest.advanceTimersByTime(100);
  }
  const line = (some, behind) =>
    `group ${some}: waiting to add the voter: node 4: it is ${behind} instances behind\n`;
  expect(lines).toEqual([line('0-1', 999), ...[291, 271, 231, 151].map((behind) => line(2, behind))]);
});
