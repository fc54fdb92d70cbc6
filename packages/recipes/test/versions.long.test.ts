/** The callers with version 1 of the machines, and the way to version 2. test/compatibility runs the real 0.2.0. */

import {
  LockMachine,
  Locks,
  MapMachine,
  Queue,
  QueueMachine,
  ReplicatedMap,
  StrictQueueMachine,
} from '@gaios/recipes';
import { expect, test } from '@jest/globals';
import { advised } from '../../../test/advice/list.ts';
import { recipes, start, upTo } from './stage.ts';

const CLASSES = [LockMachine, QueueMachine, MapMachine];

/** The nodes have only version 1, until `deploy` gives them both. */
const startOld = async (options = {}) => {
  let machines = () => CLASSES.map((Recipe) => new (class extends Recipe {})());
  const stage = await start({ voters: 3, stateMachines: () => machines(), ...options });
  const { cluster, run } = stage;
  const client = await cluster.connect();
  const deploy = async (next = recipes) => {
    machines = next;
    for (const nodeId of cluster.nodeIds) {
      await run(cluster.stop(nodeId));
      await run(cluster.boot(nodeId));
      await cluster.waitForConvergence();
    }
  };
  const upgrade = (classes = CLASSES) =>
    run(Promise.all(classes.map((each) => cluster.node(1).machineAdmin(each).upgrade())));
  return {
    ...stage,
    client,
    deploy,
    upgrade,
    locks: new Locks(client),
    queue: new Queue(client, 'q'),
    map: new ReplicatedMap(client),
  };
};

test('what is held, awaited and stored outlasts the upgrade, which waits for the operator', async () => {
  const { cluster, run, sleep, deploy, upgrade, locks, queue, map, client, commands } = await startOld();
  const first = await run(locks.acquire('a', { value: { port: 1 }, ttlMs: 30_000 }));
  const second = locks.acquire('a', { ttlMs: 30_000 });
  const events = map.watch('k');
  for (const key of ['kept', 'other']) await run(map.set(key, new Map([[key, 1n]])));
  await run(map.set('brief', 1, { ttlMs: 40_000 }));
  for (const body of ['dead', 'taken', 'late', 'ready'])
    await run(queue.add(body, { attemptsMax: body === 'dead' ? 1 : 2 }));
  await run(queue.add('delayed', { delayMs: 45_000 }));
  await run((await run(queue.take())).fail());
  const [taken] = await run(
    Promise.all([queue.take({ visibilityMs: 90_000 }), queue.take({ visibilityMs: 40_000 })]),
  );
  const [other, worked] = [new Queue(client, 'other'), []];
  void other.work(({ body }) => sleep(2_500).then(() => worked.push(body)), { visibilityMs: 1_000 });
  await run(other.add('before'));
  await cluster.advance(3_000);

  await deploy();
  await cluster.advance(5_000);
  const status = () => cluster.node(1).status().groups[0].machines;
  expect(status()).toMatchObject(
    CLASSES.map(({ name }) => ({ name, version: 1, upgrade: { to: 2, isHeld: true } })),
  );
  const refusal = await run(map.deletePrefix('').catch(String));
  expect(advised('recipe of version 1', refusal)).toEqual(['machine', 'upgrade', 'MapMachine']);
  await upgrade();
  await cluster.advance(45_000);

  expect([first.isHeld(), await run(locks.holder('a'))]).toEqual([
    true,
    { token: first.token, value: { port: 1 } },
  ]);
  const third = locks.acquire('a');
  await run(first.release());
  await run((await run(second)).release());
  expect((await run(third)).isHeld()).toBe(true);

  expect([await run(taken.finish()), await run(queue.deadLetters())]).toEqual([
    true,
    [{ id: 1, body: 'dead', attempt: 1, attemptsMax: 1 }],
  ]);
  expect((await run(queue.jobs('ready'))).map(({ body }) => body)).toEqual(['ready', 'late', 'delayed']);
  await run(other.add('after'));
  await cluster.advance(3_000);
  expect([worked, commands.includes('openLease')]).toEqual([['before', 'after'], true]);

  expect((await run(map.range(''))).entries.map(({ value }) => value)).toEqual([
    new Map([['kept', 1n]]),
    new Map([['other', 1n]]),
  ]);
  await run(map.deletePrefix(''));
  expect([await run(events.next()), await run(events.next())].map(({ value }) => value.event.type)).toEqual([
    'set',
    'deleted',
  ]);
  expect(await run(map.usage())).toMatchObject({ keys: 0, bytes: 0 });
  expect(status().map(({ deadLetters }) => deadLetters)).toEqual([0, 0, 0]);
});

test('new features say what to do while version 1 is in force', async () => {
  const { run, failureOf, deploy, locks, queue, map } = await startOld({ voters: 1 });
  await run(Promise.all([locks.acquire('a', { ttlMs: 60_000 }), queue.add(1), map.set('k', 1)]));
  const expectRefusals = async () => {
    const calls = [
      [locks.tryAcquire('b'), locks.list(), locks.setLimits({})],
      [
        queue.add(1, { priority: 1 }),
        queue.addAll([]),
        queue.cancel(1),
        queue.purge(),
        queue.repeat('r', '@daily', 1),
      ],
      [map.set('k', 2, { ephemeral: true }), map.transaction({ changes: [] }), map.deletePrefix('')],
    ];
    const errors = await run(
      Promise.all(calls.map((each) => Promise.all(each.map((call) => call.catch((error) => error))))),
    );
    for (const [at, { name }] of CLASSES.entries())
      for (const error of errors[at])
        expect(error).toMatchObject({
          code: 'NOT_DEPLOYED',
          outcome: 'not-executed',
          message: expect.stringContaining(`"gaios machine upgrade ${name}"`),
        });
    expect((await failureOf(locks.acquire('b', { ttlMs: 2_000 }))).message).toMatch('from 2220 to');
  };
  await expectRefusals();
  await deploy();
  await expectRefusals();
});

test('a client that closes leaves nothing behind in version 1', async () => {
  const { cluster, run, sleep, client, locks, queue } = await startOld({ voters: 1 });
  await run(locks.acquire('a'));
  for (const body of upTo(3)) await run(queue.add(body));
  await run(queue.take());
  void queue.work(() => sleep(60_000));
  await cluster.advance(100);
  for (const wait of [locks.acquire('a'), locks.acquire('b'), queue.take()]) wait.catch(() => {});
  await cluster.advance(0.05);
  await run(client.close());
  const node = cluster.node(1);
  expect(await run(Promise.all(['a', 'b'].map((name) => new Locks(node).holder(name))))).toEqual([
    undefined,
    undefined,
  ]);
  expect(await run(new Queue(node, 'q').counts())).toMatchObject({ ready: 3, taken: 0 });
});

test('a subclass that was written for 0.2.0 keeps its state and rules, until it gets a version', async () => {
  class Jobs extends QueueMachine {
    webHook = this.effect();
    names = this.view(() => [...this.state.queues.values()].map(({ name }) => name));
    protected finished(_queue, { body }) {
      this.webHook.add(body);
    }
  }
  class StrictJobs extends StrictQueueMachine {
    static previous = Jobs;
    static migrate = StrictQueueMachine.migrate;
    webHook = this.effect();
    protected finished(_queue, { body }) {
      this.webHook.add(body);
    }
  }
  const { cluster, run, deploy, queue, client } = await startOld({ voters: 1, node: {} });
  await deploy(() => [new Jobs()]);
  for (const body of ['old', 'new']) await run(queue.add(body));
  await run((await run(queue.take())).finish());
  expect(await run(client.machine(Jobs).names())).toEqual(['q']);

  await deploy(() => [new StrictJobs()]);
  const hooks = [];
  cluster.node(1).perform(StrictJobs, 'webHook', (body) => void hooks.push(body));
  await cluster.advance(6_000);
  await run(queue.add('urgent', { priority: 1 }));
  void queue.work(() => {});
  await cluster.advance(1_000);
  expect(hooks).toEqual(['old', 'urgent', 'new']);
});

test('an `authorize` that lists the names of 0.2.0 keeps working', async () => {
  const names = new Set(['acquire', 'renew', 'release', 'add', 'take', 'finish', 'set']);
  const authorize = ({ kind, name }) =>
    kind === 'watch' ? name !== 'changes' : kind === 'view' || names.has(name);
  const { cluster, run } = await start({ clients: { authorize } });
  const client = await cluster.connect();
  const [queue, map] = [new Queue(client, 'q'), new ReplicatedMap(client)];
  expect((await run(new Locks(client).acquire('a'))).isHeld()).toBe(true);
  const taking = queue.take();
  await cluster.advance(100);
  await run(queue.add('a'));
  expect(await run((await run(taking)).finish())).toBe(true);
  const events = map.watch('k');
  await run(Promise.all([map.set('other', 1), map.set('k', 2)]));
  expect((await run(events.next())).value.event.value).toBe(2);
});

test.each(CLASSES)('a new %p is an instance of its class, and not of a subclass', (Recipe) => {
  class Own extends Recipe {}
  const [plain, own] = [new Recipe(), new Own()];
  expect([plain, own, {}].map((each) => each instanceof Recipe)).toEqual([true, true, false]);
  expect([plain, own].map((each) => each instanceof Own)).toEqual([false, true]);
});
