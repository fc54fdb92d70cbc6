/** Hooks that fail cost one call, and what machines and options return is checked. */

import { afterEach, describe, expect, test } from '@jest/globals';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';
import { Node, type GaiosError, type StateMachine } from '../../../node/src/index.ts';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { Counter, COUNTER, text } from '@gaios/test-harness/machines';

let lines: { message: string; error?: GaiosError }[] = [];
const logger = {
  log: (_level: string, message: string, facts?: object) => void lines.push({ ...facts, message }),
};
const logged = (message: string) => lines.filter((line) => line.message.startsWith(message));

const start = async (options: TestClusterOptions = {}): Promise<TestCluster> => {
  const cluster = await TestCluster.start({
    voters: 1,
    stateMachines: () => [new Counter()],
    ...options,
    node: { logger, ...options.node },
  });
  closesLater(() => cluster.close());
  // Until the group has written everything of its own.
  await cluster.advance(1000);
  return cluster;
};
const counterWith = (methods: object): StateMachine[] => [Object.assign(new Counter(), methods)];

afterEach(async () => {
  await closeAll();
  lines = [];
});

/** Rejections that nobody has subscribed to. The test runner hides the real ones from the process of a test. */
let unheard = 0;
const rejects = (): never => {
  unheard++;
  const rejected = Promise.reject(new Error('broken'));
  rejected.catch(() => {});
  const then: typeof rejected.then = (fulfilled, failed) => {
    if (failed !== undefined) unheard--;
    return rejected.then(fulfilled, failed);
  };
  // oxlint-disable-next-line unicorn/no-thenable
  return { then } as never;
};
const throws = (): never => {
  throw new Error('broken');
};
// oxlint-disable-next-line jest/no-standalone-expect -- it holds for every test of this file
afterEach(() => expect(unheard).toBe(0));

describe.each([
  ['throws', throws],
  ['rejects', rejects],
])('a hook that %s', (_how, broken) => {
  test('metrics: the node serves, and each metric is logged once', async () => {
    const metrics = { count: broken, gauge: broken, observe: broken };
    const cluster = await start({ voters: 1, node: { metrics } });
    for (const count of [1, 2]) {
      const { result } = await cluster.complete(cluster.node(1).propose(0, text('x'), COUNTER));
      expect(result).toBe(count);
    }
    const names = logged('a metric could not').map((line) => (line as { metric?: string }).metric);
    expect(names).toContain('gaios_propose_seconds');
    expect(new Set(names).size).toBe(names.length);
  });

  test('logger and metrics, with the real transport and storage', async () => {
    const metrics = { count: broken, gauge: broken, observe: broken };
    const node = await runAlone({ logger: { log: broken }, metrics, stateMachines: () => [new Counter()] });
    expect((await node.propose(0, text('x'), COUNTER)).result).toBe(1);
  });

  test('a listener: the others still get the event', async () => {
    const cluster = await start();
    let heard = 0;
    cluster.node(1).on('chosen', broken).once('chosen', broken).addListener('chosen', broken);
    cluster.node(1).on('chosen', () => heard++);
    await cluster.complete(cluster.node(1).propose(0, text('x'), COUNTER));
    expect([heard, logged('an event listener threw').length]).toEqual([1, 3]);
  });

  test('callbacks', async () => {
    await runAlone({ logger, onMasterChange: broken, onMembershipChange: broken });
    expect(logged('onMasterChange threw')).not.toEqual([]);
    expect(logged('onMembershipChange threw')).not.toEqual([]);
  });

  test('masterPriority: refused at the start, and the default for a later group', async () => {
    await expect(runAlone({ masterPriority: broken })).rejects.toMatchObject({ code: 'INVALID_OPTIONS' });
    const node = await runAlone({ logger, masterPriority: (groupIdx) => (groupIdx === 0 ? 1 : broken()) });
    await node.createGroup({ groupIdx: 1, members: [1], kind: 'later' });
    await node.readBarrier(1);
    expect(logged('the group gets the default priority')).toHaveLength(1);
  });
});

test('listeners keep their context, and can be listed and removed', async () => {
  const cluster = await start();
  const node = cluster.node(1);
  const contexts: unknown[] = [];
  function listener(this: unknown): void {
    contexts.push(this);
  }
  node.on('chosen', listener, 'kept').once('chosen', listener, 'once').on('chosen', listener, 'removed');
  node.off('chosen', listener, 'removed');
  expect(node.listeners('chosen')).toEqual([listener, listener]);
  for (const value of ['a', 'b']) await cluster.complete(node.propose(0, text(value), COUNTER));
  expect(contexts).toEqual(['kept', 'once', 'kept']);
  expect(node.removeListener('chosen', listener).listenerCount('chosen')).toBe(0);
});

describe('a wrong shape', () => {
  test.each([
    ['a promise', rejects, 'must return an array of machines'],
    ['a class', () => [Counter], 'create it with `new`'],
    ['a hole', () => [undefined], 'whose smId is a number'],
    ['an smId of text', () => counterWith({ smId: '1' }), 'not of type string'],
    [
      'a position that is NaN',
      () => counterWith({ getCheckpointInstanceId: () => Number.NaN }),
      'returned NaN',
    ],
    [
      'a position that is a promise',
      () => counterWith({ getCheckpointInstanceId: rejects }),
      'returned a promise',
    ],
  ])('of the machines is refused at the start: %s', async (_what, stateMachines, message) => {
    await expect(runAlone({ stateMachines: stateMachines as never })).rejects.toMatchObject({
      name: 'GaiosError',
      message: expect.stringContaining(message),
    });
  });

  test('of a machine that is added leaves the group as it was', async () => {
    const node = (await start({ stateMachines: () => [] })).node(1);
    const wrong = Object.assign(new Counter(), { getCheckpointInstanceId: () => ({}) });
    expect(() => node.addStateMachine(0, wrong)).toThrow('must return an integer');
    expect(() => node.addStateMachine(0, new Counter())).not.toThrow();
  });

  test.each([[undefined], [null], [-1], ['0'], [0n]])('is not seen in a position of %p', async (position) => {
    const cluster = await start({
      stateMachines: () => counterWith({ getCheckpointInstanceId: () => position }),
    });
    const { instanceId } = await cluster.complete(cluster.node(1).propose(0, text('x'), COUNTER));
    expect(await cluster.complete(cluster.node(1).read(0, COUNTER, 'count'))).toMatchObject({
      result: 1,
      instanceId,
    });
  });

  test('of the results of a batch stops the group', async () => {
    const cluster = await start({ stateMachines: () => counterWith({ executeBatch() {} }) });
    await expect(cluster.complete(cluster.node(1).propose(0, text('x'), COUNTER))).rejects.toMatchObject({
      code: 'GROUP_STOPPED',
      cause: { code: 'INVALID_ARGUMENT', message: expect.stringContaining('one result for each operation') },
    });
  });

  test.each([
    [7, ['stateHash() of state machine 1 must return a Uint8Array; it returned a number']],
    ['hex', []],
  ])('of a state hash is logged: %p', async (hash, messages) => {
    const stateMachines = (): StateMachine[] => counterWith({ stateHash: () => hash });
    const cluster = await start({ stateMachines, voters: 3, node: { tuning: { compareIntervalMs: 10 } } });
    await cluster.complete(cluster.node(1).propose(0, text('x'), COUNTER));
    await cluster.advance(500);
    expect([...new Set(logged('a machine could not be hashed').map(({ error }) => error?.message))]).toEqual(
      messages,
    );
  });

  test('of useMaster is logged, and one of a priority is refused', async () => {
    await start({ node: { useMaster: rejects } });
    expect(logged('the group gets a master')[0]?.error?.code).toBe('INVALID_OPTIONS');
    const options = { nodeId: 1, nodes: [], masterPriority: () => 1n as never };
    await expect(Node.run(options)).rejects.toThrow('masterPriority = a bigint: must be an integer');
  });

  test('of what a machine throws still stalls the group with a reason', async () => {
    const execute = (): never => {
      throw Object.create(null);
    };
    const cluster = await start({ stateMachines: () => counterWith({ execute }) });
    cluster
      .node(1)
      .propose(0, text('x'), COUNTER)
      .catch(() => {});
    await cluster.advance(3000);
    expect(cluster.node(1).status().groups[0]).toMatchObject({ state: 'stalled' });
  });
});
