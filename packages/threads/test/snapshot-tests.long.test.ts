/** The test of a snapshot in a running object that is on a thread. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { freePort } from '../../../test/support/ports.ts';
import { Node } from '../../node/src/engine.ts';

const root = mkdtempSync(join(tmpdir(), 'gaios-test-'));
let node: Node | undefined;
afterAll(async () => {
  await node?.close();
  rmSync(root, { recursive: true, force: true });
});

test('a wrong load loses nothing, and the corrected one gets its checkpoint', async () => {
  const address = `127.0.0.1:${await freePort()}`;
  const start = async (drops: number): Promise<Node> => {
    await node?.close();
    return (node = await Node.run({
      nodeId: 1,
      nodes: [{ nodeId: 1, address }],
      dataDir: join(root, 'data'),
      timeoutMs: 60_000,
      threads: { module: new URL('tested-machines.ts', import.meta.url), count: 1, options: { drops } },
      logger: { log() {} },
      tuning: { executeSilenceMs: 60_000 },
    }));
  };
  const wrong = await start(1);
  await wrong.propose(0, Uint8Array.of(1), 1);
  await expect(wrong.checkpoint(0)).rejects.toThrow('the running object has another stateHash');
  expect((await wrong.propose(0, Uint8Array.of(1), 1)).result).toBe(2);
  expect(wrong.listCheckpoints(0)).toEqual([]);
  const right = await start(0);
  await right.checkpoint(0);
  await right.propose(0, Uint8Array.of(1), 1);
  expect([(await right.read(0, 1)).result, right.status().notices]).toEqual([[1, 2, 3], []]);
}, 120_000);
