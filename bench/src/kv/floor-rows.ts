/** Rows `kv/floor/…`: the same `redis-benchmark` against the floor. */

import { Floor } from '../floor/floor.ts';
import type { BaselineMeter } from '../harness/baselines.ts';
import { steadyRun, warmUp, type KvLoad, type Served } from './rows.ts';
import type { Plan } from '../harness/plan.ts';
import type { Samples } from '../harness/samples.ts';
import { endedChildrenCpuMs, usageOf, type Usage } from '../harness/usage.ts';

const FLOOR_CHILD = new URL('floor-child.js', import.meta.url);

const servedBy = async (floor: Floor, command: KvLoad['command']): Promise<Served> => ({
  port: await floor.ask<number>('serve', command),
  usage: (): Usage => {
    const { cpuMs, writtenBytes } = usageOf(floor.pids);
    return { cpuMs: cpuMs + endedChildrenCpuMs(), writtenBytes };
  },
  steadily: async (work) => ({ value: await work(), disturbances: [] }),
});

const rows: readonly KvLoad[] = [
  { id: 'kv/floor/set/c100', command: 'set', connections: 100, pipeline: 1 },
  { id: 'kv/floor/set/c100-P16', command: 'set', connections: 100, pipeline: 16 },
  { id: 'kv/floor/get/c100', command: 'get', connections: 100, pipeline: 1 },
];

export const floorRows = (plan: Plan): KvLoad[] => rows.filter(({ id }) => plan.wants(id));

export const runFloorRows = async (
  plan: Plan,
  round: number,
  meter: BaselineMeter,
  samples: Samples,
): Promise<void> => {
  for (const row of floorRows(plan)) {
    plan.say(`${row.id} (round ${round + 1} of ${plan.rounds})`);
    const { floors, found } = await meter.around(plan.baselineMs, false, () => measure(plan, row));
    samples.add({ ...found, round, floors });
  }
};

const measure = async (plan: Plan, row: KvLoad): ReturnType<typeof steadyRun> => {
  const floor = await Floor.start({ parentFolder: plan.folder, child: FLOOR_CHILD, groups: 1 });
  try {
    const server = await servedBy(floor, row.command);
    await warmUp(plan, server, row.command);
    return await steadyRun(plan, server, row);
  } finally {
    await floor.stop();
  }
};
