/** The way from version 1 of the machines to version 2. test/compatibility opens the real data of 0.2.0 and 0.11.0. */

import { LockMachine, Locks, MapMachine, Queue, QueueMachine, ReplicatedMap } from '@gaios/recipes';
import { QueueMachineV1 } from '@gaios/recipes/internal';
import { proposeOld } from '@gaios/test-harness/old-data';
import { expect, test } from '@jest/globals';
import { start } from './stage.ts';

const machinesOf = ({ cluster }) => cluster.node(1).status().groups[0].machines;
const writeOld = ({ cluster, run }, { smId }, ...calls) => run(proposeOld(cluster.node(1), calls, { smId }));

test('what is held, awaited and stored outlasts the upgrade, which no hold delays', async () => {
  const stage = await start({ voters: 3, node: { holdUpgrades: true } });
  const { cluster, run } = stage;
  const add = (body, more = {}) => ['add', { queue: 'q', body, attemptsMax: 2, ...more }];
  const take = (visibilityMs) => ['take', { queue: 'q', visibilityMs }];
  await writeOld(
    stage,
    LockMachine,
    ['acquire', { name: 'a', ttlMs: 30_000, value: { port: 1 } }],
    ['acquire', { name: 'a', ttlMs: 90_000, value: 'waiter' }],
  );
  await writeOld(
    stage,
    MapMachine,
    ['set', { key: 'kept', value: new Map([['kept', 1n]]) }],
    ['set', { key: 'brief', value: 1, ttlMs: 40_000 }],
  );
  await writeOld(
    stage,
    QueueMachine,
    add('dead', { attemptsMax: 1 }),
    ...['taken', 'late', 'ready'].map((body) => add(body)),
    add('delayed', { delayMs: 45_000 }),
    ...[1_000, 90_000, 40_000].map(take),
  );
  await cluster.advance(3_000);
  expect(machinesOf(stage).map(({ version }) => version)).toEqual([2, 2, 2]);

  const client = await cluster.connect();
  const [locks, queue, map] = [new Locks(client), new Queue(client, 'q'), new ReplicatedMap(client)];
  expect(await run(locks.holder('a'))).toMatchObject({ value: { port: 1 } });
  await cluster.advance(45_000);
  expect(await run(locks.holder('a'))).toMatchObject({ value: 'waiter' });
  expect(await run(queue.deadLetters())).toMatchObject([{ id: 1, body: 'dead', attempt: 1, attemptsMax: 1 }]);
  expect((await run(queue.jobs('taken'))).map(({ body }) => body)).toEqual(['taken']);
  expect((await run(queue.jobs('ready'))).map(({ body }) => body)).toEqual(['ready', 'late', 'delayed']);
  expect((await run(map.range(''))).entries.map(({ value }) => value)).toEqual([new Map([['kept', 1n]])]);
  await run(map.deletePrefix(''));
  expect(await run(map.usage())).toMatchObject({ keys: 0, bytes: 0 });
  expect(machinesOf(stage).map(({ deadLetters }) => deadLetters)).toEqual([0, 0, 0]);
});

test('a recipe that nobody calls is not begun', async () => {
  const stage = await start();
  await stage.cluster.advance(60_000);
  expect(machinesOf(stage).map(({ version }) => version)).toEqual([0, 0, 0]);
});

const jobsOn = (Base) =>
  class Jobs extends Base {
    webHook = this.effect();
    protected finished(_queue, { body }) {
      this.webHook.add(body);
    }
  };

const after = (previous) => Object.assign(jobsOn(QueueMachine), { previous, migrate: QueueMachine.migrate });

/** A receipt of version 1 is the time of its `take`, in microseconds. */
const oldJobs = ({ cluster }) => [
  ...['old', 'new'].map((body) => ['add', { queue: 'q', body }]),
  ['take', { queue: 'q', visibilityMs: 60_000 }],
  ['finish', { queue: 'q', receipt: Math.floor(cluster.clock.wallMs()) * 1_000 }],
];

test('a subclass of version 1 keeps its jobs and effects as the previous class of a new one', async () => {
  const Jobs = after(jobsOn(QueueMachineV1));
  const stage = await start({ stateMachines: () => [new Jobs()] });
  const { cluster, run } = stage;
  await writeOld(stage, Jobs, ...oldJobs(stage));
  const [queue, hooks] = [new Queue(cluster.node(1), 'q'), []];
  cluster.node(1).perform(Jobs, 'webHook', (body) => void hooks.push(body));
  await run(queue.add('urgent', { priority: 1 }));
  void queue.work(() => {});
  await cluster.advance(1_000);
  expect(hooks).toEqual(['old', 'urgent', 'new']);
});

test('a subclass that still extends QueueMachine is told of gaios/migrate', async () => {
  const Unchanged = jobsOn(QueueMachine);
  const stage = await start({ stateMachines: () => [new Unchanged()] });
  await expect(writeOld(stage, Unchanged, ...oldJobs(stage))).rejects.toThrow('from gaios/migrate');
  expect(stage.cluster.node(1).status().groups[0].reason).toContain('from gaios/migrate');

  const Next = after(Unchanged);
  await expect(start({ stateMachines: () => [new Next()] })).rejects.toThrow(
    'QueueMachineV1 or MapMachineV1 from gaios/migrate',
  );
});
