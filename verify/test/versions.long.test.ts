/** Replicas stay equal while a machine on bytes, or Gaios, gets a second version (`pnpm sim --workload versions`, and `upgrade`). */

import { expect, test } from '@jest/globals';
import { share } from '../../test/support/share.ts';
import { runUpgrade } from '../src/versions/cluster-version.ts';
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

test('the cluster version rises under faults, once all nodes are upgraded', async () => {
  for (let seed = 1; seed <= share(2, 20); seed++) {
    const { failure } = await runUpgrade(drawVersionsScenario({ seed }));
    expect(failure && { ...failure, replay: `pnpm sim --workload upgrade --seed ${seed}` }).toBeUndefined();
  }
}, 600_000);
