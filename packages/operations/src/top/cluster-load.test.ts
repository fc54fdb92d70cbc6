import { expect, test } from '@jest/globals';
import { GaiosError } from '@gaios/sm-base';
import { VirtualClock } from '../../../testkit/src/ports/virtual-clock.ts';
import { ClusterLoad } from './cluster-load.ts';
import { TOP_ROWS_MAX } from './limits.ts';

const row = (name, callsPerSecond, msPerSecond) => ({ machine: 'Shop', name, callsPerSecond, msPerSecond });
const loadOf = (members) => ({ members, subjects: [], keys: [] });

/** Node 1, whose peer is node 2. */
const setUp = (own, parts = {}) => {
  const { clock = new VirtualClock() } = parts;
  const after = (ms, value) => new Promise((resolve) => clock.setTimer(ms, () => resolve(value)));
  const measured = [];
  const load = new ClusterLoad({
    nodeId: 1,
    clock,
    random: { nextInteger: () => 7 },
    measure: (forMs) => measured.push(forMs) && after(forMs, loadOf(own)),
    peers: () => [2],
    isUp: () => true,
    isClosed: () => false,
    ...parts,
  });
  const startMs = clock.monotonicMs();
  const top = async () => ({
    ...(await clock.complete(load.top(1), 60_000)),
    tookMs: clock.monotonicMs() - startMs,
  });
  return { clock, load, measured, top };
};

test('adds up the nodes, and keeps the rows with the most time and those with the most calls', async () => {
  const many = Array.from({ length: 3 * TOP_ROWS_MAX }, (_, at) => row(`${at}`, 2, 2));
  const askPeer = () => Promise.resolve(loadOf([row('report', 0.5, 30), row('quick', 900, 0)]));
  const { members, nodeIds } = await setUp([...many, row('report', 0.5, 20)], { askPeer }).top();
  expect([nodeIds, members[0], members.at(-1)]).toEqual([[1, 2], row('report', 1, 50), row('quick', 900, 0)]);
  expect(members.length).toBeLessThanOrEqual(2 * TOP_ROWS_MAX);
});

test('a peer that counts as down for a while is asked again, and measures only once', async () => {
  const peer = setUp([row('report', 1, 900)]);
  let asked = 0;
  const askPeer = (_, request) => {
    const answer = peer.load.answer(request);
    return ++asked < 20 ? Promise.reject(new GaiosError('UNAVAILABLE')) : answer;
  };
  expect(await setUp([], { askPeer, clock: peer.clock }).top()).toMatchObject({
    missing: [],
    members: [row('report', 1, 900)],
  });
  expect(peer.measured).toEqual([1_000]);
});

test.each([
  ['is down', { isUp: () => false }, /did not answer/, 1_000],
  [
    'never comes back',
    { askPeer: () => Promise.reject(new GaiosError('UNAVAILABLE')) },
    /did not answer/,
    11_000,
  ],
  ['is asked by a closed node', { isClosed: () => true }, /did not answer/, 1_000],
])('a peer that %s is named as missing', async (_, parts, reason, tookMs) => {
  expect(await setUp([row('buy', 1, 1)], parts).top()).toMatchObject({
    nodeIds: [1],
    missing: [{ nodeId: 2, reason: expect.stringMatching(reason) }],
    members: [row('buy', 1, 1)],
    tookMs,
  });
});
