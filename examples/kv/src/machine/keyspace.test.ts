/** Deadlines and scans, in memory and on SQLite. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterAll, expect, test } from '@jest/globals';
import fc from 'fast-check';

import { KvMachine } from './kv-machine.ts';
import { encodeOperation, OPERATIONS, type OperationCode } from './operations.ts';
import { encodeQuery, replyIn, type KvQuery, type ScanPage } from './queries.ts';
import { bulk, type Reply } from '../resp/reply.ts';
import { HashedSqliteKvMachine } from '../../test/support/hashed.ts';
import { sent } from '../../test/support/sent.ts';

const root = mkdtempSync(join(tmpdir(), 'gaios-kv-keyspace-'));
const sqlite = new HashedSqliteKvMachine({ directory: root });
let instanceId = 0;
afterAll(() => {
  sqlite.close();
  rmSync(root, { recursive: true, force: true });
});

const op = (code: OperationCode, ...fields: string[]): Buffer => encodeOperation(code, fields.map(bulk));

const run = (machine: KvMachine | HashedSqliteKvMachine, operation: Buffer, nowMs = 0): Reply =>
  sent(machine.execute(operation, { groupIdx: 0, instanceId: ++instanceId, batchIndex: 0, nowMs }) as Reply);

const ask = (machine: KvMachine | HashedSqliteKvMachine, query: KvQuery): Reply =>
  sent(replyIn(machine.query([query], { groupIdx: 0, instanceId })[0]));

const reloaded = async (machine: KvMachine): Promise<KvMachine> => {
  const other = new KvMachine();
  await other.loadSnapshot(0, machine.beginSnapshot().bytes);
  return other;
};

test('replay, snapshots and SQLite lead to the same results and the same state', async () => {
  const key = fc.constantFrom('', 'a', 'b', 'c', 'd', 'e', 'f', 'g');
  const expiry = fc.constantFrom('in 1', 'in 3', 'in 3', 'in 9', 'in 20', 'at 30', 'keep', 'never');
  const operation = fc.oneof(
    { weight: 4, arbitrary: fc.tuple(key, expiry).map(([k, e]) => op(OPERATIONS.setExpiring, k, '1', e)) },
    fc.tuple(key, expiry).map((fields) => op(OPERATIONS.expire, ...fields)),
    fc.tuple(key, key).map((fields) => op(OPERATIONS.rename, ...fields)),
    fc
      .tuple(fc.constantFrom(OPERATIONS.set, OPERATIONS.increment, OPERATIONS.delete, OPERATIONS.sweep), key)
      .map(([code, k]) => op(code, k, '1')),
    key.map((k) => encodeQuery({ kind: 'ttl', key: bulk(k), nowMs: 0 })),
  );
  const steps = fc.array(fc.tuple(operation, fc.nat(2)), { maxLength: 40, size: 'max' });
  const all: KvQuery[] = [
    { kind: 'keys', pattern: bulk('*') },
    { kind: 'dbsize' },
    { kind: 'expires' },
    { kind: 'earliest' },
  ];
  await fc.assert(
    fc.asyncProperty(steps, async (operations) => {
      const replayed = new KvMachine();
      let loaded = new KvMachine();
      let nowMs = 0;
      run(sqlite, op(OPERATIONS.flush));
      for (const [each, passedMs] of operations) {
        nowMs += passedMs;
        loaded = await reloaded(loaded);
        const [first, ...others] = [replayed, loaded, sqlite].map((machine) =>
          JSON.stringify([
            String(run(machine, each, nowMs) as number),
            all.map((query) => ask(machine, query)),
            machine.stateHash(0),
          ]),
        );
        expect(others).toEqual([first, first]);
      }
    }),
    { numRuns: 30 },
  );
});

test('a database without deadlines gets those of a checkpoint', async () => {
  const [sender, receiver] = ['sender', 'receiver'].map(
    (name) => new HashedSqliteKvMachine({ directory: join(root, name) }),
  );
  const query = { kind: 'deadline', key: bulk('k') } as const;
  expect(ask(receiver, query)).toBe(-2);
  run(sender, op(OPERATIONS.setExpiring, 'k', 'v', 'at 10'));
  sender.lockCheckpointState(0, instanceId);
  const { directory, files } = await sender.getCheckpointState(0);
  await receiver.loadCheckpointState(0, directory, files, instanceId);
  expect(ask(receiver, query)).toBe(10);
  sender.close();
  receiver.close();
});

test('a write to a key that has expired begins anew, without a deadline', () => {
  const machine = new KvMachine();
  run(machine, op(OPERATIONS.setExpiring, 'n', '5', 'in 10'), 100);
  expect(run(machine, op(OPERATIONS.increment, 'n', '1'), 109)).toBe(6n);
  expect(run(machine, op(OPERATIONS.increment, 'n', '1'), 110)).toBe(1n);
  expect(ask(machine, { kind: 'deadline', key: bulk('n') })).toBe(-1);
});

test('a state without deadlines has the snapshot of the first release', async () => {
  const machine = new KvMachine();
  run(machine, op(OPERATIONS.setExpiring, 'k', 'v', 'in 10'), 100);
  run(machine, op(OPERATIONS.persist, 'k'), 101);
  const pieces: Uint8Array[] = [];
  for await (const piece of machine.beginSnapshot().bytes) pieces.push(piece);
  expect(Buffer.concat(pieces).toString('hex')).toBe('00000001000000016b76');
});

test.each(['memory', 'sqlite'])(
  'a scan of %s ends, and misses no key, while others come and go',
  async (kind) => {
    let machine = kind === 'memory' ? new KvMachine() : sqlite;
    const names = Array.from({ length: 3_000 }, (_, index) => `k${index}`);
    const stays = names.filter((_, index) => index % 10 === 0);
    const goes = names.filter((_, index) => index % 10 !== 0);
    run(machine, op(OPERATIONS.setMany, ...names.flatMap((name) => [name, 'v'])));
    const seen = new Set<string>();
    let position = 0;
    do {
      const query = { kind: 'scan', pattern: bulk('k*'), position, count: 97 } as const;
      const [next, examined, keys] = ask(machine, query) as ScanPage;
      expect(examined).toBeLessThanOrEqual(97);
      for (const key of keys) seen.add(String(key));
      position = next;
      run(machine, op(OPERATIONS.delete, ...goes.splice(0, 400)));
      run(machine, op(OPERATIONS.setMany, `new ${position}`, 'v', stays[seen.size % stays.length], 'w'));
      // The cursor has to work at a replica with another past, too.
      if (machine instanceof KvMachine && goes.length === 0) machine = await reloaded(machine);
    } while (position !== 0);
    expect(stays.filter((name) => !seen.has(name))).toEqual([]);
  },
);
