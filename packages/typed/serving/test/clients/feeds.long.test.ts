import { inspect } from 'node:util';
import { describe, expect, test } from '@jest/globals';
import { reject, unchecked } from '../../../../node/src/index.ts';
import { z } from 'zod';
import { range } from '@gaios/test-harness/kinds';
import { deploy, MemoryNumbers, strictKinds } from '@gaios/test-harness/strict';
import { accountsOn, authenticate, startUsers, tokenOf } from './users.ts';

const boardOn = (Numbers) =>
  class Board extends accountsOn(Numbers) {
    static unfilteredWatch = false;
    post = this.command(unchecked(), (events) => events.forEach((event) => this.emit(event)));
    undone = this.command(unchecked(), (event) => (this.emit(event), reject('UNDONE')));
    cursor = this.view(({ cursor }) => cursor);
  };

const calls = { by: 0 };

const withFeeds = (Board) =>
  class WithFeeds extends Board {
    mine = this.feed({ by: ({ to }) => (calls.by++, to), key: ({ caller }) => caller.subject });
    below = this.feed(z.string(), { by: ({ to }) => to, prefix: (prefix) => prefix });
    filtered = this.feed(({ to }, { caller }) => to === caller.subject);
    affordable = this.feed(z.coerce.number(), {
      by: ({ to }) => to,
      key: (_, { caller }) => caller.subject,
      filter: ({ n }, factor, { caller }) => n <= factor * this.numberOf(caller.subject),
    });
    fragile = this.feed(({ to, secret }) => (secret === undefined ? to === 'ann' : JSON.parse(secret)));
  };

const Memory = withFeeds(boardOn(MemoryNumbers));
const others = (count) => range(count).map((n) => ({ to: 'somebody', n }));

const startBoard = async (...parameters) => {
  const run = await startUsers(...parameters);
  const take = async (watcher, count) => {
    const taken = [];
    while (taken.length < count) taken.push((await run.done(watcher.next())).value);
    return taken;
  };
  const numbers = async (watcher, count) => (await take(watcher, count)).map(({ event }) => event.n);
  return { ...run, take, numbers, post: (...events) => run.done(run.leader.machine(1).post(events.flat())) };
};

describe.each(strictKinds)('a feed of a %s', (_kind, Numbers) => {
  const Board = withFeeds(boardOn(Numbers));

  test('passes only a watcher’s own events, once each, now and from any cursor', async () => {
    const { as, done, post, take, numbers, leader } = await startBoard(Board);
    const [ann, bob] = [await as('ann'), leader.machine(1, { caller: { subject: 'bob' } })];
    await done(ann.add(1));
    const watchAll = (after?) => [
      ann.watch('mine', { after }),
      ann.watch('filtered', { after }),
      ann.watch('below', { argument: 'an', after }),
      ann.watch('below', { argument: '', after }),
      ann.watch('affordable', { argument: '2', after }),
      bob.watch('mine', { after }),
    ];
    const live = watchAll();
    const [after] = await done(Promise.all([ann.cursor(), bob.cursor()]));
    await done(ann.undone({ to: 'ann', n: -1 }));
    const addressees = ['ann', 'bob', ['ann', 'anna', 'ann', 'bob'], 'a', undefined, 'anna', 'ann'];
    await post(
      addressees.map((to, n) => ({ to, n })),
      { to: 'ann', n: 0 },
      { to: 'bob', n: 0 },
    );
    const expected = [
      [0, 2, 6, 0],
      [0, 6, 0],
      [0, 2, 5, 6, 0],
      [0, 1, 2, 3, 5, 6, 0, 0],
      [0, 2, 0],
      [1, 2, 0],
    ];
    for (const watchers of [live, watchAll(after)])
      for (const [index, watcher] of watchers.entries())
        expect(await numbers(watcher, expected[index].length)).toEqual(expected[index]);
    const [, second] = await take(ann.watch('mine', { after }), 2);
    expect(await numbers(ann.watch('below', { argument: '', after: second.cursor }), 1)).toEqual([3]);
  });

  test.each(['mine', 'filtered'])(
    '(%s) is not compacted by others, whether its watcher waits or is busy',
    async (name) => {
      const { as, done, list, post, numbers, cluster, failure } = await startBoard(Board);
      await done(list.limit({ eventsMax: 5 }));
      const ann = await as('ann');
      const watcher = ann.watch(name);
      const after = await done(ann.cursor());
      const first = watcher.next();
      await cluster.advance(100);
      await post(others(50), { to: 'ann', n: 1 }, others(50));
      expect((await done(first)).value.event.n).toBe(1);
      for (const n of [2, 3]) await post(others(50), { to: 'ann', n }, others(50));
      await cluster.advance(20_000);
      expect(await numbers(watcher, 2)).toEqual([2, 3]);
      // A watcher that has left keeps nothing.
      await cluster.advance(61_000);
      expect(await failure(ann.watch(name, { after }).next())).toMatchObject({ code: 'COMPACTED' });
    },
  );
});

test('a quiet watcher moves its cursor on, and so survives a change of node', async () => {
  const { as, done, list, post, cluster, leader, follower } = await startBoard(Memory);
  await done(list.limit({ eventsMax: 5 }));
  const ann = await as('ann');
  const next = ann.watch('mine').next();
  await done(ann.cursor());
  await post(others(100));
  await cluster.advance(2_000);
  cluster.crash(leader.nodeId);
  await done(follower.machine(1).post([{ to: 'ann', n: 1 }]));
  expect((await done(next)).value.event.n).toBe(1);
});

test('an event is looked up once, however many watch other keys, also when they all catch up', async () => {
  const { leader, done, post, cluster } = await startBoard(Memory);
  const after = await done(leader.machine(1).cursor());
  await post(others(3_000));
  calls.by = 0;
  const nexts = range(200).map((n) =>
    leader
      .machine(1, { caller: { subject: `user ${n}` } })
      .watch('mine', { after })
      .next(),
  );
  for (const next of nexts) next.catch(() => {});
  await cluster.advance(100);
  expect(calls.by).toBe(3_000);
  await post(others(99), { to: 'user 7', n: 7 });
  expect([(await done(nexts[7])).value.event.n, calls.by]).toEqual([7, 3_100]);
});

test('a watcher that falls behind by more than the node keeps for it misses nothing', async () => {
  const { as, done, post, numbers } = await startBoard(Memory);
  const ann = await as('ann');
  const watcher = ann.watch('mine');
  await done(ann.cursor());
  for (const n of range(8)) await post({ to: 'ann', n, text: 'x'.repeat(900_000) });
  await post(range(600).map((n) => ({ to: 'ann', n: 8 + n })));
  expect(await numbers(watcher, 608)).toEqual(range(608));
});

test('a feed that throws fails its watchers at that event, and tells only the log why', async () => {
  const { as, done, post, numbers, failure, logged } = await startBoard(Memory);
  const ann = await as('ann');
  const [live, other] = [ann.watch('fragile'), ann.watch('mine')];
  const after = await done(ann.cursor());
  await post({ to: 'ann', n: 1 }, { to: 'bob', secret: 'hush' }, { to: 'ann', n: 2 });
  for (const watcher of [live, ann.watch('fragile', { after })]) {
    expect(await numbers(watcher, 1)).toEqual([1]);
    const error = await failure(watcher.next());
    expect([error.code, inspect(error).includes('hush')]).toEqual(['MACHINE_QUERY_FAILED', false]);
  }
  expect(inspect(logged.at(-1), { depth: 9 })).toContain('hush');
  expect(await numbers(other, 2)).toEqual([1, 2]);
});

test('a wrong name, argument or definition is refused', async () => {
  const { as, done, leader } = await startBoard(Memory);
  const ann = await as('ann');
  const watchers = [
    ann.watch('cursor'),
    ann.watch('below'),
    ann.watch('mine', { argument: 1 }),
    leader.machine(1).watch('mine'),
  ];
  const errors = await done(
    Promise.all(
      [...watchers.map((each) => each.next()), ann.mine()].map((each) => each.catch((error) => error)),
    ),
  );
  expect(errors.map(({ code }) => code)).toEqual([
    'UNKNOWN_NAME',
    'INVALID_ARGUMENT',
    'INVALID_ARGUMENT',
    'MACHINE_QUERY_FAILED',
    'INVALID_ARGUMENT',
  ]);
  expect(() => ann.watch('below', { argument: 'x'.repeat(5_000) })).toThrow('4096');
  const f = () => '';
  // oxlint-disable-next-line typescript/require-await -- a promise would pass every event
  const asynchronous = async () => false;
  for (const rule of [
    undefined,
    { by: f },
    { key: f },
    { by: f, key: f, prefix: f },
    { by: f, key: f, fitler: f },
    asynchronous,
    (_a, _b, _c) => true,
  ])
    expect(
      () =>
        new (class extends MemoryNumbers {
          wrong = this.feed(rule);
        })(),
    ).toThrow('feed');
});

test('only the node itself can watch all events of a class with feeds', async () => {
  const { as, done, leader, failure, numbers } = await startBoard(Memory);
  const after = await done(leader.machine(1).cursor());
  const own = leader.machine(1).watch({ after });
  for (const handle of [await as('ann'), leader.machine(1, { caller: { subject: 'ann' } })])
    for (const options of [{}, { after }])
      expect(await failure(handle.watch(options).next())).toMatchObject({
        code: 'FORBIDDEN',
        message: expect.stringContaining('watch mine or'),
      });
  await done(leader.machine(1).post(others(1)));
  expect(await numbers(own, 1)).toEqual([0]);
});

test.each([true, false])(
  'a feed waits for its version, which keeps the unfiltered watch only on purpose (%s)',
  async (unfilteredWatch) => {
    const Old = Object.assign(boardOn(MemoryNumbers), { unfilteredWatch: true });
    const run = await startBoard(Old, {}, { node: { holdUpgrades: true } });
    const { as, done, failure, numbers, cluster } = run;
    const ann = await as('ann');
    const all = ann.watch();
    const after = await done(ann.cursor());
    await done(ann.post([{ to: 'ann', n: 1 }]));
    await deploy(
      run,
      Object.assign(withFeeds(boardOn(MemoryNumbers)), { version: 2, previous: Old, unfilteredWatch }),
    );
    expect(await failure(ann.watch('mine').next())).toMatchObject({ code: 'NOT_DEPLOYED' });
    expect(await numbers(all, 1)).toEqual([1]);
    const next = all.next().catch((error) => error);
    await done(cluster.node(1).machineAdmin(1).upgrade());
    await done(
      ann.post([
        { to: 'bob', n: 2 },
        { to: 'ann', n: 3 },
      ]),
    );
    expect(await done(next)).toMatchObject(
      unfilteredWatch ? { value: { event: { n: 2 } } } : { code: 'FORBIDDEN' },
    );
    expect(await numbers(ann.watch('mine', { after }), 2)).toEqual([1, 3]);
  },
);

test('a node that does not run the group passes a feed on, and authorize sees its argument', async () => {
  const authorize = ({ kind, name, argument }) => kind !== 'watch' || name === 'mine' || argument === 'b';
  const { cluster, done, failure, leader } = await startBoard(
    Memory,
    { authenticate, authorize },
    { groupCount: 2 },
  );
  await done(leader.removeMember(1, 3));
  await cluster.advance(5_000);
  for (const nodeId of [1, 2]) cluster.clientNetwork.block(nodeId);
  const ann = (await cluster.connect({ token: tokenOf('ann'), via: [3] })).machine(1, { groupIdx: 1 });
  const nexts = [ann.watch('mine'), ann.watch('below', { argument: 'b' })].map((each) => each.next());
  await cluster.advance(5_000);
  await done(
    ann.post([
      { to: 'bob', n: 1 },
      { to: 'ann', n: 2 },
    ]),
  );
  expect((await done(Promise.all(nexts))).map(({ value }) => value.event.n)).toEqual([2, 1]);
  for (const watcher of [ann.watch('below', { argument: '' }), ann.watch()])
    expect(await failure(watcher.next())).toMatchObject({ code: 'FORBIDDEN' });
});
