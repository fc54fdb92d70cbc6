/** A handle executes each value of a machine on bytes once, under every fault (`pnpm sim --workload bytes`). */

import { expect, test } from '@jest/globals';
import { share } from '../../test/support/share.ts';
import { drawBytesScenario, runBytes } from '../src/bytes/workload.ts';
import { drawRequestIdsScenario, runRequestIds } from '../src/request-ids/workload.ts';

test('under the faults of nodes and of clients, while replicas move', async () => {
  for (let seed = 1; seed <= share(2, 20); seed++) {
    const moves = seed % 2 === 0;
    const { failure } = await runBytes(drawBytesScenario({ seed, moves }));
    const replay = `pnpm sim --workload bytes --seed ${seed}${moves ? ' --moves' : ''}`;
    expect(failure && { ...failure, replay }).toBeUndefined();
  }
}, 600_000);

test('a request id is executed once, also after 10,000 other clients', async () => {
  for (let seed = 1; seed <= share(2, 20); seed++) {
    const { failure } = await runRequestIds(drawRequestIdsScenario({ seed }));
    const replay = `pnpm sim --workload request-ids --seed ${seed}`;
    expect(failure && { ...failure, replay }).toBeUndefined();
  }
}, 600_000);
