/** Mistakes of users, over real sockets and folders. Each one must be reported as what it is. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { Node, SMCtx, StateMachine, type NodeOptions, type RequestId } from 'gaios';
import { ByteCounter } from '../../../test/support/counters.ts';
import { freePort } from '../../../test/support/ports.ts';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { until } from '@gaios/test-harness/sockets';

afterEach(closeAll);

const VALUE = Uint8Array.of(1);

const options = async (more: object): Promise<NodeOptions> => {
  const dataDir = mkdtempSync(join(tmpdir(), 'gaios-mistakes-'));
  closesLater(() => rmSync(dataDir, { recursive: true, force: true }));
  const nodes = [{ nodeId: 1, address: `127.0.0.1:${await freePort()}` }];
  return { nodeId: 1, nodes, dataDir, synchronous: 'off', ...more };
};

test.each([
  ['nothing', () => {}, 'nothing'],
  ['a promise', () => Promise.resolve([]), 'a promise'],
  ['one machine', () => ({}), 'an object'],
])('stateMachines that returns %s', async (_, stateMachines, what) => {
  await expect(Node.run(await options({ stateMachines }))).rejects.toMatchObject({
    code: 'INVALID_OPTIONS',
    message: expect.stringContaining(what),
    facts: { violations: [{ option: 'stateMachines' }] },
  });
});

test('the first start waits for all voters, and the errors of calls say so', async () => {
  const more = { nodeId: 2, address: `127.0.0.1:${await freePort()}` };
  const { nodes, ...rest } = await options({});
  const node = await Node.run({ ...rest, nodes: [...nodes, more] });
  closesLater(() => node.close());
  const told = {
    code: 'NO_QUORUM',
    message: expect.stringContaining('not bootstrapped yet'),
    facts: { isFounded: false, down: [2] },
  };
  await expect(node.propose(0, VALUE, 0, { timeoutMs: 50 })).rejects.toMatchObject({
    ...told,
    outcome: 'not-executed',
  });
  await expect(node.readBarrier(0, { timeoutMs: 50 })).rejects.toMatchObject(told);
});

test('if one of three voters is missing, only that one is named, and not the one that waits for it, too', async () => {
  const own = await Promise.all([1, 2, 3].map(() => options({})));
  const nodes = own.flatMap((each, i) => each.nodes.map(({ address }) => ({ nodeId: i + 1, address })));
  const [node] = await Promise.all(
    own.slice(0, 2).map((each, i) => Node.run({ ...each, nodeId: i + 1, nodes })),
  ).then((running) => {
    for (const each of running) closesLater(() => each.close());
    return running;
  });
  await expect(node?.readBarrier(0, { timeoutMs: 1_000 })).rejects.toMatchObject({
    code: 'NO_QUORUM',
    message: expect.stringMatching(/\(not up: 3\)$/),
    facts: { isFounded: false, down: [3], silent: [] },
  });
});

test('a node that is added by a longer list is told that the others refuse it', async () => {
  const [first, second] = [await options({}), await options({})];
  const nodes = [first, second].map((each, i) => ({ ...each.nodes[0], nodeId: i + 1 }));
  const old = await Node.run(first);
  closesLater(() => old.close());
  await old.readBarrier(0);
  const added = await Node.run({ ...second, nodeId: 2, nodes });
  closesLater(() => added.close());
  await until('the refusal', () => added.status().notices.some((each) => each.includes('refuses this node')));
  await expect(added.readBarrier(0, { timeoutMs: 50 })).rejects.toMatchObject({
    code: 'NO_QUORUM',
    message: expect.stringMatching(/\(node 1 refuses this node: node 2 /),
  });
});

test('a node that does not run a group is named in the errors of those that wait for it', async () => {
  const own = await Promise.all([1, 2].map(() => options({})));
  const nodes = own.flatMap((each, i) => each.nodes.map(({ address }) => ({ nodeId: i + 1, address })));
  const machinesOf = (nodeId: number) => (groupIdx: number) => {
    if (nodeId === 2 && groupIdx === 1) throw new Error('unknown group');
    return [];
  };
  const [node] = await Promise.all(
    own.map((each, i) => Node.run({ ...each, nodeId: i + 1, nodes, stateMachines: machinesOf(i + 1) })),
  ).then((running) => {
    for (const each of running) closesLater(() => each.close());
    return running;
  });
  await node?.readBarrier(0);
  const created = node?.createGroup({ groupIdx: 1, members: [1, 2], kind: '' }, { timeoutMs: 2_000 });
  await expect(created).rejects.toMatchObject({ code: 'TIMEOUT' });
  await expect(node?.propose(1, VALUE, 0, { timeoutMs: 500 })).rejects.toMatchObject({
    code: 'NO_QUORUM',
    message: expect.stringMatching(/nothing was heard about this group from node 2/),
    facts: { groupIdx: 1, isFounded: false, down: [], silent: [2] },
  });
  expect(node?.status().groups[1]?.reason).toMatch(/nothing was heard about this group from node 2$/);
});

test('a later start with fewer groups runs all existing ones, and creates none in their place', async () => {
  const more = await options({});
  const first = await Node.run({ ...more, groupCount: 3 });
  closesLater(() => first.close());
  const { instanceId } = await first.propose(2, VALUE, 0);
  await first.close();
  const again = await Node.run(more);
  closesLater(() => again.close());
  await expect(again.createGroup({ groupIdx: 2, members: [1], kind: '' })).rejects.toMatchObject({
    code: 'GROUP_EXISTS',
  });
  expect(again.status().groups).toHaveLength(3);
  expect((await again.propose(2, VALUE, 0)).instanceId).toBeGreaterThan(instanceId);
});

test('a timeout or request id of the wrong type is refused', async () => {
  const node = await runAlone();
  const invalid = { code: 'INVALID_ARGUMENT', outcome: 'not-executed' };
  const propose = (more: object): Promise<unknown> => node.propose(0, VALUE, 0, more);
  await expect(propose({ timeoutMs: '50' })).rejects.toMatchObject(invalid);
  await expect(propose({ requestId: { clientId: 5, number: 1 } })).rejects.toMatchObject(invalid);
  // Otherwise the caller would be told that the request was not executed.
  const misspelt: object = { client: 'me', number: 1 };
  for (const requestId of [misspelt, undefined])
    await expect(node.outcome(0, requestId as RequestId)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
});

test('an unknown option is refused: a request whose id is misspelt could be executed twice', async () => {
  const node = await runAlone();
  const invalid = { code: 'INVALID_ARGUMENT' };
  const anything = (value: unknown): object => value as object;
  for (const more of [{ requestID: { clientId: 'me', number: 1 } }, { signal: {} }, null]) {
    const refused = { ...invalid, outcome: 'not-executed' };
    await expect(node.propose(0, VALUE, 0, anything(more))).rejects.toMatchObject(refused);
    await expect(node.batchPropose(0, [VALUE], 0, anything(more))).rejects.toMatchObject(refused);
    await expect(node.readBarrier(0, anything(more))).rejects.toMatchObject(invalid);
  }
  await expect(node.readBarrier(0, anything({ consistancy: 'local' }))).rejects.toMatchObject(invalid);
});

test('waitFor refuses an invalid target instead of resolving', async () => {
  const node = await runAlone();
  const targets: object[] = [
    { executed: 5 },
    {},
    { executedUpTo: undefined },
    { executedUpTo: Number.NaN },
    { executedUpTo: '5' },
    { leader: false },
    { master: 0 },
  ];
  for (const target of targets)
    await expect(node.waitFor({ groupIdx: 0, ...target })).rejects.toMatchObject({
      code: 'INVALID_ARGUMENT',
    });
  await node.waitFor({ groupIdx: 0, executedUpTo: 0, leader: 1, master: true });
});

test('invalid machines and values are refused, and the group continues', async () => {
  const node = await runAlone({ stateMachines: () => [new ByteCounter()] });
  const invalid = { code: 'INVALID_ARGUMENT', outcome: 'not-executed' };
  for (const target of [null, {}, { smId: '1' }, '1'] as unknown[]) {
    await expect(node.propose(0, VALUE, target as number)).rejects.toMatchObject(invalid);
    await expect(node.batchPropose(0, [VALUE], [target as number])).rejects.toMatchObject(invalid);
  }
  for (const values of [null, VALUE] as unknown[])
    await expect(node.batchPropose(0, values as Uint8Array[], 1)).rejects.toMatchObject(invalid);
  const gone = Uint8Array.of(1);
  structuredClone(gone, { transfer: [gone.buffer] });
  await expect(node.propose(0, gone, 1)).rejects.toMatchObject(invalid);
  // A frozen context cannot take its result.
  const frozen = Object.freeze(new SMCtx(1));
  await expect(node.propose(0, VALUE, frozen)).resolves.toMatchObject({ result: 1 });
  await expect(node.propose(0, VALUE, 1)).resolves.toMatchObject({ result: 2 });
});

test('a missing group or machine is named', async () => {
  const node = await runAlone();
  const calls = [
    node.propose(0, VALUE, 7),
    node.read(0, 7, 'x'),
    node.propose(5, VALUE, 1),
    node.read(5, 1, 'x'),
  ];
  const ends = await Promise.allSettled(calls);
  expect(ends.map((end) => (end.status === 'rejected' ? end.reason.message : end))).toEqual([
    'group 0 has no state machine 7',
    'group 0 has no state machine 7',
    'there is no group 5 here',
    'there is no group 5 here',
  ]);
});

test('callers are told why a machine cannot execute', async () => {
  class Broken extends StateMachine {
    readonly smId = 1;
    override execute(): never {
      throw new Error('on purpose');
    }
  }
  const node = await runAlone({ stateMachines: () => [new Broken()] });
  const first = node.propose(0, VALUE, 1, { timeoutMs: 1_000 });
  await expect(first).rejects.toMatchObject({
    code: 'TIMEOUT',
    outcome: 'unknown',
    message: expect.stringContaining('on purpose'),
    cause: { code: 'GROUP_STALLED' },
  });
  await expect(node.propose(0, VALUE, 1)).rejects.toMatchObject({
    code: 'GROUP_STALLED',
    message: expect.stringContaining('on purpose'),
  });
});
