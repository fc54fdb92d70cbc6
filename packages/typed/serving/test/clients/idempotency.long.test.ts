import { describe, expect, test } from '@jest/globals';
import { reject, unchecked } from '../../../../node/src/index.ts';
import { z } from 'zod';
import { range } from '@gaios/test-harness/kinds';
import { deploy, MemoryNumbers, strictKinds } from '@gaios/test-harness/strict';
import { accountsOn, authenticate, startUsers, tokenOf } from './users.ts';

const outside = { drawn: 0, isOpen: true };

const shopOn = (Numbers) =>
  class Shop extends accountsOn(Numbers) {
    order = this.command(
      z
        .object({ id: z.int().default(() => ++outside.drawn), item: z.any(), count: z.any() })
        .refine(() => outside.isOpen),
      ({ id }) => id,
    );
    unlessPaid = this.command(unchecked(), (how, { caller }) => {
      if (this.numberOf(caller.subject) > 0) return 'paid';
      if (how === 'throw') throw new Error('a bug');
      return reject('UNPAID');
    });
    send = this.command(() => void this.mail.add());
    mail = this.effect();
  };

const Memory = shopOn(MemoryNumbers);
const keyed = (idempotencyKey) => ({ idempotencyKey });

describe.each(strictKinds)('an idempotency key of a %s', (_kind, Numbers) => {
  const Shop = shopOn(Numbers);

  test('runs once for each subject, through any node, at the same time or after restarts', async () => {
    const run = await startUsers(Shop);
    const { as, done, cluster } = run;
    const addAll = async () => {
      const handles = [
        await as('ann'),
        ...cluster.nodes.map((node) => node.machine(1, { caller: { subject: 'ann' } })),
      ];
      return done(Promise.all([...handles, ...handles].map((each) => each.add(5, keyed('a')))));
    };
    expect(await addAll()).toEqual(Array(8).fill(5));
    if (Numbers === MemoryNumbers) await done(Promise.all(cluster.nodes.map((node) => node.checkpoint(0))));
    await deploy(run, Shop);
    expect(await addAll()).toEqual(Array(8).fill(5));
    await done((await as('bob')).add(6, keyed('a')));
    for (const node of cluster.nodes) await done(node.machine(1).add(7, keyed('a')));
    expect(await done(cluster.node(1).machine(1).all())).toEqual({ ann: 5, bob: 6, nobody: 7 });
  });

  test('keeps a rejection and a failure, and refuses another name or input', async () => {
    const { as, done, failure } = await startUsers(Shop);
    const ann = await as('ann');
    const codes = async () => [
      (await failure(ann.unlessPaid('reject', keyed('r')))).code,
      (await failure(ann.unlessPaid('throw', keyed('t')))).code,
    ];
    expect(await codes()).toEqual(['UNPAID', 'COMMAND_FAILED']);
    await done(ann.add(5, keyed('a')));
    expect(await codes()).toEqual(['UNPAID', 'COMMAND_FAILED']);
    for (const call of [
      () => ann.add(6, keyed('a')),
      () => ann.add('5', keyed('a')),
      () => ann.zeros(5, keyed('a')),
    ])
      expect(await failure(call())).toMatchObject({
        code: 'IDEMPOTENCY_KEY_REUSED',
        outcome: 'not-executed',
        retryable: false,
      });
    expect([await done(ann.add(5, keyed('a'))), await done(ann.add(1))]).toEqual([5, 6]);
  });

  test('is refused when its subject or the table has no room, and is forgotten only when its time is up', async () => {
    const { as, done, failure, list, cluster } = await startUsers(Shop);
    await done(list.limit({ idempotencyBytesMax: 2_000, subjectPercentMax: 25, idempotencyTtlMs: 60_000 }));
    const [ann, bob] = [await as('ann'), await as('bob')];
    const add = async (handle, keys) => {
      const results = await done(
        Promise.all(keys.map((key) => handle.add(1, keyed(`${key}`)).catch((error) => error))),
      );
      return results.map((each) => each.code ?? each);
    };
    const FULL = 'IDEMPOTENCY_KEYS_FULL';
    expect(await add(ann, [1, 2, 3, 1])).toEqual([1, 2, FULL, 1]);
    expect(await add(bob, [1])).toEqual([1]);
    expect(await add(list, range(6))).toEqual([1, 2, 3, 4, 5, FULL]);
    expect(await failure(bob.add(1, keyed('2')))).toMatchObject({ code: FULL, retryable: true });
    await cluster.advance(55_000);
    expect(await add(ann, [1, 2, 3])).toEqual([1, 2, FULL]);
    await cluster.advance(6_000);
    expect(await add(ann, [3, 1, 1])).toEqual([3, 4, 4]);
    expect(await add(list, range(7))).toEqual([6, 7, 8, 9, 10, 11, FULL]);
  });
});

test.each([
  ['on a node of the group', 1, undefined],
  ['on another node', 3, undefined],
  ['on another node with authorize', 3, () => true],
])(
  'the input counts before the schema, whatever that draws or refuses later, %s',
  async (_, nodeId, authorize) => {
    const { cluster, done, failure, leader } = await startUsers(
      Memory,
      { authenticate, authorize },
      { groupCount: 2 },
    );
    await done(leader.removeMember(1, 3));
    await cluster.advance(5_000);
    for (const other of [1, 2, 3]) if (other !== nodeId) cluster.clientNetwork.block(other);
    const ann = (await cluster.connect({ token: tokenOf('ann'), via: [nodeId] })).machine(1, { groupIdx: 1 });
    const input = { item: [{ a: 1, b: 2 }], count: 1 };
    outside.isOpen = true;
    const id = await done(ann.order(input, keyed('a')));
    expect(await done(ann.order({ count: 1, item: [{ b: 2, a: 1 }] }, keyed('a')))).toBe(id);
    expect(
      await done(leader.machine(1, { groupIdx: 1, caller: { subject: 'ann' } }).order(input, keyed('a'))),
    ).toBe(id);
    outside.isOpen = false;
    expect(await done(ann.order(input, keyed('a')))).toBe(id);
    expect(await failure(ann.order(input, keyed('b')))).toMatchObject({
      code: 'INVALID_ARGUMENT',
      outcome: 'not-executed',
    });
    expect(await done(ann.add(1))).toBe(1);
  },
);

test.each([
  ['on a node of the group', 1, undefined],
  ['on another node with authorize', 3, () => true],
])('the key of a command that was renamed keeps its answer, %s', async (_, nodeId, authorize) => {
  class Old extends MemoryNumbers {
    hold = this.command(z.int(), (count) => count);
    clear = this.command(() => 'cleared');
  }
  class Renamed extends MemoryNumbers {
    static version = 2;
    static previous = Old;
    reserve = this.command(z.int(), (count) => -count);
  }
  const run = await startUsers(Old, { authenticate, authorize }, { groupCount: 2 });
  const { cluster, done, failure, leader } = run;
  await done(leader.removeMember(1, 3));
  await cluster.advance(5_000);
  for (const other of [1, 2, 3]) if (other !== nodeId) cluster.clientNetwork.block(other);
  const connect = async (subject) =>
    (await cluster.connect({ token: tokenOf(subject), via: [nodeId] })).machine(1, { groupIdx: 1 });
  const repeat = (handle) => done(Promise.all([handle.hold(6, keyed('a')), handle.clear(keyed('b'))]));
  const before = await connect('ann');
  await repeat(before);
  await deploy(run, Renamed, [1, 2]);
  const after = await connect('ann');
  expect(await done(after.reserve(1))).toBe(-1);
  for (const handle of [before, after]) expect(await repeat(handle)).toEqual([6, 'cleared']);
  expect(await failure(after.reserve(6, keyed('a')))).toMatchObject({ code: 'IDEMPOTENCY_KEY_REUSED' });
  for (const [handle, key] of [
    [after, 'c'],
    [await connect('bob'), 'a'],
  ])
    expect(await failure(handle.hold(6, keyed(key)))).toMatchObject({
      code: 'UNKNOWN_NAME',
      outcome: 'not-executed',
    });
  expect(await done(after.reserve(2))).toBe(-2);
});

test('a full outbox does not use up a key', async () => {
  const { list, done, failure } = await startUsers(Memory);
  await done(list.limit({ effectsMax: 1 }));
  await done(list.send());
  expect(await failure(list.send(keyed('a')))).toMatchObject({ code: 'BACKLOG_FULL' });
  await done(list.limit({ effectsMax: 2 }));
  expect(await failure(list.send(keyed('a')))).toBeUndefined();
});

test('a key is refused, and never ignored, if it is invalid', async () => {
  const { as, done, failure } = await startUsers(shopOn(MemoryNumbers));
  const ann = await as('ann');
  for (const key of ['', 'x'.repeat(256), 'schlüssel', 'a\n', 7, null])
    expect(await failure(ann.add(1, keyed(key)))).toMatchObject({
      code: 'INVALID_ARGUMENT',
      message: expect.stringContaining('255'),
    });
  expect(await done(ann.add(1, keyed('a')))).toBe(1);
});
