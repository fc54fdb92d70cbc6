/** Which nodes must not answer a read, through each interface: a leader that is cut off, and a node that was removed. */

import { afterEach, describe, expect, test } from '@jest/globals';
import { decodePayload } from '@gaios/proto';
import { Counter, COUNTER, text } from '@gaios/test-harness/machines';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';
import {
  bounded,
  session,
  StrictMachine,
  type Consistency,
  type GaiosError,
  type Node,
} from '../../node/src/index.ts';

const TALLY = 2;

class Tally extends StrictMachine {
  static smId = TALLY;
  state = { count: 0 };
  add = this.command(() => ++this.state.count);
  count = this.view(() => this.state.count);
}

let cluster: TestCluster;

afterEach(() => cluster.close());

/** Each machine has counted to 1. */
const start = async (options: TestClusterOptions = {}): Promise<void> => {
  cluster = await TestCluster.start({
    voters: 3,
    stateMachines: () => [new Counter(), new Tally()],
    clients: { expose: [COUNTER] },
    ...options,
  });
  await cluster.complete(cluster.node(1).propose(0, text('a'), COUNTER));
  await cluster.complete(cluster.node(1).machine<Tally>(TALLY).add());
  await cluster.advance(1_000);
};

const isolate = (...nodeIds: number[]): void =>
  cluster.partition([nodeIds, cluster.nodeIds.filter((id) => !nodeIds.includes(id))], { silent: true });

const codeOf = ({ code }: GaiosError): string => code;

/** Less than a lease lasts. */
const SOON = { timeoutMs: 200 };

/** The count or the error's code, by interface. */
const readEverywhere = async (node: Node, consistency?: Consistency): Promise<Record<string, unknown>> => {
  const options = { ...SOON, ...(consistency && { consistency }) };
  const [bytes, typed] = [node.stateMachine(COUNTER, { groupIdx: 0 }), node.machine<Tally>(TALLY)];
  const calls = {
    read: node.read(0, COUNTER, 'count', options).then(({ result }) => result),
    barrier: node.readBarrier(0, options).then(() => 1),
    ...(consistency !== 'lease' &&
      (typeof consistency !== 'object' || consistency.level !== 'session') && {
        handle: bytes.read('count', options),
        view: typed.count(options),
      }),
  };
  const ends = Object.entries(calls).map(async ([name, call]) => [name, await call.catch(codeOf)]);
  return Object.fromEntries(await cluster.complete(Promise.all(ends)));
};

const all = (end: unknown): Record<string, unknown> => ({ read: end, barrier: end, handle: end, view: end });

const localCount = (nodeId: number, groupIdx = 0): Promise<unknown> =>
  cluster
    .node(nodeId)
    .read(groupIdx, COUNTER, 'count', { consistency: 'local' })
    .then(({ result }) => result, codeOf);

describe('a leader that is cut off, and whose lease has not expired', () => {
  const cutOff = async (options?: TestClusterOptions): Promise<Node> => {
    await start(options);
    const leader = cluster.leaderOf(0) as Node;
    isolate(leader.nodeId);
    return leader;
  };

  test('answers no read by default, since its clock may have stood still', async () => {
    const leader = await cutOff();
    const outcome = leader.outcome(0, { clientId: 'ann', number: 1 }, SOON).catch(codeOf);
    expect(await readEverywhere(leader)).toEqual(all('TIMEOUT'));
    expect(await readEverywhere(leader, bounded(0))).toEqual(all('TIMEOUT'));
    expect([await outcome, leader.holdsLease(0)]).toEqual(['TIMEOUT', true]);
  });

  test('gives no index to a learner, which cannot confirm it', async () => {
    await start({ learners: 1 });
    const leader = cluster.leaderOf(0) as Node;
    isolate(leader.nodeId, 4);
    expect(await readEverywhere(cluster.node(4))).toEqual(all('TIMEOUT'));
    expect(leader.holdsLease(0)).toBe(true);
  });

  test('answers reads that ask for the lease', async () => {
    expect(await readEverywhere(await cutOff(), 'lease')).toEqual({ read: 1, barrier: 1 });
  });

  test('answers all reads with leaseReads', async () => {
    expect(await readEverywhere(await cutOff({ node: { leaseReads: true } }))).toEqual(all(1));
  });
});

test('a follower and the leader of three voters serve its reads between them', async () => {
  await start();
  const leader = cluster.leaderOf(0) as Node;
  const follower = cluster.nodes.find((node) => node !== leader) as Node;
  const { sent } = cluster.network;
  await cluster.complete(follower.read(0, COUNTER, 'count'));
  expect(cluster.network.sent - sent).toBe(2);
});

describe('a node that was removed', () => {
  test('answers at no level, also after a restart', async () => {
    await start({ voters: 4 });
    const { gid } = cluster.node(4).showMembership(0);
    expect(await readEverywhere(cluster.node(4), bounded(3_600_000))).toEqual(all(1));
    await cluster.complete(cluster.node(1).removeMember(0, 4));
    await cluster.complete(cluster.node(1).propose(0, text('b'), COUNTER));
    await cluster.complete(cluster.node(1).machine<Tally>(TALLY).add());
    // By then, the members no longer let it connect, so its handles cannot ask them.
    await cluster.advance(62_000);
    for (const restarts of [false, true]) {
      const node = restarts ? await cluster.restart(4) : cluster.node(4);
      for (const level of [
        'linearizable',
        'lease',
        'local',
        bounded(3_600_000),
        session(gid, 0, 1),
      ] as const) {
        const { read, barrier, ...ofHandles } = await readEverywhere(node, level);
        expect([read, barrier]).toEqual(['NOT_A_MEMBER', 'NOT_A_MEMBER']);
        for (const end of Object.values(ofHandles)) expect(end).toEqual(expect.any(String));
      }
    }
  });

  test('leaves its clients and their live views to the members', async () => {
    await start({ voters: 4 });
    const client = await cluster.connect({ via: [4] });
    const [bytes, typed] = [client.stateMachine(COUNTER, { groupIdx: 0 }), client.machine<Tally>(TALLY)];
    const live = typed.live('count');
    expect((await cluster.complete(live.next())).value).toBe(1);
    await cluster.complete(cluster.node(1).removeMember(0, 4));
    await cluster.complete(cluster.node(1).propose(0, text('b'), COUNTER));
    await cluster.complete(cluster.node(1).machine<Tally>(TALLY).add());
    await cluster.advance(1_000);
    const local = { consistency: 'local' } as const;
    const answers = [typed.count(local), bytes.read('count', local), live.next().then(({ value }) => value)];
    expect(await cluster.complete(Promise.all(answers))).toEqual([2, 2, 2]);
    await cluster.complete(client.close());
  });

  test('answers nothing once a member has told it, even if it cannot get the log', async () => {
    await start({ voters: 4 });
    cluster.crash(4);
    await cluster.complete(cluster.node(1).removeMember(0, 4));
    cluster.network.filter = ({ to, payload }) => {
      const decoded = decodePayload(payload);
      return (
        to !== 4 ||
        decoded.kind !== 'messages' ||
        decoded.messages.every(({ message }) => message.kind !== 'SendLearnValue')
      );
    };
    const node = await cluster.restart(4);
    await cluster.advance(3_000);
    expect(node.showMembership(0).members).toHaveLength(4);
    expect(await readEverywhere(node, 'local')).toMatchObject({
      read: 'NOT_A_MEMBER',
      handle: expect.any(String),
      view: expect.any(String),
    });
  });
});

describe('local reads are answered', () => {
  /** What a node answers at each step of time, until it has the whole log and runs the group. */
  const answersWhileJoining = async (
    nodeId: number,
    groupIdx: number,
    count: number,
  ): Promise<Set<unknown>> => {
    const answers = new Set<unknown>();
    const runs = (): boolean =>
      cluster
        .node(nodeId)
        .status()
        .groups.some((each) => each.groupIdx === groupIdx);
    await cluster.until('the replica starts', runs);
    for (let steps = 0; !answers.has(count) && steps < 5_000; steps++) {
      void localCount(nodeId, groupIdx).then((answer) => answers.add(answer));
      await cluster.advance(0.5);
    }
    return answers;
  };

  /** The log is learned in small pages, so that a replica rests between its removal and its return. */
  const slowly = { node: { tuning: { pageBytes: 4_096, learnWindowBytes: 4_096 } } };
  const write = async (groupIdx: number): Promise<void> => {
    for (let i = 0; i < 20; i++)
      await cluster.complete(cluster.node(1).propose(groupIdx, text('x'.repeat(4_096)), COUNTER));
  };

  test('by a node that returns to a group, while it learns its own earlier removal', async () => {
    await start(slowly);
    const first = cluster.node(1);
    await cluster.complete(first.createGroup({ groupIdx: 1, members: [1, 2, 3], kind: '' }));
    await cluster.complete(first.removeMember(1, 3));
    await cluster.until('node 3 has left', () => cluster.node(3).status().groups.length === 1);
    await write(1);
    const added = first.addMember(1, 3, cluster.addressOf(3));
    const answers = await answersWhileJoining(3, 1, 20);
    expect([...answers].filter((answer) => typeof answer !== 'number')).toEqual([]);
    expect(answers.size).toBeGreaterThan(5);
    await cluster.complete(added);
  });

  test('by a new disk of a node that was removed and added again', async () => {
    await start({ voters: 4, ...slowly });
    await cluster.complete(cluster.node(1).removeMember(0, 4));
    await cluster.stop(4);
    await write(0);
    const added = cluster.node(1).addMember(0, 4, cluster.addressOf(4));
    await cluster.addNode(4);
    const answers = await answersWhileJoining(4, 0, 21);
    expect([...answers].filter((answer) => typeof answer !== 'number')).toEqual([]);
    expect(answers.size).toBeGreaterThan(5);
    await cluster.complete(added);
  });

  test('by a learner that is cut off, and by a node that only follows a group', async () => {
    await start({ groupCount: 2 });
    await cluster.addNode(4, { followNodeId: 2 });
    await cluster.complete(cluster.node(1).addLearner(0, 4, cluster.addressOf(4)));
    await cluster.complete(cluster.node(1).propose(1, text('a'), COUNTER));
    await cluster.advance(5_000);
    isolate(4);
    await cluster.advance(5_000);
    expect(await cluster.complete(Promise.all([localCount(4, 0), localCount(4, 1)]))).toEqual([1, 1]);
  });
});
