/** No leader serves a node that was removed. So its proposals end with its removal, and not with their timeout. */

import { afterEach, expect, test } from '@jest/globals';
import { decodePayload } from '@gaios/proto';
import { TestCluster } from '@gaios/testkit/cluster';
import type { GaiosError } from '../../../node/src/index.ts';
import { Counter, COUNTER, text } from '@gaios/test-harness/machines';

const timeoutMs = 60_000;
/** Enough for some rounds of messages and disk writes. */
const AT_ONCE_MS = 30;

let cluster: TestCluster;
/** By value: `ok`, or the code and the outcome of its error. */
let ends: Map<string, string>;

afterEach(() => cluster.close());

const start = async (groupIdx: number, more = {}) => {
  ends = new Map();
  cluster = await TestCluster.start({ groupCount: 2, stateMachines: () => [new Counter()], ...more });
  const leader = cluster.leaderOf(groupIdx)!;
  const removed = cluster.nodes.find((each) => each !== leader)!;
  const propose = (value: string, options = {}): void => {
    ends.set(value, 'waits');
    removed.propose(groupIdx, text(value), COUNTER, { timeoutMs, ...options }).then(
      () => ends.set(value, 'ok'),
      ({ code, outcome }: GaiosError) => ends.set(value, `${code} ${outcome}`),
    );
  };
  const remove = () =>
    cluster.complete(leader.removeMember(groupIdx, removed.nodeId, { force: groupIdx === 0 }));
  return { leader, removed, propose, remove };
};

const kindsIn = (payload: Uint8Array): string[] => {
  const decoded = decodePayload(payload);
  return decoded.kind === 'messages'
    ? decoded.messages.map(({ message }) => message.kind)
    : [decoded.message.kind];
};

test.each([
  [0, 'not-executed'],
  // The disk may return to this group, and a copy of the proposal may still be under way then.
  [1, 'unknown'],
])('a proposal to group %d that the leader has not received ends as %s', async (groupIdx, outcome) => {
  const { propose, remove } = await start(groupIdx, { node: { tuning: { maxPending: 1 } } });
  cluster.network.filter = ({ payload }) => !kindsIn(payload).includes('SendNewValue');
  propose('sent');
  propose('without room', { waitForRoom: true });
  await remove();
  await cluster.advance(AT_ONCE_MS);
  expect(Object.fromEntries(ends)).toEqual({
    sent: `NOT_A_MEMBER ${outcome}`,
    'without room': 'NOT_A_MEMBER not-executed',
  });
});

test.each([0, 1])(
  'under load, exactly the proposals that group %d has executed succeed',
  async (groupIdx) => {
    const { leader, propose, remove } = await start(groupIdx);
    for (let at = 0; at < 200; at++) cluster.clock.setTimer(at / 10, () => propose(`v${at}`));
    await remove();
    await cluster.advance(AT_ONCE_MS);
    const { result } = await cluster.complete(leader.read(groupIdx, COUNTER, 'log'));
    expect([...ends.keys()].filter((value) => ends.get(value) === 'ok')).toEqual(result);
    expect(new Set([...ends.values()].map((end) => end.split(' ')[0]))).toEqual(
      new Set(['ok', 'NOT_A_MEMBER']),
    );
  },
);

test('a node that has missed the news of its removal is told again when it proposes', async () => {
  const { removed, propose, remove } = await start(1);
  cluster.network.filter = ({ to, payload }) => to !== removed.nodeId || !kindsIn(payload).includes('Facts');
  await remove();
  await cluster.advance(AT_ONCE_MS);
  cluster.network.filter = undefined;
  propose('late');
  await cluster.advance(AT_ONCE_MS);
  expect(ends.get('late')).toBe('NOT_A_MEMBER unknown');
});

test('a proposal that is executed, and waits for the results of the others, ends too', async () => {
  const { removed, propose, remove } = await start(1, { voters: 5 });
  // Only the leader reports its result.
  cluster.network.filter = ({ from, payload }) =>
    from === removed.nodeId || !kindsIn(payload).includes('SendNewValue');
  propose('unconfirmed', { confirm: 'majority' });
  await cluster.advance(AT_ONCE_MS);
  await remove();
  await cluster.advance(AT_ONCE_MS);
  expect(ends.get('unconfirmed')).toBe('NOT_A_MEMBER executed');
});
