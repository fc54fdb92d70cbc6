/** Machines on a thread that throw halfway through an operation, or fail to load. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { freePort } from '../../../test/support/ports.ts';
import { Node } from '../../node/src/engine.ts';

const [BANK, PLAIN] = [1, 2];
const root = mkdtempSync(join(tmpdir(), 'gaios-test-'));
const trap = join(root, 'trap');
let node: Node;

beforeAll(async () => {
  node = await Node.run({
    nodeId: 1,
    nodes: [{ nodeId: 1, address: `127.0.0.1:${await freePort()}` }],
    dataDir: join(root, 'data'),
    groupCount: 2,
    timeoutMs: 60_000,
    threads: { module: new URL('halfway-machines.ts', import.meta.url), count: 1, options: { trap } },
    logger: { log() {} },
    tuning: { executeSilenceMs: 60_000, executeRetryMaxMs: 100 },
  });
}, 120_000);
afterAll(async () => {
  await node.close();
  rmSync(root, { recursive: true, force: true });
});

const valuesOf = (...amounts: number[]) => amounts.map((amount) => Uint8Array.of(amount));
const withBob = (bob: number) => ({ ann: 100 - bob, bob });
const noticed = async (words: string) => {
  while (!node.status().notices.some((notice) => notice.includes(words))) await sleep(10);
};

test('a throw within a batch rebuilds the machine, and spoils no result', async () => {
  for (let count = 0; count < 5; count++) await node.batchPropose(0, valuesOf(0, 0, 0, 0), BANK);
  writeFileSync(trap, '');
  const results = await node.batchPropose(0, valuesOf(1, 2, 30, 4), BANK);
  expect(results.map(({ result }) => result)).toEqual([1, 3, 33, 37].map(withBob));
}, 60_000);

test('a load that returns false has failed, and is tried again', async () => {
  for (const file of [trap, `${trap}.load`]) writeFileSync(file, '');
  const proposed = node.propose(0, Uint8Array.of(20), BANK);
  await noticed('could not be rebuilt yet');
  rmSync(`${trap}.load`);
  expect((await proposed).result).toEqual(withBob(57));
}, 60_000);

test('a machine without checkpoints stalls at the operation that has thrown, and answers nothing', async () => {
  writeFileSync(trap, '');
  const before = node.propose(1, Uint8Array.of(1), PLAIN);
  node.propose(1, Uint8Array.of(30), PLAIN, { timeoutMs: 1_000 }).catch(() => {});
  expect((await before).result).toEqual(withBob(1));
  await noticed('Plain (state machine 2) has thrown');
  await expect(node.read(1, PLAIN, 0, { consistency: 'local' })).rejects.toThrow(/stalled.*no space left/);
}, 60_000);
