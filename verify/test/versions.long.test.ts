/** The replicas of a machine on bytes stay equal while it gets a second version (`pnpm sim --workload versions`). */

import { expect, test } from '@jest/globals';
import { share } from '../../test/support/share.ts';
import { drawVersionsScenario, runVersions } from '../src/versions/workload.ts';

test('under faults, while nodes return with the old code', async () => {
  let stops = 0;
  for (let seed = 1; seed <= share(2, 20); seed++) {
    const { failure, happened } = await runVersions(drawVersionsScenario({ seed }));
    expect(failure && { ...failure, replay: `pnpm sim --workload versions --seed ${seed}` }).toBeUndefined();
    stops += happened['old code stops'] ?? 0;
  }
  expect(stops).toBeGreaterThan(0);
}, 600_000);
