/** Rows `kv/bare/…`: the same `redis-benchmark` against the bare data path. */

import { BarePath } from '../bare/processes.ts';
import type { BaselineMeter } from '../harness/baselines.ts';
import { steadyRun, warmUp, type KvLoad, type Served } from './rows.ts';
import type { Plan } from '../harness/plan.ts';
import type { Samples } from '../harness/samples.ts';
import { endedChildrenCpuMs, usageOf, type Usage } from '../harness/usage.ts';

class BareServer implements Served {
  port = 0;
  readonly #path: BarePath;

  constructor(folder: string) {
    this.#path = new BarePath(folder);
  }

  async serve(command: KvLoad['command']): Promise<void> {
    await this.#path.start();
    this.port = await this.#path.serve(command);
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

const rows: readonly KvLoad[] = [
  { id: 'kv/bare/set/c100', command: 'set', connections: 100, pipeline: 1 },
  { id: 'kv/bare/set/c100-P16', command: 'set', connections: 100, pipeline: 16 },
  { id: 'kv/bare/get/c100', command: 'get', connections: 100, pipeline: 1 },
];

export const bareKvRows = (plan: Plan): KvLoad[] => rows.filter(({ id }) => plan.wants(id));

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

const measure = async (plan: Plan, row: KvLoad): ReturnType<typeof steadyRun> => {
  const server = new BareServer(plan.folder);
  try {
    await server.serve(row.command);
    await warmUp(plan, server, row.command);
    return await steadyRun(plan, server, row);
  } finally {
    await server.stop();
  }
};
