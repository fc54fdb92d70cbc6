/** The meter's end of probe.ts: adds up what the processes of one side have used. */

import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { makeFolder, removeFolder } from '../harness/work-dir.ts';
import type { Cost } from './verdict.ts';

interface Probe {
  readonly socket: Socket;
  readonly lines: AsyncIterator<string>;
}

const ask = async ({ socket, lines }: Probe): Promise<Cost> => {
  socket.write('?');
  const line = await lines.next();
  if (line.done === true) throw new Error('a process has ended');
  return JSON.parse(line.value) as Cost;
};

export class Probes {
  readonly #folder: string;
  #probes: Probe[] = [];
  #last: Cost = { us: 0, bytes: 0 };

  constructor(parentFolder: string) {
    this.#folder = makeFolder(parentFolder);
  }

  /** Node's flags for each process of the side. */
  get flags(): string[] {
    const probe = new URL('probe.js', import.meta.url);
    probe.searchParams.set('folder', this.#folder);
    return ['--import', probe.href];
  }

  connect(pids: readonly number[]): void {
    this.#probes = pids.map((pid) => {
      const socket = connect(join(this.#folder, String(pid)));
      return { socket, lines: createInterface(socket)[Symbol.asyncIterator]() };
    });
  }

  /** What all processes have used since the last reading. That includes the work that they had put off. */
  async read(): Promise<Cost> {
    const before = this.#last;
    const costs = await Promise.all(this.#probes.map(ask));
    const sumOf = (field: keyof Cost): number => costs.reduce((sum, cost) => sum + cost[field], 0);
    this.#last = { us: sumOf('us'), bytes: sumOf('bytes') };
    return { us: this.#last.us - before.us, bytes: this.#last.bytes - before.bytes };
  }

  async close(): Promise<void> {
    for (const { socket } of this.#probes) socket.destroy();
    await removeFolder(this.#folder);
  }
}
