/** The stores for Keyv and express-rate-limit on a real node. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MapMachine, ReplicatedMap } from '@gaios/recipes';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import keyvTestSuite from '@keyv/test-suite';
import { Node } from 'gaios';
import { Keyv } from 'keyv';
import { freePort } from '../../../test/support/ports.ts';
import { KeyvStore } from '../src/keyv-store.ts';
import { RateLimitStore } from '../src/rate-limit-store.ts';

const dataDir = mkdtempSync(join(tmpdir(), 'gaios-web-'));
let node, map;

beforeAll(async () => {
  node = await Node.run({
    nodeId: 1,
    nodes: [{ nodeId: 1, address: `127.0.0.1:${await freePort()}` }],
    dataDir,
    stateMachines: () => [new MapMachine()],
  });
  map = new ReplicatedMap(node);
});

afterAll(async () => {
  await node.close();
  rmSync(dataDir, { recursive: true, force: true });
});

describe("Keyv's own suite", () => {
  // It is written for Vitest, which passes `expect` to each test.
  // oxlint-disable-next-line jest/expect-expect -- the suite has the assertions
  const it = (title, body) => test(`${title}`, async () => void (await body({ expect })));
  keyvTestSuite({ it, beforeEach, afterEach, expect }, Keyv, () => new KeyvStore(node));
});

test('a cached value has a date in the map, so it goes even if nobody reads it', async () => {
  const beforeMs = Date.now();
  await new Keyv({ store: new KeyvStore(node), namespace: 'dated' }).set('a', 1, 600_000);
  const { entries } = await map.range('cache/dated/');
  expect(entries[0].expiresAt).toBeGreaterThanOrEqual(beforeMs + 600_000);
});

test('a hit can be taken back, but not once its window has ended', async () => {
  const store = new RateLimitStore(node, 'hits/');
  store.init({ windowMs: 600_000 });
  const { resetTime } = await store.increment('a');
  await store.decrement('a');
  expect(await store.get('a')).toEqual({ totalHits: 0, resetTime });
  await store.resetKey('a');
  await store.decrement('a');
  expect(await store.increment('a')).toMatchObject({ totalHits: 1 });
});
