import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { z } from 'zod';
import { GaiosError } from '@gaios/sm-base';
import { range } from '@gaios/test-harness/kinds';
import { deploy, MemoryNumbers, strictKinds } from '@gaios/test-harness/strict';
import { StrictMachine, reject, unchecked } from '../../../../node/src/index.ts';
import { NOT_UNDERSTOOD } from '../../../../services/src/machines/forward-codec.ts';
import { LiveViews } from '../../src/live/live-views.ts';
import { accountsOn, startUsers, tokenOf } from './users.ts';

afterEach(() => void jest.restoreAllMocks());

const runs = { of: 0, mine: 0 };

const boardOn = (Numbers) =>
  class Board extends accountsOn(Numbers) {
    of = this.view(z.string(), (subject) => (runs.of++, this.numberOf(subject)));
    mine = this.view(({ caller }) => (runs.mine++, this.numberOf(caller.subject)));
    /** Reads its caller only while ann's number is odd. */
    sometimes = this.view((at) => (this.numberOf('ann') % 2 === 1 ? { ...at }.caller : this.numberOf('ann')));
    fragile = this.view(() => {
      const number = this.numberOf('ann');
      if (number === 2) throw new Error('a secret');
      return [0, reject('ONE'), 2, new Uint8Array(2 ** 21), () => {}][number];
    });
  };
const Memory = boardOn(MemoryNumbers);

const startBoard = async (Class = Memory, clients = {}, options = {}) => {
  const run = await startUsers(Class, clients, { node: { development: false }, ...options });
  const next = async (watcher) => (await run.done(watcher.next())).value;
  /** Reads without a pause, and returns what has come so far. */
  const follow = (watcher) => {
    const got = [];
    void (async () => {
      for await (const value of watcher) got.push(value);
    })().catch((error) => got.push(error));
    return got;
  };
  const on = (node, subject, more = {}) => node.machine(1, { caller: { subject, ...more } });
  return { ...run, next, follow, on, settle: () => run.cluster.advance(300) };
};

describe.each(strictKinds)('a live view of a %s', (_kind, Numbers) => {
  test('gives its result, and then only changed ones', async () => {
    const { as, done, follow, on, follower, settle } = await startBoard(boardOn(Numbers));
    const [ann, bob] = [await as('ann'), await as('bob')];
    const got = [ann.live('mine'), bob.live('of', 'ann'), on(follower, 'ann').live('mine')].map(follow);
    for (const handle of [ann, bob, bob, ann]) {
      await settle();
      await done(handle.add(5));
    }
    await settle();
    expect(got).toEqual(range(3).map(() => [0, 5, 10]));
  });

  test('that rejects goes on, and one that throws or has a bad result ends alone', async () => {
    const { as, done, next, failure } = await startBoard(boardOn(Numbers));
    const ann = await as('ann');
    const [watcher, other] = [ann.live('fragile'), ann.live('mine')];
    expect(await next(watcher)).toBe(0);
    await done(ann.add(1));
    expect(await next(watcher)).toMatchObject({ code: 'ONE' });
    await done(ann.add(1));
    const error = await failure(watcher.next());
    expect(error).toMatchObject({ code: 'MACHINE_QUERY_FAILED', outcome: 'not-executed' });
    expect(error.message).not.toContain('secret');
    expect(await done(watcher.next())).toEqual({ done: true, value: undefined });
    for (const code of ['VALUE_TOO_LARGE', 'NOT_ENCODABLE']) {
      await done(ann.add(1));
      expect(await failure(ann.live('fragile').next())).toMatchObject({ code });
    }
    expect(await next(other)).toBe(4);
  });
});

test('watchers share a run, unless it has read its caller', async () => {
  const { done, follow, on, leader, settle, cluster } = await startBoard();
  const handles = range(100).map((at) => on(leader, `user ${at % 10}`));
  const common = handles.map((handle) => follow(handle.live('of', 'user 3')));
  const own = handles.map((handle) => follow(handle.live('mine')));
  await done(handles[0].add(0));
  await settle();
  Object.assign(runs, { of: 0, mine: 0 });
  await done(handles[3].add(7));
  await cluster.advance(12_000);
  expect(runs).toEqual({ of: 1, mine: 10 });
  expect(common).toEqual(range(100).map(() => [0, 7]));
  expect(own).toEqual(range(100).map((at) => (at % 10 === 3 ? [0, 7] : [0])));
});

test('each run decides anew who may get it, by the whole caller', async () => {
  const { done, follow, on, leader, settle } = await startBoard();
  const callers = [{ subject: 'bob' }, { subject: 'bob', isAdmin: true }, { subject: 'eve' }];
  const got = callers.map((caller) => follow(leader.machine(1, { caller }).live('sometimes')));
  for (const _ of range(3)) {
    await settle();
    await done(on(leader, 'ann').add(1));
  }
  await settle();
  expect(got).toEqual(callers.map((caller) => [0, caller, 2, caller]));
});

test('a slow watcher costs no runs, and gets the latest result', async () => {
  const { as, done, next } = await startBoard();
  const ann = await as('ann');
  const watcher = ann.live('mine');
  await next(watcher);
  runs.mine = 0;
  for (const _ of range(5)) await done(ann.add(1));
  expect([await next(watcher), runs.mine]).toEqual([5, 1]);
});

test('no result lacks a command that has returned, and commands without a pause do not starve it', async () => {
  const { as, done, cluster } = await startBoard();
  const sleep = (ms) => new Promise((resolve) => cluster.clock.setTimer(ms, resolve));
  const answer = Reflect.get(LiveViews.prototype, 'answer');
  // Each answer is on its way for longer than a command takes.
  jest.spyOn(LiveViews.prototype, 'answer').mockImplementation(async function (...parameters) {
    const answered = await answer.apply(this, parameters);
    return sleep(100).then(() => answered);
  });
  const ann = await as('ann');
  const lacking = [];
  let returned = 0;
  const read = async () => {
    for await (const number of ann.live('mine')) if (lacking.push(returned - number) === 4) return;
  };
  const write = async () => {
    while (lacking.length < 4) returned = await sleep(10).then(() => ann.add(1));
  };
  await done(Promise.all([read(), write()]));
  expect(Math.max(...lacking)).toBeLessThanOrEqual(0);
  expect(returned).toBeGreaterThan(20);
});

test('it goes on at another node, and says when it finds none', async () => {
  const { as, done, follow, cluster, leader, on } = await startBoard();
  const told = [];
  const got = follow((await as('ann')).live('mine', { onConnection: (is) => told.push(is) }));
  await cluster.until('the first result', () => got.length === 1);
  await done(on(leader, 'ann').add(1));
  await cluster.until('the second result', () => got.length === 2);
  for (const nodeId of cluster.nodeIds) cluster.crash(nodeId);
  await cluster.until('the watcher knows', () => told.at(-1) === false);
  await cluster.startAll();
  await cluster.until('it is connected again', () => told.at(-1) === true);
  await done(on(cluster.node(2), 'ann').add(1));
  await cluster.until('the third result', () => got.length === 3);
  expect(got).toEqual([0, 1, 2]);
});

test('a node that is cut off says so, and catches up', async () => {
  const { done, follow, cluster, leader, follower, on } = await startBoard();
  const told = [];
  const got = follow(on(follower, 'ann').live('mine', { onConnection: (is) => told.push(is) }));
  await cluster.until('the first result', () => got.length === 1);
  const others = cluster.nodeIds.filter((nodeId) => nodeId !== follower.nodeId);
  cluster.partition([[follower.nodeId], others], { silent: true });
  await done(on(leader, 'ann').add(1));
  await cluster.until('the watcher knows', () => told.length === 2);
  cluster.heal();
  await cluster.until('the second result', () => got.length === 2);
  expect([got, told]).toEqual([
    [0, 1],
    [true, false, true],
  ]);
});

test('it passes through a node that does not run the group, under its authorize', async () => {
  const asked = [];
  let isAllowed = true;
  const authorize = ({ kind, name, argument }) => (asked.push([kind, name, argument]), isAllowed);
  const { cluster, done, next, failure } = await startBoard(Memory, { authorize }, { voters: 4 });
  await done(cluster.node(4).createGroup({ groupIdx: 1, members: [1, 2, 3], kind: '' }));
  for (const nodeId of [1, 2, 3]) cluster.clientNetwork.block(nodeId);
  const client = await cluster.connect({ via: [4], token: tokenOf('ann') });
  const ann = cluster.node(1).machine(1, { groupIdx: 1, caller: { subject: 'ann' } });
  const answer = jest.spyOn(LiveViews.prototype, 'answer');
  const watcher = client.machine(1, { groupIdx: 1 }).live('of', 'ann');
  expect(await next(watcher)).toBe(0);
  expect(answer.mock.calls.at(-1)[0].checkedBy).toBe(1);
  expect((await done(Promise.all([watcher.next(), ann.add(3)])))[0].value).toBe(3);
  expect(asked.at(-1)).toEqual(['view', 'of', 'ann']);
  isAllowed = false;
  expect(await failure(watcher.next())).toMatchObject({ code: 'FORBIDDEN' });

  answer.mockRejectedValue(new GaiosError('INVALID_ARGUMENT', NOT_UNDERSTOOD));
  expect(await failure(cluster.node(4).machine(1, { groupIdx: 1 }).live('all').next())).toMatchObject({
    code: 'NOT_DEPLOYED',
    message: expect.stringContaining('too old'),
  });
});

test('a view that a new version lacks ends, and the others go on under it', async () => {
  const Old = class extends MemoryNumbers {
    gone = this.view(() => 'here');
    kept = this.view(() => 'old');
  };
  const New = class extends MemoryNumbers {
    static version = 2;
    static previous = Old;
    kept = this.view(() => 'new');
  };
  const run = await startBoard(Old);
  const handle = await run.as('ann');
  const [gone, kept] = ['gone', 'kept'].map((name) => run.follow(handle.live(name)));
  await run.settle();
  await deploy(run, New);
  await run.cluster.until('both have heard', () => gone.length === 2 && kept.length === 2);
  expect([gone, kept]).toMatchObject([
    ['here', { code: 'UNKNOWN_NAME' }],
    ['old', 'new'],
  ]);
});

test('a signal and `return` end it quietly, and closing ends it with CLOSED', async () => {
  const { cluster, done, follow, next, settle, leader } = await startBoard();
  const client = await cluster.connect({ token: tokenOf('ann') });
  const stop = new AbortController();
  const watchers = [client.machine(1).live('all', { signal: stop.signal }), leader.machine(1).live('all')];
  for (const watcher of watchers) await next(watcher);
  const pending = watchers.flatMap((watcher) => [watcher.next(), watcher.next()]);
  stop.abort();
  void watchers[1].return();
  expect((await done(Promise.all(pending))).map((each) => each.done)).toEqual([true, true, true, true]);
  const got = [client, leader].map((each) => follow(each.machine(1).live('all')));
  await settle();
  await done(client.close());
  await cluster.stop(leader.nodeId);
  await settle();
  expect(got).toMatchObject(range(2).map(() => [{}, { code: 'CLOSED' }]));
});

test('mistakes get typed errors', async () => {
  const { as, failure } = await startBoard();
  const ann = await as('ann');
  const codeOf = async (...parameters) =>
    (await failure((async () => ann.live(...parameters).next())())).code;
  // Before and after the handle has learnt the names.
  for (const _ of range(2)) {
    expect(await codeOf('of', 'x'.repeat(5_000))).toBe('VALUE_TOO_LARGE');
    expect(await codeOf('of', 5)).toBe('INVALID_ARGUMENT');
    expect(await codeOf('of', 'ann', { after: '' })).toBe('INVALID_ARGUMENT');
    expect(await codeOf('of', 'ann', { onConnection: 1 })).toBe('INVALID_ARGUMENT');
    expect(await codeOf('add', 1)).toBe('UNKNOWN_NAME');
  }
});

test('a class with a member `live` keeps it', async () => {
  class Show extends StrictMachine {
    static smId = 1;
    state = { calls: [] };
    live = this.command(unchecked(), (value) => this.state.calls.push(value));
    calls = this.view(() => this.state.calls);
  }
  const { as, done } = await startBoard(Show);
  const show = await as('ann');
  const [first, second] = [show.live('calls'), show.live(2)];
  expect([await done(first), await done(second)]).toEqual([1, 2]);
  expect(await done(show.live('calls'))).toBe(3);
  expect(await done(show.calls())).toEqual(['calls', 2, 'calls']);
});
