/** A slow proposal logs where it has waited. Time is virtual. */

import { afterEach, describe, expect, test } from '@jest/globals';
import { MemoryLogStorage } from '@gaios/testkit';
import { TestCluster } from '@gaios/testkit/cluster';
import { StateMachine, type Node, type NodeOptions, type ProposeOptions } from '../../../node/src/index.ts';
import { text, untext } from '@gaios/test-harness/machines';

let cluster: TestCluster;
let lines: Record<string, unknown>[];
/** The time for which machines have blocked the thread. */
let blockedMs: number;

/** `wait N` takes N ms asynchronously. `block N` blocks the thread of the node that is tested. */
class Slow extends StateMachine {
  readonly smId = 1;
  readonly #isTested: () => boolean;

  constructor(isTested: () => boolean) {
    super();
    this.#isTested = isTested;
  }

  execute(value: Uint8Array): unknown {
    const [how, ms] = untext(value).split(' ');
    if (how === 'block' && this.#isTested()) blockedMs += Number(ms);
    if (how !== 'wait') return undefined;
    return new Promise<void>((resolve) => void cluster.clock.setTimer(Number(ms), resolve));
  }
}

afterEach(() => {
  Reflect.deleteProperty(MemoryLogStorage.prototype, 'diskMs');
  return cluster.close();
});

describe.each(['leader', 'follower'])('at the %s', (role) => {
  let node: Node;

  const start = async (tuning: NodeOptions['tuning'] = {}): Promise<void> => {
    lines = [];
    blockedMs = 0;
    const log = (_level: string, message: string, facts = {}): void => {
      if (message === 'a proposal was slow') lines.push(facts);
    };
    cluster = await TestCluster.start({
      stateMachines: (_groupIdx, nodeId) => [new Slow(() => nodeId === node.nodeId)],
      // No delay in these tests costs the leader its place.
      node: { logger: { log }, tuning: { electionTimeoutMs: 8_000, ...tuning } },
    });
    await cluster.advance(2_000);
    const leader = cluster.leaderOf(0);
    node = cluster.nodes.find((each) => (each === leader) === (role === 'leader'))!;
    const monotonicMs = cluster.clock.monotonicMs.bind(cluster.clock);
    cluster.clock.monotonicMs = () => monotonicMs() + blockedMs;
    lines = [];
  };
  const propose = (value = 'x', options: ProposeOptions = {}) => node.propose(0, text(value), 1, options);
  const delayLinks = (ms: number): void => cluster.network.setBehaviour({ delayMs: [ms, ms] });

  /** The only line names this stage, which has most of the time. The four parts add up to the whole. */
  const expectLine = (stage: string, end = 'ok'): void => {
    expect(lines).toMatchObject([{ groupIdx: 0, stage, end }]);
    const line = lines[0] as Record<string, number>;
    const parts = ['queue', 'disk', 'quorum', 'execution'].map((each) => line[`${each}Ms`]);
    expect(line['durationMs']).toBeGreaterThanOrEqual(1_000);
    expect(line[`${stage}Ms`]).toBeGreaterThan(0.8 * line['durationMs']);
    expect(Math.min(...parts)).toBeGreaterThanOrEqual(0);
    expect(Math.abs(parts.reduce((a, b) => a + b) - line['durationMs'])).toBeLessThanOrEqual(2);
  };

  test('queue: it waits for room behind many quick ones', async () => {
    await start({ maxPending: 1 });
    delayLinks(10);
    await cluster.complete(
      Promise.all(Array.from({ length: 60 }, () => propose('x', { waitForRoom: true }))),
    );
    expectLine('queue');
  });

  test('a delayed batch is the queue of the leader, which a follower sees as the quorum', async () => {
    await start({ batchDelayMs: 900, slowProposalMs: 500 });
    await cluster.complete(propose());
    expect(lines).toMatchObject([{ stage: role === 'leader' ? 'queue' : 'quorum' }]);
  });

  test('disk: the write of this node is slow', async () => {
    await start();
    cluster.disk(node.nodeId).delayMs = () => 1_500;
    await cluster.complete(propose());
    expectLine('disk');
  });

  test('disk: the write has not ended at the timeout', async () => {
    await start();
    cluster.disk(node.nodeId).delayMs = () => 3_000;
    await expect(cluster.complete(propose('x', { timeoutMs: 2_000 }))).rejects.toMatchObject({
      code: 'TIMEOUT',
    });
    expectLine('disk', 'TIMEOUT');
  });

  test.each([
    [9_000, 'ok'],
    [2_000, 'TIMEOUT'],
  ])('execution: the disk was quick, but its answer has waited (timeout %d)', async (timeoutMs, end) => {
    await start();
    Object.assign(MemoryLogStorage.prototype, { diskMs: 3 });
    cluster.disk(node.nodeId).delayMs = () => 3_000;
    await cluster.complete(propose('x', { timeoutMs }).catch(() => {}));
    expectLine('execution', end);
  });

  test('quorum: the network is slow, while the disk is busy with quick writes', async () => {
    await start();
    cluster.disk(node.nodeId).delayMs = () => 20;
    delayLinks(700);
    const calls = [];
    for (let i = 0; i < 100; i++) {
      calls.push(propose());
      await cluster.advance(15);
    }
    await cluster.complete(Promise.all(calls));
    expectLine('quorum');
  });

  test('quorum: the disks of the others are slow', async () => {
    await start();
    for (const other of cluster.nodes) if (other !== node) cluster.disk(other.nodeId).delayMs = () => 1_500;
    await cluster.complete(propose());
    expectLine('quorum');
  });

  test('quorum: the others are gone', async () => {
    await start();
    for (const other of cluster.nodes) if (other !== node) cluster.crash(other.nodeId);
    await cluster.advance(20_000);
    const { code } = await cluster.complete(propose().catch((error) => error));
    expectLine('quorum', code);
  });

  test.each(['wait', 'block'])('execution: the machine is slow (%s)', async (how) => {
    await start();
    await cluster.complete(propose(`${how} 1500`));
    expectLine('execution');
  });

  test('execution: it waits behind the value of another node until its timeout', async () => {
    await start();
    const other = cluster.nodes.find((each) => each !== node)!;
    const before = other.propose(0, text('wait 3000'), 1, { timeoutMs: 500 }).catch(() => {});
    await cluster.advance(100);
    await expect(cluster.complete(propose('x', { timeoutMs: 2_000 }))).rejects.toMatchObject({
      code: 'TIMEOUT',
    });
    await before;
    expectLine('execution', 'TIMEOUT');
  });

  test('execution: the thread is blocked while the value is on its way', async () => {
    await start();
    const call = propose();
    blockedMs += 1_500;
    await cluster.complete(call);
    expectLine('execution');
  });

  test('quick ones log nothing; slow ones log a line in ten seconds, and the next line counts the rest', async () => {
    await start();
    await cluster.complete(propose('wait 900'));
    expect(lines).toEqual([]);
    await cluster.complete(Promise.all([propose('wait 1100'), propose(), propose()]));
    await cluster.complete(propose('wait 1100'));
    expect(lines).toHaveLength(1);
    await cluster.advance(10_000);
    await cluster.complete(propose('wait 1100'));
    expect(lines.map((line) => line['unlogged'])).toEqual([undefined, 3]);
  });
});
