/** Backups and agreed times keep the order that callers have seen, under every fault (`pnpm sim --workload backups`). */

import { expect, test } from '@jest/globals';
import { share } from '../../test/support/share.ts';
import { drawBackupsScenario, runBackups } from '../src/archive/backups-workload.ts';

test('under the faults of nodes and of clients, while replicas move', async () => {
  const seen = new Set();
  for (let seed = 1; seed <= share(4, 30); seed++) {
    const moves = seed % 2 === 0;
    const { failure, happened } = await runBackups(drawBackupsScenario({ seed, moves }));
    const replay = `pnpm sim --workload backups --seed ${seed}${moves ? ' --moves' : ''}`;
    expect(failure && { ...failure, replay }).toBeUndefined();
    for (const what of Object.keys(happened)) seen.add(what);
  }
  expect([...seen]).toEqual(expect.arrayContaining(['backup between two writes', 'times checked']));
}, 600_000);
