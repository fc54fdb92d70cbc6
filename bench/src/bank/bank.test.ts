import { expect, test } from '@jest/globals';
import type { PostgresClient, Query } from '../peers/postgres-client.ts';
import { auditedCount, OPENING_CENTS, transfersOf, zipf } from './accounts.ts';
import { readBalance } from './bank.ts';
import { ways } from './postgres.ts';

test('among 100,000 hot accounts, the first has 38 % of the draws, and the second 14 %', () => {
  // The weights add up to 2.606, so the shares end at 0.3837 and 0.5194.
  expect([0, 0.383, 0.384, 0.519, 0.52, 1 - 1e-12].map(zipf(100_000))).toEqual([0, 0, 1, 1, 2, 99_999]);
});

test.each(['even', 'hot'] as const)('a transfer among %s accounts is between two of them', (spread) => {
  const transfers = Array.from({ length: 100 }, transfersOf(spread, 2));
  expect(transfers.filter(({ from, to, cents }) => from + to !== 1 || cents < 1)).toEqual([]);
});

test('the audit fails if a cent is missing', () => {
  expect(auditedCount({ cents: 2 * OPENING_CENTS, sent: 7 }, 2)).toBe(7);
  expect(() => auditedCount({ cents: 2 * OPENING_CENTS - 1, sent: 7 }, 2)).toThrow('199999999 cents');
});

test('a read fails if it finds no account', async () => {
  const bank = { balance: (account: number) => Promise.resolve([0][account]) };
  await expect(readBalance(bank, 0, 0)).resolves.toBeUndefined();
  await expect(readBalance(bank, 1, 0)).rejects.toThrow('account 1 has no balance');
});

const recording = (sent: string[], failsAt?: string): PostgresClient => ({
  query: (query: Query) => {
    sent.push(typeof query === 'string' ? query : `${query.name} ${String(query.values[0])}`);
    return sent.at(-1) === failsAt ? Promise.reject(new Error('refused')) : Promise.resolve({ rows: [] });
  },
  end: () => Promise.resolve(),
});

test.each([
  [{ from: 9, to: 2, cents: 1 }, ['BEGIN', 'debit 9', 'credit 2', 'COMMIT']],
  [{ from: 2, to: 9, cents: 1 }, ['BEGIN', 'credit 9', 'debit 2', 'COMMIT']],
])('plain statements for %j are prepared, and lock the higher id first', async (transfer, expected) => {
  const sent: string[] = [];
  await ways.statements(recording(sent), transfer);
  expect(sent).toEqual(expected);
});

test('a statement that fails releases its locks, and fails the call', async () => {
  const sent: string[] = [];
  const transfer = { from: 2, to: 9, cents: 1 };
  await expect(ways.statements(recording(sent, 'debit 2'), transfer)).rejects.toThrow('refused');
  expect(sent.at(-1)).toBe('ROLLBACK');
});
