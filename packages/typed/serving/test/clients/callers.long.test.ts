import { inspect } from 'node:util';
import { decodeValue, encodeValue } from '@gaios/codec';
import { describe, expect, test } from '@jest/globals';
import { z } from 'zod';
import { range } from '@gaios/test-harness/kinds';
import { deploy, MemoryNumbers, strictKinds } from '@gaios/test-harness/strict';
import { TOKEN } from '@gaios/test-harness/journal';
import { accountsOn, authenticate, startUsers, tokenOf } from './users.ts';

const Memory = accountsOn(MemoryNumbers);

const command = (session, number, name, argument?, floor = number) => ({
  kind: 'command',
  name,
  argument: encodeValue(argument),
  sequence: { session, number, floor },
});

describe.each(strictKinds)('in a %s', (_kind, Numbers) => {
  const Accounts = accountsOn(Numbers);

  test('commands and views see their caller, also in a replay', async () => {
    const run = await startUsers(Accounts, { token: TOKEN });
    const { cluster, done, leader } = run;
    const token = tokenOf('ann', { roles: ['admin'], expiresMs: cluster.clock.wallMs() + 3_600_000 });
    const client = await cluster.connect({ token });
    const handles = [
      client.machine(1),
      leader.machine(1, { caller: { subject: 'bob' } }),
      leader.machine(1),
      (await cluster.connect({ token: TOKEN })).machine(1),
    ];
    const callers = [{ subject: 'ann', roles: ['admin'] }, { subject: 'bob' }, undefined, undefined];
    expect(await done(Promise.all(handles.map((each) => each.whoCalls())))).toEqual(callers);
    expect(await done(Promise.all(handles.map((each) => each.whoReads())))).toEqual(callers);
    expect(() => client.machine(1, { caller: { subject: 'bob' } })).toThrow('a client cannot set the caller');
    expect(() => leader.machine(1, { caller: { sub: 'bob' } })).toThrow('`subject` is a string');
    await done(Promise.all(handles.map((each) => each.add(1))));
    await deploy(run, Accounts);
    expect(await done(handles[0].all())).toEqual({ ann: 1, bob: 1, nobody: 2 });
  });

  test('only its subject can use, read or close a session, also after a checkpoint', async () => {
    const run = await startUsers(Accounts);
    const [ann, bob] = [await run.requester('ann'), await run.requester('bob')];
    const session = await ann({ kind: 'open' });
    await ann(command(session, 1, 'add', 5));
    if (Numbers === MemoryNumbers)
      await run.done(Promise.all(run.cluster.nodes.map((node) => node.checkpoint(0))));
    await deploy(run, Accounts);
    for (const number of [1, 2])
      expect((await bob(command(session, number, 'add', 1))).status).toBe('expired');
    await bob({ kind: 'close', session });
    expect(decodeValue((await ann(command(session, 1, 'add', 5))).value)).toBe(5);
    await ann({ kind: 'close', session });
    expect((await ann(command(session, 2, 'add', 5))).status).toBe('expired');
  });

  test('a subject beyond its quota loses its own longest silent session, and nobody else’s', async () => {
    const { requester, list, done, status } = await startUsers(Accounts);
    await done(list.limit({ sessionsMax: 10, sessionBytesMax: 10_000, subjectPercentMax: 20 }));
    const [ann, bob] = [await requester('ann'), await requester('bob')];
    const quiet = await ann({ kind: 'open' });
    const busy = await bob({ kind: 'open' });
    for (const number of range(12)) {
      await bob({ kind: 'open' });
      expect((await bob(command(busy, number + 1, 'add', 1))).status).toBe('result');
    }
    expect(status().sessions).toBe(4);
    const replies = [];
    for (const number of range(8))
      replies.push((await bob(command(busy, 13 + number, 'zeros', 1_500, 13))).status);
    expect(replies).toEqual(['result', 'result', ...Array(6).fill('early')]);
    expect(status().sessions).toBe(3);
    expect((await ann(command(quiet, 1, 'add', 1))).status).toBe('result');
  });

  test('large replies beyond the quota only slow their caller down', async () => {
    const { as, list, done } = await startUsers(Accounts);
    await done(list.limit({ sessionBytesMax: 10_000 }));
    const ann = await as('ann');
    const replies = await done(Promise.all(range(20).map((index) => ann.zeros(1_500 + index))));
    expect(replies.map(({ length }) => length - 1_500)).toEqual(range(20));
  });
});

describe('authenticate', () => {
  const SECRET = 'the-secret-token';
  const throwing = ({ token }) => {
    throw Object.assign(new Error(`cannot verify ${token}`), { token });
  };

  test.each([
    ['returns nothing', () => {}, 'UNAUTHENTICATED', 'refused this client', ''],
    ['throws', throwing, 'UNAUTHENTICATED', 'refused this client', 'cannot verify [hidden]'],
    [
      'rejects',
      (each) => Promise.resolve(each).then(throwing),
      'UNAUTHENTICATED',
      'refused this client',
      'cannot verify [hidden]',
    ],
    ['hangs', () => new Promise(() => {}), 'UNAVAILABLE', 'did not answer', 'did not answer'],
    ['returns true', () => true, 'UNAUTHENTICATED', 'did not return a valid caller', '`subject`'],
    [
      'returns an empty subject',
      () => ({ subject: '' }),
      'UNAUTHENTICATED',
      'did not return a valid caller',
      '`subject`',
    ],
    [
      'returns much',
      () => ({ subject: 'a', more: 'x'.repeat(3_000) }),
      'UNAUTHENTICATED',
      'did not return a valid caller',
      '2048',
    ],
    [
      'counts in seconds',
      () => ({ subject: 'a', expiresMs: 2e9 }),
      'UNAUTHENTICATED',
      'did not return a valid caller',
      'by 1000',
    ],
    ['names a past expiry', () => ({ subject: 'a', expiresMs: 2e11 }), 'UNAUTHENTICATED', 'has expired', ''],
  ])('that %s lets nobody in, writes no entry and logs no token', async (_, hook, code, told, logs) => {
    const { cluster, logged, leader, list, done } = await startUsers(Memory, { authenticate: hook });
    const executed = () => leader.status().groups[0].executedUpTo;
    await cluster.advance(10_000);
    const before = executed();
    await expect(cluster.connect({ token: SECRET })).rejects.toMatchObject({
      code,
      message: expect.stringContaining(told),
    });
    expect([executed(), typeof before]).toEqual([before, 'number']);
    expect(inspect(logged, { depth: 9, maxArrayLength: null })).toContain(logs);
    expect(inspect(logged, { depth: 9, maxArrayLength: null })).not.toContain(SECRET);
    expect(await done(list.add(1))).toBe(1);
  });
});

describe('a function for the token', () => {
  const startExpiring = async () => {
    const run = await startUsers(Memory);
    const source = { asked: 0, next: undefined };
    const fresh = (subject = 'ann') => tokenOf(subject, { expiresMs: run.cluster.clock.wallMs() + 10_000 });
    const token = () => {
      source.asked++;
      return source.next === undefined ? fresh() : source.next();
    };
    return { ...run, source, fresh, ann: (await run.cluster.connect({ token })).machine(1) };
  };

  test('is asked once at each expiry, and calls and watchers go on', async () => {
    const { cluster, done, source, ann } = await startExpiring();
    const watcher = ann.watch();
    const calls = [];
    for (const _ of range(70)) {
      calls.push(ann.add(1));
      await cluster.advance(500);
    }
    expect(await done(Promise.all(calls))).toEqual(range(70).map((n) => n + 1));
    for (const _ of range(70)) expect((await done(watcher.next())).value.event.subject).toBe('ann');
    expect(source.asked).toBe(4);
  });

  test('is asked again if its token has expired during an outage', async () => {
    const { cluster, done, ann } = await startExpiring();
    for (const nodeId of [1, 2, 3]) cluster.crash(nodeId);
    await cluster.advance(20_000);
    for (const nodeId of [1, 2, 3]) await cluster.restart(nodeId);
    expect(await done(ann.add(1))).toBe(1);
  });

  test.each([
    ['throws', () => Promise.reject(new Error('offline')), 'UNAVAILABLE', 'offline'],
    ['hangs', () => new Promise(() => {}), 'UNAVAILABLE', 'the token function has not returned'],
    ['returns no string', () => ({ accessToken: 'a' }), 'UNAUTHENTICATED', 'must return a string'],
    ['returns a huge token', () => 'x'.repeat(100_000), 'UNAUTHENTICATED', 'at most 8192'],
    ['returns a forged token', () => 'forged', 'UNAUTHENTICATED', 'refused this client'],
    ['returns the token of another user', () => tokenOf('bob'), 'UNAUTHENTICATED', 'a different subject'],
  ])('that %s fails the calls until it works again', async (_, next, code, told) => {
    const { cluster, done, failure, source, ann } = await startExpiring();
    await done(ann.add(1));
    source.next = next;
    await cluster.advance(11_000);
    expect(await failure(ann.add(1))).toMatchObject({
      code,
      outcome: 'not-executed',
      message: expect.stringContaining(told),
    });
    source.next = undefined;
    await cluster.advance(100);
    expect(await done(ann.add(1))).toBe(2);
    expect(await done(ann.all())).toEqual({ ann: 2 });
  });

  test('is needed, since a fixed token ends the watchers when it expires', async () => {
    const { cluster, failure, fresh } = await startExpiring();
    const ann = (await cluster.connect({ token: fresh() })).machine(1);
    expect(await failure(ann.watch().next())).toMatchObject({ code: 'UNAUTHENTICATED' });
  });
});

describe('authorize', () => {
  let drawn = 0;
  class Orders extends accountsOn(MemoryNumbers) {
    order = this.command(z.object({ id: z.int().default(() => ++drawn) }), ({ id }, { caller }) => [
      id,
      caller?.subject,
    ]);
    price = this.view(z.coerce.number(), (amount) => amount);
  }

  test.each([
    ['on a node of the group', 1],
    ['on another node', 3],
  ])('sees the argument that the handler gets, %s', async (_, nodeId) => {
    const seen = [];
    const authorize = async (call) => {
      await Promise.resolve();
      if (call.caller.subject === 'eve') return false;
      if (call.name === 'order') seen.push(call.argument.id);
      return call.name === 'order' || call.argument <= 100;
    };
    const { cluster, done, failure, leader } = await startUsers(
      Orders,
      { authenticate, authorize },
      { groupCount: 2 },
    );
    await done(leader.removeMember(1, 3));
    await cluster.advance(5_000);
    const connect = async (subject) => {
      for (const other of [1, 2, 3]) if (other !== nodeId) cluster.clientNetwork.block(other, subject);
      return (await cluster.connect({ token: tokenOf(subject), name: subject, via: [nodeId] })).machine(1, {
        groupIdx: 1,
      });
    };
    const [ann, eve] = [await connect('ann'), await connect('eve')];
    const orders = await done(Promise.all(range(10).map(() => ann.order({}))));
    expect(orders).toEqual(seen.map((id) => [id, 'ann']));
    expect(await done(ann.price('100'))).toBe(100);
    const codes = async (...calls) => (await Promise.all(calls.map(failure))).map(({ code }) => code);
    expect(await codes(ann.add('101'), ann.price('101'), eve.add('many'))).toEqual(
      Array(3).fill('FORBIDDEN'),
    );
    expect(await codes(ann.add('many'), ann.price('many'))).toEqual(Array(2).fill('INVALID_ARGUMENT'));
    expect(await done(ann.add('7'))).toBe(7);
  });
});
