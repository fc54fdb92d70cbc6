import { afterEach, expect, jest, test } from '@jest/globals';
import { start } from '@gaios/test-harness/kinds';
import { strictKinds } from '@gaios/test-harness/strict';
import { Transactions } from '../../../../sm-sqlite-base/src/database/transactions.ts';

afterEach(() => void jest.restoreAllMocks());

test('an idle node is not ready from a delayed commit that fails until one that succeeds', async () => {
  class Ones extends strictKinds[1][1] {
    one = this.command(() => this.put('a', this.numberOf('a') + 1));
  }
  const { cluster, leader, done } = await start(Ones, { voters: 1 });
  await done(leader.machine(Ones).one());
  await cluster.advance(10_000);
  await done(leader.machine(Ones).one());
  const commit = jest.spyOn(Transactions.prototype, 'commit').mockImplementation(() => {
    throw Object.assign(new Error('database or disk is full'), { code: 'SQLITE_FULL' });
  });
  await cluster.advance(5_000);
  expect(leader.readiness({}).reasons).toMatchObject([{ text: expect.stringMatching(/stalled.*full/) }]);
  commit.mockRestore();
  await cluster.until('the node to be ready', () => leader.readiness({}).ready);
  await done(leader.machine(Ones).one());
  expect(await done(leader.machine(Ones).all())).toEqual({ a: 3 });
});
