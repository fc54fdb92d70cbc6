/** A program that embeds a node with `discover` and one typed machine. */

import { Node, StrictMachine } from 'gaios';
import { serveChild } from '../harness/serve-child.ts';

class Counter extends StrictMachine {
  static readonly smId = 1;
  state = { count: 0 };
  add = this.command(() => ++this.state.count);
}

export interface Use {
  /** Of all threads, since the start. */
  readonly cpuMs: number;
  /** How often a thread has gone to sleep, since the start. */
  readonly wakings: number;
  readonly residentBytes: number;
}

serveChild({
  start: async (options: { discover: string[]; address: string; dataDir: string }) => {
    const node = await Node.run({
      ...options,
      secret: 'the secret of this benchmark',
      stateMachines: () => [new Counter()],
    });
    await node.machine(Counter).add();
  },
  use: (): Use => {
    const { user, system } = process.cpuUsage();
    const wakings = process.resourceUsage().voluntaryContextSwitches;
    return { cpuMs: (user + system) / 1_000, wakings, residentBytes: process.memoryUsage.rss() };
  },
});
