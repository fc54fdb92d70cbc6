/** Rows `kv/bare/…`: the same `redis-benchmark` against the bare data path, for each row that has a target. */

import { BarePath } from '../bare/processes.ts';
import type { BaselineMeter } from '../harness/baselines.ts';
import { nearRows, steadyRun, warmUp, type KvRow, type Served } from './rows.ts';
import type { Plan } from '../harness/plan.ts';
import type { Samples } from '../harness/samples.ts';
import { bareRowOf } from '../harness/targets.ts';
import { endedChildrenCpuMs, usageOf, type Usage } from '../harness/usage.ts';

class BareServer implements Served {
  respPort = 0;
  readonly #path: BarePath;

  constructor(folder: string) {
    this.#path = new BarePath(folder);
  }

  async serve(command: KvRow['command']): Promise<void> {
    await this.#path.start();
    this.respPort = await this.#path.serve(command);
  }

  usage(): Usage {
    const { cpuMs, writtenBytes } = usageOf(this.#path.pids);
    return { cpuMs: cpuMs + endedChildrenCpuMs(), writtenBytes };
  }

  async steadily<T>(work: () => Promise<T>): Promise<{ value: T; disturbances: readonly string[] }> {
    return { value: await work(), disturbances: [] };
  }

  stop(): Promise<void> {
    return this.#path.stop();
  }
}

/** Rows that are selected themselves, or that are needed to compare a selected row with. */
export const bareKvRows = (plan: Plan): KvRow[] =>
  nearRows.flatMap((row) => {
    const id = bareRowOf(row.id);
    return id !== undefined && (plan.wants(id) || plan.wants(row.id)) ? [{ ...row, id }] : [];
  });

export const runBareKv = async (
  plan: Plan,
  round: number,
  meter: BaselineMeter,
  samples: Samples,
): Promise<void> => {
  for (const row of bareKvRows(plan)) {
    plan.say(`${row.id} (round ${round + 1} of ${plan.rounds})`);
    const { floors, found } = await meter.around(plan.baselineMs, false, () => measure(plan, row));
    samples.add({ ...found, round, floors });
  }
};

const measure = async (plan: Plan, row: KvRow): ReturnType<typeof steadyRun> => {
  const server = new BareServer(plan.folder);
  try {
    await server.serve(row.command);
    await warmUp(plan, server, row.command);
    return await steadyRun(plan, server, row);
  } finally {
    await server.stop();
  }
};
