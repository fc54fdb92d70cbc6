/** When the disk of a new member is bound, in a group that the directory may take from a node (invariant M9). */

import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { decodePayload } from '@gaios/proto';
import { TestCluster } from '@gaios/testkit/cluster';
import { Counter, COUNTER, text } from '@gaios/test-harness/machines';

let cluster: TestCluster;

beforeEach(async () => {
  cluster = await TestCluster.start({ groupCount: 2, stateMachines: () => [new Counter()] });
  await cluster.addNode(4);
  await cluster.complete(cluster.leaderOf(0)!.addLearner(0, 4, cluster.addressOf(4)));
});

afterEach(() => cluster.close());

const addLearner = () => cluster.complete(cluster.leaderOf(1)!.addLearner(1, 4, cluster.addressOf(4)));
const isBound = (): boolean => cluster.leaderOf(1)!.showMembership(1).members[3]?.storageId !== '';

test('not while it lacks the configuration, however little that is', async () => {
  cluster.network.filter = ({ payload }) => {
    const decoded = decodePayload(payload);
    return (
      decoded.kind !== 'messages' ||
      decoded.messages.every(({ message }) => message.kind !== 'SendLearnValue')
    );
  };
  await addLearner();
  await cluster.advance(1_000);
  expect(isBound()).toBe(false);
  cluster.network.filter = undefined;
  await cluster.until('the disk is bound', isBound);
});

test('not while a crash could take the configuration from it', async () => {
  cluster.disk(4).hang();
  await addLearner();
  await cluster.advance(500);
  expect(isBound()).toBe(false);
  cluster.disk(4).resume();
  await cluster.until('the disk is bound', isBound);
});

test('so soon that the new member can propose when the call has ended', async () => {
  const { version } = await addLearner();
  await cluster.complete(cluster.node(4).waitFor({ groupIdx: 1, executedUpTo: version }));
  await expect(cluster.complete(cluster.node(4).propose(1, text('a'), COUNTER))).resolves.toMatchObject({
    result: 1,
  });
});

test('the leader that waits for it asks once a heartbeat, however often it is answered', async () => {
  cluster.disk(4).hang();
  await addLearner();
  let questions = 0;
  cluster.network.filter = ({ to, payload }) => {
    const decoded = decodePayload(payload);
    if (to === 4 && decoded.kind !== 'messages' && decoded.message.kind === 'AskForFacts') questions++;
    return questions < 100;
  };
  cluster.network.setBehaviour({ duplicateRate: 1 });
  await cluster.advance(500);
  cluster.disk(4).resume();
  expect(questions).toBeLessThan(10);
});
