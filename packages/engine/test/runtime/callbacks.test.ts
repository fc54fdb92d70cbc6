/** Calls made from inside a handler, `execute` or `query`. The callback does not wait for their results. */

import { afterEach, expect, test } from '@jest/globals';
import type { Node, ReadResult } from '../../../node/src/index.ts';
import { TestCluster } from '@gaios/testkit/cluster';
import { COUNTER, Counter, text } from '@gaios/test-harness/machines';

/** A healthy cluster answers any read within this time. */
const SOON_MS = 5;
/** After this time nothing is pending that would make the group check its reads again. */
const QUIET_MS = 300;

let cluster: TestCluster;
/** These run once, in the first machine that is called. */
let within: { readonly execute?: () => void; readonly query?: () => void } = {};

class Calling extends Counter {
  override execute(...operation: Parameters<Counter['execute']>): ReturnType<Counter['execute']> {
    const { execute } = within;
    within = {};
    execute?.();
    return super.execute(...operation);
  }

  override query(query: unknown): unknown {
    const { query: call } = within;
    within = {};
    call?.();
    return super.query(query);
  }
}

afterEach(async () => {
  await cluster.close();
});

test.each(['linearizable', 'local'] as const)(
  'a %s read made in a handler, execute or query is answered at once',
  async (consistency) => {
    cluster = await TestCluster.start({ stateMachines: () => [new Calling()] });
    const node = cluster.leaderOf(0) as Node;
    let call: Promise<ReadResult> | undefined;
    const read = (): void => {
      call ??= node.read(0, COUNTER, 'count', { consistency });
    };
    const answer = async (): Promise<unknown> => {
      const { result } = await cluster.complete(call as Promise<ReadResult>, SOON_MS);
      call = undefined;
      await cluster.advance(QUIET_MS);
      return result;
    };
    await cluster.advance(QUIET_MS);
    node.once('executed', read);
    await cluster.complete(node.propose(0, text('a'), COUNTER));
    expect(await answer()).toBe(1);
    within = { execute: read };
    await cluster.complete(node.propose(0, text('b'), COUNTER));
    expect(await answer()).toBe(2);
    within = { query: read };
    await cluster.complete(node.read(0, COUNTER, 'count'));
    expect(await answer()).toBe(2);
  },
);

test('a logger or handler that throws does not stop the group', async () => {
  const log = (): never => {
    throw new Error('it cannot write this');
  };
  cluster = await TestCluster.start({ stateMachines: () => [new Counter()], node: { logger: { log } } });
  for (const node of cluster.nodes)
    for (const name of ['leaderChange', 'executed'] as const) node.on(name, log);
  const former = cluster.leaderOf(0) as Node;
  former.dropMaster(0);
  await cluster.complete(former.propose(0, text('a'), COUNTER));
  await cluster.waitForConvergence();
  expect(cluster.nodes.map((node) => node.status().groups[0]?.state)).toEqual([
    'running',
    'running',
    'running',
  ]);
});
