/** Whether `gaios fork resolve` keeps a node that lags. */

import { expect, test } from '@jest/globals';
import { planOf } from '../../src/commands/fork.ts';

/** The first and the last instance of a log. */
const BEHIND = [1, 20];
const JUST_ENOUGH = [21, 90];
const CUT = [22, 90];

/** The nodes that have to reload if node 1 is kept. */
const keepFirst = (logs, differing) => {
  const members = logs.map((_, at) => ({ nodeId: at + 1, role: 'voter' }));
  const forks = differing.map((nodeId) => ({ nodeId }));
  const nodes = logs.map(([minChosen, chosenUpTo], at) => ({
    status: { nodeId: at + 1, groups: [{ groupIdx: 0, gid: 7, members, forks, minChosen, chosenUpTo }] },
  }));
  return planOf(0, nodes[0], nodes, { keep: 1 }).reloading.map(({ status }) => status.nodeId);
};

test('a node that needs a checkpoint of those that would stop is refused', () => {
  expect(() => keepFirst([BEHIND, CUT, CUT], [1, 2, 3])).toThrow('node 1 is too far behind');
});

test('a node that lacks nothing, or can still learn the log, is kept', () => {
  expect(keepFirst([CUT, CUT, CUT], [1, 2, 3])).toEqual([2, 3]);
  expect(keepFirst([BEHIND, JUST_ENOUGH, CUT], [1, 2, 3])).toEqual([2, 3]);
});

test('a node that gets its checkpoint from one that goes on serving is kept', () => {
  expect(keepFirst([BEHIND, CUT, CUT], [3])).toEqual([3]);
});

/** Node 1 does not answer, and node 2 is to be kept. */
const keepSecond = (second, third) => {
  const members = [1, 2, 3].map((nodeId) => ({ nodeId, role: 'voter' }));
  const nodes = [second, third].map((group, at) => ({
    status: {
      nodeId: at + 2,
      groups: [{ groupIdx: 0, gid: 7, members, minChosen: 1, chosenUpTo: 9, ...group }],
    },
  }));
  return planOf(0, nodes[0], nodes, { keep: 2 }).reloading.map(({ status }) => status.nodeId);
};

test('a dead node and one that needs a checkpoint are no majority against the last state', () => {
  const loading = { state: 'stalled', condition: 'loading' };
  expect(keepSecond({ ...loading, forks: [{ nodeId: 2, cause: 'split' }] }, { state: 'joining' })).toEqual([
    3,
  ]);
  expect(keepSecond(loading, loading)).toEqual([3]);
});

test('a node that was outvoted is not kept just because one of the majority is down', () => {
  const outvoted = { state: 'stalled', forks: [{ nodeId: 2, cause: 'code' }] };
  expect(() => keepSecond(outvoted, { state: 'running' })).toThrow('--overrule-majority');
});

test('a damaged node is not kept', () => {
  expect(() => keepSecond({ condition: 'damaged' }, { state: 'running' })).toThrow('is damaged');
});
