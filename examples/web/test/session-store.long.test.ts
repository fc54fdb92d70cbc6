/** The session store with the session objects of express-session, in virtual time. */

import { promisify } from 'node:util';
import { MapMachine, ReplicatedMap } from '@gaios/recipes';
import { TestCluster } from '@gaios/testkit/cluster';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import middleware from 'express-session';
import { SessionStore } from '../src/session-store.ts';

const MAX_AGE_MS = 10_000;
const DAY_MS = 86_400_000;
let cluster, map, store;

beforeEach(async () => {
  cluster = await TestCluster.start({ voters: 1, stateMachines: () => [new MapMachine()] });
  jest.spyOn(Date, 'now').mockImplementation(() => cluster.clock.wallMs());
  map = new ReplicatedMap(cluster.node(1));
  store = new SessionStore(cluster.node(1));
  // It gives the store its method `generate`.
  middleware({
    store,
    genid: () => 'id',
    secret: 's',
    cookie: { maxAge: MAX_AGE_MS },
    resave: false,
    saveUninitialized: false,
  });
});

afterEach(async () => {
  jest.restoreAllMocks();
  await cluster.close();
});

const call = (name, ...rest) => cluster.complete(promisify(store[name].bind(store))(...rest));
const save = (session) => cluster.complete(promisify(session.save.bind(session))());
const load = () => call('load', 'id');
const touch = (session) => call('touch', 'id', session.touch());
const expiresAt = async () => (await cluster.complete(map.getExpiry('session/id'))).expiresAt;

const logIn = async (cookie = {}) => {
  const request = { sessionStore: store, headers: {} };
  store.generate(request);
  request.session.user = 'ann';
  Object.assign(request.session.cookie, cookie);
  await save(request.session);
  return request.session;
};

/** Sends requests for longer than the cookie's age. */
const stayActive = async () => {
  for (let round = 0; round < 3; round++) {
    await cluster.advance(MAX_AGE_MS / 2);
    await touch(await load());
  }
};

test('a loaded session has its renewed date, and ends then', async () => {
  await logIn();
  await stayActive();
  expect((await load()).cookie.expires.getTime()).toBe(await expiresAt());
  await cluster.advance(MAX_AGE_MS);
  expect(await load()).toBeUndefined();
});

test('saving a session changes and renews it, however long ago it was loaded', async () => {
  await logIn();
  const slow = await load();
  await stayActive();
  await cluster.advance(1_000);
  const nowMs = Date.now();
  await save(Object.assign(slow, { cart: ['tea'] }));
  expect(await load()).toMatchObject({ user: 'ann', cart: ['tea'] });
  expect(await expiresAt()).toBe(nowMs + MAX_AGE_MS);
});

test('a response that ends long after its headers renews the session, and undoes no change', async () => {
  await logIn();
  const slow = await load();
  await save(Object.assign(await load(), { user: 'bob' }));
  await stayActive();
  await call('touch', 'id', slow);
  expect(await load()).toMatchObject({ user: 'bob' });
});

test.each([false, null, undefined])('a session whose cookie.expires is %s lasts a day', async (expires) => {
  await logIn({ expires });
  await cluster.advance(2 * MAX_AGE_MS);
  const session = await load();
  expect(session.cookie.expires).toBeFalsy();
  const nowMs = Date.now();
  await touch(session);
  expect(await expiresAt()).toBe(nowMs + DAY_MS);
});

test('a date in the past ends a session', async () => {
  await logIn();
  const session = await load();
  session.cookie.expires = new Date(0);
  await save(session);
  expect(await load()).toBeUndefined();
});

test.each([['destroy', 'id'], ['clear']])(
  'no slow request undoes %s, but a new login works',
  async (...logout) => {
    const slow = [await logIn(), await load(), await call('get', 'id'), ...(await call('all'))];
    await call(...logout);
    for (const session of slow) {
      await call('set', 'id', session);
      await call('touch', 'id', session);
      expect(await load()).toBeUndefined();
    }
    await cluster.advance(1_000);
    expect((await cluster.complete(map.usage())).keys).toBe(0);
    await logIn();
    expect(await load()).toMatchObject({ user: 'ann' });
  },
);

test('a loaded session can be stored under another id', async () => {
  await logIn();
  await call('set', 'other', await load());
  expect(await call('get', 'other')).toMatchObject({ user: 'ann' });
});

test('a session that the store of 0.10.0 has written loads', async () => {
  const value =
    '{"cookie":{"originalMaxAge":10000,"expires":"2020-01-01T00:00:00.000Z","path":"/"},"user":"ann"}';
  await cluster.complete(map.set('session/id', value, { expiresAt: Date.now() + MAX_AGE_MS }));
  await save(await load());
  expect(await load()).toMatchObject({ user: 'ann' });
});

test('all, length and clear cover more than a page, and only sessions', async () => {
  const ids = Array.from({ length: 1_001 }, (_, at) => `${1_000 + at}`);
  const others = ['hits/a', 'session', 'sessions/a'];
  const set = promisify(store.set.bind(store));
  await cluster.complete(Promise.all(ids.map((id) => set(id, { cookie: {}, user: id }))));
  await cluster.complete(Promise.all(others.map((key) => map.set(key, 1))));
  expect(await call('length')).toBe(ids.length);
  expect(await call('all')).toEqual(ids.map((id) => ({ id, cookie: {}, user: id })));
  await call('clear');
  expect(await call('all')).toEqual([]);
  expect((await cluster.complete(map.range(''))).entries.map(({ key }) => key)).toEqual(others);
});
