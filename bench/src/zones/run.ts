/** `bench zones`: three nodes with delay between them. */

import type { Build } from '../harness/builds.ts';
import type { Comparisons } from '../harness/comparisons.ts';
import type { Plan } from '../harness/plan.ts';
import { withRelay } from '../peers/relay.ts';
import { compareShops, shopRows } from '../shop/run.ts';
import { runRoundTrips } from './round-trips.ts';

/** Between the availability zones of one region. */
const ROUND_TRIP_MS = 1;

/** Returns remarks. */
export const runZones = async (
  plan: Plan,
  builds: readonly Build[],
  comparisons: Comparisons,
): Promise<string[]> => {
  const remarks = await runRoundTrips(plan, builds, comparisons);
  const rows = shopRows(plan, 'zones/near');
  if (rows.length === 0) return remarks;
  const remark = await withRelay(ROUND_TRIP_MS, async (fromAfar) =>
    remarks.push(...(await compareShops(plan, rows, builds, comparisons, fromAfar))),
  );
  return [...remarks, remark];
};
