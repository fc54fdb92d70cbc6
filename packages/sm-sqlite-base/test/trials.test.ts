/** The trial of a command that `gaios disk allow` lets through, and batches that do not fit on the disk. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { GaiosError, StateMachine } from '@gaios/sm-base';
import { stateFilesOf } from '@gaios/sm-base/internal';
import { TestCluster } from '@gaios/testkit/cluster';
import { gaios } from '@gaios/test-harness/command';
import { Node } from '../../node/src/index.ts';
import { freePort } from '../../../test/support/ports.ts';
import { SqliteStateMachine, type MachineDatabase } from '../src/index.ts';
import { at, Bench, bytes, SM_ID } from './support/numbers.ts';

const MiB = 2 ** 20;
const bench = new Bench();
afterEach(() => bench.end());

/** Each operation is a statement. */
class Statements extends SqliteStateMachine<number> {
  readonly smId = SM_ID;
  readonly migrations = ['CREATE TABLE blobs (id INTEGER PRIMARY KEY, body BLOB)'];
  protected apply(database: MachineDatabase, value: Uint8Array) {
    return database.run(Buffer.from(value).toString()).changes;
  }
  override stateHash() {
    return this.digest(0);
  }
}

test('a trial measures what an operation writes, and changes nothing', () => {
  const machine = bench.keep(new Statements({ directory: bench.folder() }));
  const insert = bytes(`INSERT INTO blobs VALUES (NULL, zeroblob(${2 * MiB}))`);
  for (const instanceId of [1, 2, 3]) machine.execute(insert, at(instanceId));
  const before = machine.stateHash();
  const needs = (value: Uint8Array) => stateFilesOf(machine, 0)!.bytesToExecute!(value, at(4)) / MiB;
  expect(needs(bytes('DELETE FROM blobs WHERE id <= 2'))).toBeCloseTo(4, 0);
  expect(needs(insert)).toBeCloseTo(4, 0);
  expect(needs(bytes('DELETE FROM blobs WHERE id = 9'))).toBe(0);
  expect(needs(bytes('DELETE FROM nowhere'))).toBe(0);
  expect(machine.stateHash()).toEqual(before);
  expect(machine.execute(bytes('DELETE FROM blobs WHERE id <= 2'), at(4))).toBe(2);
});

test('the exception for a machine on bytes also holds for a proposal with a request id', async () => {
  const [adminAddress, secret] = [`127.0.0.1:${await freePort()}`, 'more than sixteen bytes of it'];
  const secretFile = join(bench.folder(), 'secret');
  writeFileSync(secretFile, secret);
  const node = await Node.run({
    nodeId: 1,
    nodes: [{ nodeId: 1, address: `127.0.0.1:${await freePort()}` }],
    dataDir: bench.folder(),
    adminAddress,
    secret,
    timeoutMs: 60_000,
    tuning: { diskReserveBytes: 2 ** 50 },
    stateMachines: () => [bench.open()],
  });
  try {
    const add = () => node.propose(0, bytes('add key 5'), SM_ID, { requestId: { clientId: 'a', number: 1 } });
    await expect(add()).rejects.toMatchObject({ code: 'NO_SPACE' });
    expect(
      await gaios(['disk', 'allow', `${SM_ID}`, '--admin', adminAddress, '--secret-file', secretFile]),
    ).toMatchObject({
      code: 0,
    });
    expect(await add()).toMatchObject({ result: 5 });
  } finally {
    await node.close();
  }
}, 120_000);

test('the operations of a batch that does not fit are executed one by one', async () => {
  class Small extends StateMachine {
    static atomicExecute = true;
    smId = 1;
    count = 0;
    refused = 0;
    execute() {
      return ++this.count;
    }
    override executeBatch(values: readonly Uint8Array[]) {
      if (values.length === 1) return [this.execute()];
      this.refused++;
      throw new GaiosError('STORAGE_FULL');
    }
  }
  const machine = new Small();
  const cluster = await TestCluster.start({ voters: 1, stateMachines: () => [machine] });
  const calls = Array.from({ length: 20 }, () => cluster.node(1).propose(0, Uint8Array.of(1), 1));
  expect((await cluster.complete(Promise.all(calls))).at(-1)).toMatchObject({ result: 20 });
  expect(machine.refused).toBeGreaterThan(0);
  await cluster.close();
});
