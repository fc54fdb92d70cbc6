import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { Engine } from '../src/engine/engine.ts';
import { systemCalls } from '../src/journal/sync.ts';
import { engineSizes } from '../src/base/sizes.ts';

test('segments that a deletion has emptied are removed, although nothing more is committed', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'gaios-reclaiming-'));
  const options = {
    dataDir,
    nodeId: 1,
    newStorageId: 'a'.repeat(32),
    journalBytesMax: 2 ** 16,
    synchronous: 'full',
  };
  const sizes = { ...engineSizes, segmentBytes: 2 ** 18 };
  const engine = Engine.open(options as Parameters<typeof Engine.open>[0], systemCalls, sizes);
  const segments = () => readdirSync(dataDir).filter((name) => name.includes('segment')).length;
  try {
    for (let instanceId = 1; instanceId <= 40; instanceId++) {
      const record = { instanceId, ballot: 1, chosen: true, value: new Uint8Array(40_000) };
      engine.commit([{ groupIdx: 0, records: [record] }]);
      engine.maintain();
    }
    expect(segments()).toBeGreaterThan(4);
    engine.commit([{ groupIdx: 0, deleteBelow: 40 }]);
    engine.maintain();
    for (let tries = 0; tries < 2_000 && segments() > 2; tries++) await sleep(10);
    expect(segments()).toBeLessThanOrEqual(2);
    const left = engine.read({ groupIdx: 0, from: 1, to: 40, bytesMax: 2 ** 30 });
    expect(left.map(({ instanceId }) => instanceId)).toEqual([40]);
  } finally {
    engine.close();
    rmSync(dataDir, { recursive: true });
  }
});
