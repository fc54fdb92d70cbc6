import { expect, test } from '@jest/globals';
import { awaitPayment, LISTED_ORDERS, readList } from './customers.ts';

const answering =
  (...pages) =>
  () =>
    Promise.resolve({ orders: pages.shift() });
const order = (status, id = 7) => [{ id, status }];
const PLACED = { user: 3, id: 7 };

test('the wait for a payment lasts until the order is paid', async () => {
  expect(await awaitPayment(answering(order('paid')), PLACED)).toBe(false);
  expect(await awaitPayment(answering(order('placed'), order('placed'), order('paid')), PLACED)).toBe(true);
});

test.each([
  [[], 'user 3 does not have it'],
  [order('paid', 6), 'user 3 does not have it'],
  [order('unclear'), 'is unclear, not paid'],
])('an acknowledged order fails the turn if the list is %j', async (page, message) => {
  await expect(awaitPayment(answering(page), PLACED)).rejects.toThrow(message);
});

test('a list fails if it is too short', async () => {
  await readList(answering(Array.from({ length: LISTED_ORDERS })), 3);
  await expect(readList(answering(order('paid')), 3)).rejects.toThrow('user 3 has 1 orders');
});
