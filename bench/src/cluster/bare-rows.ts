/** Rows `cluster/bare/…`: the same load on the bare data path, for comparison with Gaios in the same run. */

import { BarePath } from '../bare/processes.ts';
import { sampleOf, WARM_CLIENTS, WARM_TIMES } from './rows.ts';
import { undisturbed } from '../harness/disturbance.ts';
import type { BaselineMeter } from '../harness/baselines.ts';
import type { LoadResult } from '../harness/load.ts';
import type { Plan } from '../harness/plan.ts';
import type { Samples } from '../harness/samples.ts';

const CLIENTS = [1, 100, 1000] as const;
const VALUE_BYTES = 100;

const idOf = (clients: number): string => `cluster/bare/c${clients}`;

export const runBareRows = async (
  plan: Plan,
  round: number,
  meter: BaselineMeter,
  samples: Samples,
): Promise<void> => {
  const wanted = CLIENTS.filter((clients) => plan.wants(idOf(clients)));
  if (wanted.length === 0) return;
  const { floors, found } = await meter.around(plan.baselineMs, false, () => loadAll(plan, round, wanted));
  for (const { id, load, note } of found)
    samples.add({
      ...sampleOf({ id, batch: 1, valueBytes: VALUE_BYTES }, load),
      round,
      floors,
      ...(note === '' ? {} : { note }),
    });
};

const loadAll = async (
  plan: Plan,
  round: number,
  wanted: readonly number[],
): Promise<{ id: string; load: LoadResult; note: string }[]> => {
  const path = new BarePath(plan.folder);
  try {
    await path.start();
    await path.load({ clients: WARM_CLIENTS, warmMs: 0, measureMs: WARM_TIMES * plan.warmMs });
    const found = [];
    for (const clients of wanted) {
      const id = idOf(clients);
      plan.say(`${id} (round ${round + 1} of ${plan.rounds})`);
      const { rowWarmMs: warmMs, measureMs } = plan;
      const { value, note } = await undisturbed(plan.say, async () => ({
        value: await path.load({ clients, warmMs, measureMs }),
        disturbances: [],
      }));
      found.push({ id, load: value, note });
    }
    return found;
  } finally {
    await path.stop();
  }
};
