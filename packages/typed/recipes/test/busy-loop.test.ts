import { setImmediate as turn } from 'node:timers/promises';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MapMachine, ReplicatedMap } from '@gaios/recipes';
import { expect, test } from '@jest/globals';
import { Node } from '../../../node/src/index.ts';
import { localAddresses } from '@gaios/test-harness/socket-nodes';

test('without a quorum, a call says so even if a busy event loop makes all its timers due at once', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'gaios-busy-'));
  const nodes = await localAddresses([1, 2, 3]);
  const node = await Node.run({ nodeId: 1, nodes, dataDir, stateMachines: () => [new MapMachine()] });
  try {
    for (let attempt = 0; attempt < 20; attempt++) {
      const failure = new ReplicatedMap(node).get('a', { timeoutMs: 50 }).catch((error) => error);
      await turn();
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 45 + attempt);
      expect(await failure).toMatchObject({ code: 'NO_QUORUM', facts: { down: [2, 3] } });
    }
  } finally {
    await node.close();
    rmSync(dataDir, { recursive: true });
  }
});
