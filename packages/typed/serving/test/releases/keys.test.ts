/** A version that derives its keys in another way waits for an operator. */

import { expect, test } from '@jest/globals';
import { replicaOf, StrictMachine, unchecked } from '@gaios/machine';
import { changedKeys } from '@gaios/machine/internal';
import { z } from 'zod';
import { asClasses, fleets, release } from './fleet.ts';

const start = fleets();

const carts = (key: string, more = '', groups = 2) =>
  release(`class Carts extends StrictMachine {
    static smId = 1;
    static groups = ${groups};
    state = { total: 0 };
    add = this.command(unchecked(), () => ++this.state.total, { key: ${key} });
    ${more}
  }`);
const BY_HELPER = '({ user }) => Carts.keyOf(user)';

test.each([
  ['its text', carts('({ user }) => user'), carts('({ user }) => user.toLowerCase()'), true],
  [
    'a function that it calls',
    carts(BY_HELPER, 'static keyOf = (user) => user;'),
    carts(BY_HELPER, 'static keyOf = (user) => user.trim();'),
    true,
  ],
  [
    'only other code',
    carts(BY_HELPER, 'static keyOf = (user) => user;'),
    carts(BY_HELPER, 'static keyOf = (name) => name; other = this.view(() => 1);'),
    false,
  ],
])('a release that changes of a key function %s', async (_, first, next, waits) => {
  const fleet = await start({ voters: 1, machines: first });
  const { cluster } = fleet;
  const add = () => cluster.complete(cluster.node(1).machine(1).add({ user: ' Ann' }));
  expect(await add()).toBe(1);
  await cluster.deploy(next);
  const waiting = await fleet.waiting();
  expect(waiting?.reason).toBe(waits ? 'confirmation' : undefined);
  expect(await add()).toBe(2);
  expect(/the key of Carts\.add is derived in another way.*--confirm/.test(waiting?.message ?? '')).toBe(
    waits,
  );
  if (waits) await fleet.upgrade({ confirm: true });
  await fleet.inForce(2);
});

const shop = (schema, groups = 2) =>
  class Shop extends StrictMachine {
    static smId = 1;
    static groups = groups;
    state = {};
    add = this.command(schema, () => 1, { key: (order) => `${order.user}` });
  };

const order = (user, more = {}) =>
  z.object({ user, count: z.int().min(1).max(9), kind: z.enum(['a']), ...more });

test.each([
  ['lowers a text', order(z.string()), order(z.string().toLowerCase()), true],
  ['lowers an address', order(z.email()), order(z.email().toLowerCase()), true],
  ['converts a text', order(z.string().max(9)), order(z.string().max(9).transform(Number)), true],
  ['gets a field', order(z.string()), order(z.string(), { note: z.string().trim() }), false],
  ['gets a limit', order(z.string()), order(z.string().max(5)), false],
])('a schema that %s', (_, before, after, isChanged) => {
  const [old, next] = [before, after].map((schema) => replicaOf(new (shop(schema))()).definition);
  expect(changedKeys(old, next) !== undefined).toBe(isChanged);
});

test.each([
  ['({user})=>user', '({user:user2})=>user2', false],
  ['({user:user2})=>`user:${user2}`', '({user:user3})=>`user:${user3}`', false],
  ['({shop,user=""},at)=>shop+user', '({shop,user:user2=""},at2)=>shop+user2', false],
  ['order=>order.user', 'order2=>order2.user', false],
  // Samples have the same text in each field, so only the function's text shows these changes.
  ['({user1})=>user1', '({user2})=>user2', true],
  ['({user1:user12})=>user12', '({user2:user22})=>user22', true],
  ['({user1:a,user2:a2})=>a', '({user1:a,user2:a2})=>a2', true],
  ['user2=>user2.user', 'user2=>user2.user2', true],
])('a bundler may number the parameters, but not the fields: %s and %s', (before, after, isChanged) => {
  const [old, next] = [before, after].map((key) => replicaOf(asClasses(carts(key))()[0]).definition);
  expect(changedKeys(old, next) !== undefined).toBe(isChanged);
});

test('with one group, no key can lead elsewhere', () => {
  const schemas = [order(z.string()), order(z.string().trim())];
  const [old, next] = schemas.map((schema) => replicaOf(new (shop(schema, 1))()).definition);
  expect(changedKeys(old, next)).toBeUndefined();
});

test('without releases, the upgrade of such a class is held', async () => {
  const First = shop(unchecked());
  class Second extends First {
    static version = 2;
    static previous = First;
    static migrate = (old) => old;
    add = this.command(unchecked(), () => 2, { key: (given) => given.shop });
  }
  let Class = First;
  const fleet = await start({ voters: 1, groupCount: 2, stateMachines: () => [new Class()] });
  const { cluster } = fleet;
  const add = () => cluster.complete(cluster.node(1).machine(1).add({ user: 'a', shop: 'a' }));
  await add();
  Class = Second;
  await cluster.restart(1);
  await cluster.advance(5_000);
  expect(await add()).toBe(1);
  for (const groupIdx of [0, 1]) await fleet.upgrade({}, groupIdx);
  expect(await add()).toBe(2);
});
