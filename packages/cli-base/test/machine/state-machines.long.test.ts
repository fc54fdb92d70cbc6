/** What the `gaios` command and the console say about classes that extend `StateMachine`, against real nodes. */

import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { StateMachine, StrictMachine } from 'gaios';
import { until } from '@gaios/test-harness/sockets';
import { LiveNodes } from '@gaios/test-harness/live-nodes';

const TEST_MS = 120_000;

class Queue extends StateMachine {
  smId = 1;
  count = 0;
  execute() {
    return ++this.count;
  }
  stateHash() {
    return Uint8Array.of(this.count);
  }
}

class Index extends StateMachine {
  static version = 2;
  smId = 2;
  execute() {}
}

class Ledger extends Index {}

const anonymous = () =>
  new (class extends StateMachine {
    smId = 3;
    execute() {}
  })();

let live: LiveNodes;
const queues = new Map<number, Queue>();
const out = async (...args) => (await live.run(args)).out;
const ask = async (nodeId, path) => (await fetch(`http://${live.adminOf(nodeId)}${path}`)).json();

beforeAll(async () => {
  const stateMachines = (id) => (groupIdx) => {
    const queue = new Queue();
    if (groupIdx === 0) queues.set(id, queue);
    return [queue, groupIdx < 6 ? new Index() : new Ledger(), ...(groupIdx === 7 ? [anonymous()] : [])];
  };
  live = await LiveNodes.start({ groupCount: 8, options: (id) => ({ stateMachines: stateMachines(id) }) });
  const inForce = () =>
    live
      .node(1)
      .status()
      .groups.map(({ versions }) => versions[0].inForce);
  await until('version 2 is in force', () => Math.min(...inForce()) === 2);
}, TEST_MS);

afterAll(() => live.close(), TEST_MS);

test('machine list names each class with its id, groups and version', async () => {
  expect(await out('machine', 'list')).toBe(
    [
      'machine      id  groups  version',
      'Queue         1  0-7     1',
      'Index         2  0-5     2',
      'Ledger        2  6-7     2',
      '(anonymous)   3  7       1\n',
    ].join('\n'),
  );
  expect(JSON.parse(await out('machine', 'list', 'Ledger', '--json'))).toEqual({
    machines: [],
    stateMachines: [{ smId: 2, name: 'Ledger', version: 2, groups: [6, 7] }],
    unknownGroups: [],
  });
  expect(await out('machine', 'list', 2)).toMatch(/version\nIndex .*\nLedger .*\n$/);
});

test.each([
  [['machine', 'list', 'Queu'], 'they have Queue (1), Index (2), Ledger (2), (anonymous) (3)'],
  [['machine', 'failures', 'Queue'], 'machine Queue is a StateMachine, and this command is only for'],
  [['machine', 'show', 'Queue'], 'This command cannot read a StateMachine'],
])('%j says why it finds no machine', async (args, text) => {
  expect(await live.run(args)).toMatchObject({ code: 1, err: expect.stringContaining(text) });
});

test(
  'top names the class, and keeps the id in its JSON',
  async () => {
    const calls = setInterval(() => void live.node(1).machine(1).propose(Uint8Array.of(1)), 200);
    const [text, json] = await Promise.all([
      out('top', '--seconds', 1),
      out('top', '--seconds', 1, '--json'),
    ]);
    clearInterval(calls);
    expect(text).toMatch(/Queue \(not timed\) +propose/);
    expect(JSON.parse(json).members).toMatchObject([
      { machine: '1 (on bytes, not timed)', className: 'Queue' },
    ]);
  },
  TEST_MS,
);

test(
  'a cluster that has grown to five nodes, and lost a sixth, fits on a screen',
  async () => {
    for (const id of [4, 5, 6]) {
      await live.join(id);
      const { code, err } = await live.run(['member', 'add', id, live.addressOf(id)]);
      expect([code, err]).toEqual([0, expect.not.stringContaining('done:')]);
    }
    await live.run(['member', 'remove', 6]);
    await live.stop(6);
    await until('node 6 is missed', () =>
      live
        .node(1)
        .status()
        .peers.every(({ nodeId, state }) => (state === 'up') === nodeId < 6),
    );
    const text = await out('status');
    expect(text).toMatch(/^The cluster is healthy\.\n/);
    expect(text).toContain('State machine 1 (Queue) has version 1 in groups 0-7.\nState machine 2 (Index)');
    expect(text).not.toMatch(/is bound|down|way back/);
    expect(text.trimEnd().split('\n').length).toBeLessThanOrEqual(25);
    expect(await out('status', '--all')).toContain('this disk is bound');
    expect(JSON.parse(await out('status', '--json')).stateMachines).toHaveLength(4);
  },
  TEST_MS,
);

test(
  'for the console, a node with a vote is no learner, and a bound disk is no warning',
  async () => {
    expect(await live.run(['member', 'demote', 5, '--group', 0])).toMatchObject({ code: 0 });
    await live.node(5).readBarrier(0);
    expect((await ask(5, '/console/group?group=1')).membershipSteps).toEqual([]);
    const isLearner = async () =>
      (await ask(5, '/console/overview')).nodes.find(({ nodeId }) => nodeId === 5).isLearner;
    expect(await isLearner()).toBe(false);
    await live.run(['member', 'demote', 5]);
    while (!(await isLearner())) await new Promise((resolve) => setTimeout(resolve, 200));
  },
  TEST_MS,
);

test(
  'a fork names the class',
  async () => {
    queues.get(2).count += 100;
    await live.node(1).propose(0, Uint8Array.of(1), 1);
    await until('the fork is known', () => live.node(1).status().groups[0].forks !== undefined);
    expect(await out('status')).toMatch(/^The cluster is not healthy:\n.*the state of Queue \(machine 1\)/s);
  },
  TEST_MS,
);

test(
  'machine list has one table for both kinds of machine',
  async () => {
    class Shop extends StrictMachine {
      static smId = 9;
      state = {};
    }
    const options = () => ({ stateMachines: () => [new Shop(), new Queue()] });
    const mixed = await LiveNodes.start({ ids: [1], options });
    const listed = await mixed.run(['machine', 'list']);
    await mixed.close();
    expect(listed.out).toMatch(/dead letters\nShop +9 +0-1 .* 0\nQueue +1 +0-1 +1 +- +- +- +-\n$/);
  },
  TEST_MS,
);
