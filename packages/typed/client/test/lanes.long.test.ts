/** Further callers within one node or client: the option `lane`, and the calls of a schema. */

import { afterEach, expect, test } from '@jest/globals';
import { StrictMachine } from '@gaios/machine';
import { StateMachine } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';
import { LockMachine, Locks } from '../../recipes/src/index.ts';

let cluster;
let seen;
let check;
afterEach(() => cluster.close());

const sleep = (ms) => new Promise((resolve) => cluster.clock.setTimer(ms, resolve));

class Slow extends StateMachine {
  smId = 1;
  execute() {
    return sleep(10);
  }
}
const checked = { '~standard': { version: 1, vendor: 'test', validate: (value) => check(value) } };
const listOf = (smId) =>
  class List extends StrictMachine {
    static smId = smId;
    state = { items: [] };
    add = this.command(checked, (item) => {
      seen.add(item);
      return this.state.items.push(item);
    });
  };
const [Rows, Jobs] = [listOf(2), listOf(3)];

const start = async (options = {}) => {
  seen = new Set();
  check = (value) => ({ value });
  const stateMachines = () => [new Slow(), new Rows(), new Jobs(), new LockMachine()];
  cluster = await TestCluster.start({ clients: { expose: [1] }, stateMachines, ...options });
  return cluster.leaderOf(0);
};

test.each([
  ['a node', () => cluster.node(1)],
  ['a node that forwards', () => cluster.node(2)],
  ['a client', () => cluster.connect()],
])('a lock of %s does not wait for bulk work in another lane', async (_, callerOf) => {
  await start();
  await cluster.complete(cluster.node(1).createGroup({ groupIdx: 1, kind: '', members: [1] }));
  const caller = await callerOf();
  const locks = new Locks(caller, { groupIdx: 1 });
  await cluster.complete(locks.acquire('first'));
  const waitBeside = async (lane) => {
    const slow = caller.stateMachine(1, { groupIdx: 1, lane });
    const bulk = Promise.all(Array.from({ length: 250 }, () => slow.propose(Uint8Array.of(1))));
    await cluster.advance(1_200);
    const fromMs = cluster.clock.monotonicMs();
    await cluster.complete(locks.acquire(`beside ${lane}`));
    const waitMs = cluster.clock.monotonicMs() - fromMs;
    await cluster.complete(bulk);
    return waitMs;
  };
  expect(await waitBeside(undefined)).toBeGreaterThan(500);
  expect(await waitBeside('импорт')).toBeLessThan(200);
});

test('a lane keeps its own order across machines', async () => {
  const node = await start();
  check = async (value) => {
    await sleep(value === 'slow' ? 100 : 0);
    return { value };
  };
  const lane = 'import';
  const calls = [node.machine(Rows, { lane }).add('slow'), node.machine(Jobs, { lane }).add('after it')];
  await cluster.complete(Promise.all([...calls, node.machine(Jobs).add('other')]));
  expect([...seen]).toEqual(['other', 'slow', 'after it']);
});

test('lanes need a name, and are limited', async () => {
  const node = await start({ voters: 1 });
  for (const lane of ['', 7, null, 'a/schema', 'x'.repeat(65)])
    expect(() => node.machine(Rows, { lane })).toThrow('lane must be a string');
  for (let count = 0; count < 32; count++) node.machine(Rows, { lane: `lane ${count % 16}` });
  expect(() => node.machine(Rows, { lane: 'one more' })).toThrow('can have 16 lanes');
});

test("schemas can call commands through their node, and the program's later commands keep their place", async () => {
  const node = await start();
  const [rows, jobs] = [node.machine(Rows), node.machine(Jobs)];
  const needs = { order: 'id', id: 'range' };
  check = async (value) => {
    await sleep(10);
    if (value in needs) await jobs.add(needs[value]);
    return { value };
  };
  await cluster.complete(Promise.all([rows.add('order'), sleep(15).then(() => jobs.add('later'))]), 500);
  expect([...seen]).toEqual(['range', 'id', 'order', 'later']);
});

test('so can a schema that has been synchronous so far, and it runs only once', async () => {
  const node = await start();
  const rows = node.machine(Rows);
  await cluster.complete(rows.add('plain'));
  const withId = async (value) => {
    await sleep(10);
    return (await node.machine(Jobs).add('id')) && { value };
  };
  check = (value) => (value === 'order' ? withId(value) : { value });
  expect(await cluster.complete(rows.add('order'), 500)).toBe(2);
  expect(await cluster.complete(node.machine(Jobs).add('next id'))).toBe(2);
});
