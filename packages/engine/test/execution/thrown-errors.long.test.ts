/** Whichever method of a state machine throws, the text of its error stays out of the status. */

import { Readable } from 'node:stream';
import { expect, test } from '@jest/globals';
import { GaiosError, OPEN_GROUP, SnapshotStateMachine } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';
import { Leaky, SECRET } from './leaky-machine.ts';

const shownBy = (cluster: TestCluster) =>
  JSON.stringify(cluster.nodes.map((node) => [node.status(), node.readiness()]));

test.each(['loadSnapshot', 'stateHash', 'beginSnapshot', 'execute', OPEN_GROUP])('%s', async (method) => {
  let isBroken = false;
  let throws = 0;
  class Sum extends SnapshotStateMachine {
    smId = 1;
    execute() {}
    stateHash() {
      return Uint8Array.of(1);
    }
    beginSnapshot() {
      return { bytes: Readable.from([Buffer.from('1')]), abort() {} };
    }
    loadSnapshot() {}
    [OPEN_GROUP]() {}
  }
  const sound = Sum.prototype[method];
  Sum.prototype[method] = (groupIdx) => {
    // A node does not start if a machine of group 0 cannot be opened.
    if (!isBroken || (method === OPEN_GROUP && groupIdx === 0)) return sound();
    throws++;
    throw new GaiosError('UNAVAILABLE', SECRET);
  };
  const cluster = await TestCluster.start({ stateMachines: () => [new Sum()] });
  const attempt = (call: Promise<unknown>) => cluster.complete(call.catch(() => {}));
  await attempt(cluster.node(1).createGroup({ groupIdx: 1, kind: '' }));
  await attempt(cluster.node(3).propose(1, Uint8Array.of(1), 1));
  await attempt(cluster.node(3).checkpoint(1));
  await cluster.stop(3);
  isBroken = true;
  const booted = cluster.boot(3);
  await cluster.advance(5000);
  await cluster.complete(booted);
  await attempt(cluster.node(1).propose(1, Uint8Array.of(1), 1));
  await attempt(cluster.node(1).checkpoint(1));
  await cluster.advance(20_000);
  expect(throws).toBeGreaterThan(0);
  expect(shownBy(cluster)).not.toContain(SECRET);
  await cluster.close();
});

test('on a thread', async () => {
  const cluster = await TestCluster.start({
    voters: 1,
    threads: { module: new URL('leaky-machine.ts', import.meta.url) },
  });
  await cluster.complete(
    cluster
      .node(1)
      .propose(0, Uint8Array.of(1), new Leaky().smId)
      .catch(() => {}),
  );
  expect(shownBy(cluster)).toContain('cannot execute');
  expect(shownBy(cluster)).not.toContain(SECRET);
  await cluster.close();
});
