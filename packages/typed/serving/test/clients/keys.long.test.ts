import { describe, expect, test } from '@jest/globals';
import { decodePayload } from '@gaios/proto';
import { z } from 'zod';
import { start } from '@gaios/test-harness/kinds';
import { deploy, MemoryNumbers, strictKinds } from '@gaios/test-harness/strict';
import { groupOfKey, reject, unchecked } from '../../../../node/src/index.ts';
import { Machine } from '../../../../node/src/migrate.ts';

const GROUPS = 3;
const keyIn = (groupIdx) => 'abcdefgh'.split('').find((key) => groupOfKey(key, GROUPS) === groupIdx);
const [A, B, C] = [0, 1, 2].map(keyIn);

const countsOn = (Numbers) =>
  class Counts extends Numbers {
    static groups = GROUPS;
    count(key) {
      this.put(key, this.numberOf(key) + 1);
      this.emit(key);
      return this.numberOf(key);
    }
    add = this.command(z.string().toLowerCase(), (key) => this.count(key), { key: (key) => key });
    addMine = this.command(({ caller }) => this.count(caller.subject), {
      key: ({ caller }) => caller.subject,
    });
    get = this.view(z.string(), (key) => this.numberOf(key), { key: (key) => key.trim() });
    of = this.feed(z.string(), (event, key) => event === key, { key: (key) => key });
    mine = this.feed((event, { caller }) => event === caller.subject, {
      key: ({ caller }) => caller.subject,
    });
    clear = this.command(z.string(), (key) => {
      if (key === B && this.numberOf(B) > 0) throw new Error('no');
      return this.numberOf(key) === 0 ? reject('EMPTY') : this.put(key, 0);
    });
    odd = this.command(unchecked(), () => this.count(A), {
      key: (how) => {
        if (how === 'throws') throw new Error('a secret');
        if (how === 'hangs') for (;;);
        return how === 'promises' ? Promise.reject(new Error('late')) : how;
      },
    });
  };

const authenticate = ({ token }) => ({ subject: token });

const startCounts = async (Class, { clients, ...options } = {}) => {
  const run = await start(Class, {
    voters: 1,
    groupCount: GROUPS,
    clients: { authenticate, ...clients },
    ...options,
  });
  const client = await run.cluster.connect({ token: B });
  const states = async () =>
    (await run.done(run.cluster.node(1).allGroups(1).all())).map(({ result }) => result);
  return { ...run, client, states };
};

describe.each(strictKinds)('a %s whose members derive their keys', (_kind, Numbers) => {
  const Counts = countsOn(Numbers);

  test('needs no key from nodes and clients, and refuses another group', async () => {
    const { leader, client, done, failure, states } = await startCounts(Counts);
    for (const handle of [leader.machine(Counts, { caller: { subject: B } }), client.machine(1)]) {
      await done(handle.add(C.toUpperCase()));
      await done(handle.addMine({ timeoutMs: 1_000 }));
      expect(await failure(handle.all())).toMatchObject({
        code: 'INVALID_ARGUMENT',
        message: 'Counts.all does not derive its key, so the call needs a key or a group',
      });
      expect(await failure(handle.add(1))).toMatchObject({
        code: 'INVALID_ARGUMENT',
        facts: { name: 'add' },
      });
      expect(() => handle.watch()).toThrow('needs a handle with a key');
    }
    expect(await done(client.machine(1).get(C))).toBe(2);
    expect(await done(client.machine(1, { key: C }).add(C))).toBe(3);
    const wrong = client.machine(1, { key: A });
    for (const call of [
      () => wrong.add(C),
      () => wrong.addMine({ idempotencyKey: 'k' }),
      () => wrong.get(C),
      () => wrong.live('get', C).next(),
      () => wrong.watch('mine').next(),
    ])
      expect(await failure(call())).toMatchObject({ code: 'WRONG_GROUP', outcome: 'not-executed' });
    expect(await states()).toEqual([{}, { [B]: 2 }, { [C]: 3 }]);
  });

  test('gives feeds the events of all later commands, and keeps live views current', async () => {
    const { client, done, failure } = await startCounts(Counts);
    const handle = client.machine(1);
    const [ofC, mine] = [handle.watch('of', { argument: C }), handle.watch('mine')];
    await done(Promise.all([handle.add(C), handle.addMine()]));
    expect([(await done(ofC.next())).value.event, (await done(mine.next())).value.event]).toEqual([C, B]);
    const live = handle.live('get', C);
    expect((await done(live.next())).value).toBe(1);
    await done(handle.add(C));
    expect((await done(live.next())).value).toBe(2);
    expect(await failure(handle.live('all').next())).toMatchObject({ code: 'INVALID_ARGUMENT' });
    expect(await failure(handle.watch('of', { argument: 1 }).next())).toMatchObject({
      code: 'INVALID_ARGUMENT',
    });
    expect(await done(handle.add(C))).toBe(3);
  });

  test('gives the result, rejection or error of each group', async () => {
    const { client, done } = await startCounts(Counts);
    await done(client.machine(1).addMine());
    expect(await done(client.allGroups(1).clear(B))).toMatchObject([
      { groupIdx: 0, result: { code: 'EMPTY' } },
      { groupIdx: 1, error: { code: 'COMMAND_FAILED', outcome: 'not-executed' } },
      { groupIdx: 2, result: { code: 'EMPTY' } },
    ]);
    expect(() => client.allGroups(1, { key: A })).toThrow('"key" is not an option');
    expect(() => client.allGroups(1, { caller: { subject: A } })).toThrow('"caller" is not an option');
    expect(() => client.allGroups(2)).toThrow(
      'needs a StrictMachine or StrictSqliteMachine with `static groups`',
    );
  });
});

const Counts = countsOn(MemoryNumbers);

test('a key function that fails ends only its call, and only the log has the cause', async () => {
  const { client, done, failure, states, status } = await startCounts(Counts);
  const reasons = { throws: 'a secret', hangs: 'stopped after', promises: 'promise', 7: 'not number' };
  for (const [how, reason] of Object.entries(reasons))
    for (const where of how === 'hangs' ? [{}] : [{}, { key: A }]) {
      expect(await failure(client.machine(1, where).odd(Number(how) || how))).toMatchObject({
        code: 'KEY_FAILED',
        outcome: 'not-executed',
        message: "the key function of Counts.odd failed; see the node's log for the cause",
      });
      expect(status().failures[0].message).toContain(reason);
    }
  expect(await done(client.machine(1).odd(A))).toBe(1);
  expect(await states()).toEqual([{ [A]: 1 }, {}, {}]);
});

test('a class with a mistaken key option is refused', () => {
  const made =
    (define, Base = Counts) =>
    () => {
      class Mistaken extends Base {
        member = define(this);
      }
      return new Mistaken()[Symbol.for('gaios.replica')]().collected();
    };
  class Plain extends Machine {
    static smId = 1;
    static groups = 2;
    state = {};
  }
  const key = () => 'a';
  expect(made((m) => m.command(key, { key: async (at) => `${await at}` }))).toThrow('synchronous function');
  expect(made((m) => m.view(key, { key: 'a' }))).toThrow('synchronous function');
  expect(made((m) => m.feed(key, { key: (_, at) => at }))).toThrow('takes only `at`');
  expect(made((m) => m.command(z.int(), key, { reader: true }))).toThrow('only the options { key }');
  for (const Base of [MemoryNumbers, Plain])
    expect(made((m) => m.command(key, { key }), Base)).toThrow(
      'needs a StrictMachine or StrictSqliteMachine with `static groups`',
    );
});

test('authorize sees each call once, in its group, and hides what else is wrong', async () => {
  const seen = [];
  const authorize = ({ kind, name, groupIdx }) => seen.push([kind, name, groupIdx]) > 0 && name !== 'get';
  const { client, done, failure } = await startCounts(Counts, { clients: { authorize } });
  await done(client.machine(1).add(C));
  expect(seen).toEqual([['command', 'add', 2]]);
  for (const [where, argument] of [
    [{}, C],
    [{}, 7],
    [{ key: A }, C],
  ])
    expect(await failure(client.machine(1, where).get(argument))).toMatchObject({ code: 'FORBIDDEN' });
});

test('a repeat gets its first answer although the class now refuses the call', async () => {
  let isTooLate = false;
  class Offers extends Counts {
    take = this.command(
      z.string().refine(() => !isTooLate),
      (key) => this.count(key),
      { key: (key) => key },
    );
  }
  const { client, done, failure } = await startCounts(Offers);
  const take = (idempotencyKey, key = C) => client.machine(1).take(key, { idempotencyKey });
  await done(take('first'));
  isTooLate = true;
  expect(await done(take('first'))).toBe(1);
  for (const other of [['second'], ['first', B]])
    expect(await failure(take(...other))).toMatchObject({ code: 'INVALID_ARGUMENT' });
});

test('commands run once and in order while nodes restart, and more of them than ask at once', async () => {
  const run = await startCounts(Counts, { voters: 3 });
  const handle = run.client.machine(1);
  const counts = Array.from({ length: 600 }, (_, at) => handle.add(at % 2 ? B : C, { timeoutMs: 60_000 }));
  let answered = 0;
  for (const each of counts) void each.then(() => answered++);
  await run.cluster.until('the first answer', () => answered > 0);
  expect(answered).toBeLessThan(counts.length);
  await deploy(run, Counts);
  expect(await run.done(Promise.all(counts))).toEqual(counts.map((_, at) => 1 + Math.floor(at / 2)));
});

test('a call that waits for its group ends at its timeout, its signal, or the close', async () => {
  class Slow extends Counts {
    never = this.command(
      z.string().refine(() => new Promise(() => {})),
      () => 0,
      { key: (key) => key },
    );
  }
  const { client, cluster, done, states } = await startCounts(Slow);
  const handle = client.machine(1);
  const codeOf = (call) => call.catch(({ code, outcome }) => `${code} ${outcome}`);
  const stop = new AbortController();
  const calls = [
    handle.never(A, { timeoutMs: 500 }),
    handle.add(B, { signal: stop.signal }),
    handle.add(B, { timeoutMs: 200 }),
    handle.add(C),
    handle.never(A, { timeoutMs: 60_000 }),
    handle.add(A, { timeoutMs: 60_000 }),
  ].map(codeOf);
  await cluster.advance(100);
  stop.abort();
  await done(client.close());
  expect(await done(Promise.all(calls))).toEqual([
    'TIMEOUT not-executed',
    'ABORTED not-executed',
    'TIMEOUT not-executed',
    1,
    'CLOSED not-executed',
    'CLOSED not-executed',
  ]);
  expect(await states()).toEqual([{}, {}, { [C]: 1 }]);
});

describe('at a node that runs only group 0', () => {
  const startApart = async (Class, clients = {}) => {
    const run = await startCounts(Class, { voters: 4, groupCount: 1, clients });
    const { cluster, done } = run;
    for (const groupIdx of [1, 2])
      await done(cluster.node(4).createGroup({ groupIdx, members: [1, 2, 3], kind: '' }));
    for (const nodeId of [1, 2, 3]) cluster.clientNetwork.block(nodeId);
    return { ...run, client: await cluster.connect({ via: [4], token: B }) };
  };

  test('calls pass authorize, and the other nodes check their keys and find their answers', async () => {
    let key = B;
    class Moving extends Counts {
      move = this.command(() => this.count(key), { key: () => key.trim() });
    }
    const { client, done, failure } = await startApart(Moving, {
      authorize: ({ argument }) => argument !== A,
    });
    expect(await done(client.machine(1).addMine())).toBe(1);
    expect(await failure(client.machine(1, { key: C }).addMine())).toMatchObject({ code: 'WRONG_GROUP' });
    const move = (where) => done(client.machine(1, where).move({ idempotencyKey: 'once' }));
    expect(await move()).toBe(2);
    key = undefined;
    expect([await move(), await move({ key: B })]).toEqual([2, 2]);
  });

  test('a call with an idempotency key goes on while group 0 is stalled', async () => {
    const down = () => 1 + down();
    class Deep extends Counts {
      overflow = this.command(() => down());
    }
    const { cluster, client, done, failure } = await startApart(Deep);
    await done(client.machine(1).addMine());
    await failure(cluster.node(4).machine(1, { key: A }).overflow());
    const add = () => done(client.machine(1).addMine({ idempotencyKey: 'once' }));
    expect([await add(), await add()]).toEqual([2, 2]);
  });

  test('a command whose answer is lost is not repeated in the group of a new key', async () => {
    let key = B;
    class Moving extends Counts {
      move = this.command(() => this.count(A), { key: () => key });
    }
    const { cluster, done, failure, states } = await startApart(Moving);
    const handle = cluster.node(4).machine(Moving);
    await done(handle.move());
    cluster.network.filter = ({ payload }) => {
      if (key === C || decodePayload(payload).message?.kind !== 'ForwardedAnswer') return true;
      key = C;
      return false;
    };
    expect(await failure(handle.move())).toMatchObject({ code: 'WRONG_GROUP', outcome: 'unknown' });
    expect(await states()).toEqual([{}, { [A]: 2 }, {}]);
  });
});

test.each(strictKinds)('a %s derives keys while group 0 is stalled', async (_kind, Numbers) => {
  const down = () => 1 + down();
  class Deep extends countsOn(Numbers) {
    overflow = this.command(() => down());
  }
  const { cluster, client, done, failure } = await startCounts(Deep, { voters: 3 });
  await done(client.machine(1).add(B));
  await failure(cluster.node(1).machine(1, { key: A }).overflow());
  await cluster.advance(3_000);
  expect(cluster.nodes.map((node) => node.status().groups[0].state)).toEqual(Array(3).fill('stalled'));
  for (const caller of [client, await cluster.connect({ token: B })])
    expect(await done(caller.machine(1).add(B, { idempotencyKey: 'once' }))).toBe(2);
  expect(await done(cluster.node(2).machine(1).add(C, { idempotencyKey: 'first' }))).toBe(1);
});
