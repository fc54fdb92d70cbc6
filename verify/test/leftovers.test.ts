/** The search for leftovers, and the walk through a node's memory on which it depends. */

import { expect, test } from '@jest/globals';
import { contentsOf } from '../src/leftovers/contents.ts';
import { leftInStatus, leftOnDisk } from '../src/leftovers/outside.ts';
import { searchForLeftovers } from '../src/leftovers/search.ts';

test('the walk finds tables in private and inherited fields, calls no getter, and stops at foreign objects', () => {
  class Port {
    hidden = [1];
  }
  class Base {
    readonly #rows = new Map([[1, { waiting: new Set([1, 2, 3]) }]]);
    get rows() {
      throw new Error(`a getter was called, with ${this.#rows.size} rows`);
    }
  }
  class Part extends Base {
    readonly parts = { port: new Port(), self: this, list: [1, 2] };
  }
  const tables = contentsOf(new Part(), (_, className) => className === 'Port')
    .filter(({ size }) => size !== undefined)
    .map(({ place, size }) => [place, size]);
  expect(Object.fromEntries(tables)).toEqual({
    'Part.#rows': 1,
    'Part.#rows[].waiting': 3,
    'Part.parts.list': 2,
  });
});

test('only a replica that is left out may keep a part of a checkpoint, and nothing else', () => {
  const paths = ['/c/0/.receiving/a', '/c/0/.making/a', '/c/1/.receiving/a'];
  const left = leftOnDisk(paths, (groupIdx) => groupIdx === 0);
  expect(left.map(({ what }) => what.split(' ').at(-1))).toEqual(['/c/0/.making', '/c/1/.receiving']);
});

test('each temporary folder or file is named once', () => {
  const paths = ['/c/0/.making/a', '/c/0/.making/b/c', '/c/0/7-a/manifest', '/skips.json', '/skips.json.new'];
  expect(leftOnDisk(paths).map(({ what }) => what.split(' ').at(-1))).toEqual([
    '/c/0/.making',
    '/skips.json.new',
  ]);
});

const statusWith = (holder: string, gid: number) => ({
  groups: [{ groupIdx: 1, gid, minChosen: 1, checkpoints: { holds: [{ holder, checkpoint: '7-a' }] } }],
});

test('the checkpoint of a lost log may stay pinned only until the group has a log', () => {
  expect(leftInStatus(statusWith('lost log', 0))).toEqual([]);
  expect(leftInStatus(statusWith('lost log', 9))).toHaveLength(1);
  expect(leftInStatus(statusWith('reader', 0))).toHaveLength(1);
});

test('what a node holds counts only as long as its process runs', () => {
  let isRunning = true;
  const node = { nodeId: 4, status: () => statusWith('reader', 9) };
  const searched = { node, isRunning: () => isRunning, paths: () => [] };
  const isAllGone = searchForLeftovers([searched], { looksInside: false, startMs: 0 });
  expect(isAllGone(0)).toBe(false);
  expect(() => isAllGone(200_000)).toThrow('node 4 still has a pin on the checkpoint 7-a');
  isRunning = false;
  expect(isAllGone(200_000)).toBe(true);
});

test.each([
  ['advances', 9, true],
  ['stays', 5, false],
])('a hold for a peer that %s', (_, later, isGone) => {
  const hold = { holder: 'peer', nodeId: 3, logFrom: 5 };
  const groups = [
    { groupIdx: 0, minChosen: 1, checkpoints: { holds: [hold], stored: [{ instanceId: 20 }] } },
  ];
  const searched = { node: { status: () => ({ groups }) }, isRunning: () => true, paths: () => [] };
  const isAllGone = searchForLeftovers([searched], { looksInside: false, startMs: 0 });
  expect(isAllGone(0)).toBe(false);
  hold.logFrom = later;
  expect(isAllGone(1_000)).toBe(isGone);
});

test.each([
  ['asking', true, 0],
  ['waiting', true, 0],
  ['waiting', false, 1],
  ['receiving', true, 1],
  ['catching-up', true, 0],
  ['catching-up', false, 1],
])('a fetcher that is %s, with a replica that is left out: %s', (receiving, isLeftOut, count) => {
  const groups = [{ groupIdx: 0, checkpoints: { receiving } }];
  expect(leftInStatus({ groups }, () => isLeftOut)).toHaveLength(count);
});

test.each([
  ['times out, and the next one follows soon', 80, true],
  ['never ends', 0, false],
])('a proposal that %s', (_, gapMs, isGone) => {
  let nowMs = 0;
  const status = () => ({
    groups: [{ groupIdx: 0, pendingProposals: Number(nowMs % 9_080 < 9_080 - gapMs) }],
  });
  const searched = { node: { status }, isRunning: () => true, paths: () => [] };
  const isAllGone = searchForLeftovers([searched], { looksInside: false, startMs: 0 });
  while (!isAllGone(nowMs) && nowMs < 149_000) nowMs += 25;
  expect(isAllGone(nowMs)).toBe(isGone);
});
