/** Three nodes of phxpaxos. Each is a program that the user has written, and bench/README.md says how it answers. */

import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { checkExecuted, type LoadResult } from '../harness/load.ts';
import { usageOf } from '../harness/usage.ts';
import { freePorts } from '../harness/work-dir.ts';
import { Servers } from './servers.ts';

export interface Batching {
  /** The most values of a batch. With 1, the clients call `Propose`. */
  readonly batch: number;
  /** How long a batch waits to be filled. */
  readonly delayMs: number;
}

export interface PhxpaxosLoad extends Batching {
  readonly clients: number;
  readonly valueBytes: number;
  readonly warmMs: number;
  readonly measureMs: number;
}

type Answer = Pick<LoadResult, 'calls' | 'answered' | 'p50Ms' | 'p99Ms' | 'errors' | 'firstError'> & {
  readonly executed: number;
};

const UNBATCHED: Batching = { batch: 1, delayMs: 10 };
/** phxpaxos's own benchmark sets 10 ms, and its default is 20. */
const DELAYS_MS = [3, 10, 30];
/** This limit only detects hangs. */
const ASK_MS = 120_000;

/** The settings that are worth trying. The user of phxpaxos has to choose one, and the best depends on the computer. */
export const batchingsOf = (groups: number, clients: number): Batching[] => {
  const batches = groups === 1 ? [clients] : [1, 3, 5, 10, 100].filter((batch) => batch <= clients);
  return batches.flatMap((batch) =>
    batch === 1 ? [UNBATCHED] : DELAYS_MS.map((delayMs) => ({ batch, delayMs })),
  );
};

export class Phxpaxos {
  readonly #servers: Servers;
  readonly #proposer: ChildProcessWithoutNullStreams;
  readonly #lines: AsyncIterator<string>;

  private constructor(servers: Servers, proposer: ChildProcessWithoutNullStreams) {
    this.#servers = servers;
    this.#proposer = proposer;
    this.#lines = createInterface(proposer.stdout)[Symbol.asyncIterator]();
  }

  static async start(program: string, groups: number, parentFolder: string): Promise<Phxpaxos> {
    const servers = new Servers(parentFolder);
    const ports = (await freePorts(3)).map(String);
    const nodes = ports.map((port) =>
      servers.spawn(program, [port, ports.join(), String(groups), join(servers.folder, port)]),
    );
    await servers.until('the nodes of phxpaxos have printed "ready"', () =>
      Promise.resolve(servers.output.match(/^ready$/gm)?.length === nodes.length),
    );
    return new Phxpaxos(servers, nodes[0]!);
  }

  async load({ clients, batch, delayMs, valueBytes, warmMs, measureMs }: PhxpaxosLoad): Promise<LoadResult> {
    const before = usageOf(this.#servers.pids);
    const request = [clients, batch, delayMs, valueBytes, warmMs, measureMs].map(Math.round);
    const answer = await this.#ask(request.join(' '), warmMs + measureMs + ASK_MS);
    const after = usageOf(this.#servers.pids);
    checkExecuted(answer, answer.executed);
    // The usage is that of all calls, and only some of them were measured.
    const share = answer.calls / answer.answered;
    return {
      ...answer,
      elapsedMs: Math.round(measureMs),
      maxMs: Number.NaN,
      cpuMs: share * (after.cpuMs - before.cpuMs),
      writtenBytes: share * (after.writtenBytes - before.writtenBytes),
    };
  }

  stop(): Promise<void> {
    return this.#servers.stop();
  }

  async #ask(request: string, timeoutMs: number): Promise<Answer> {
    const timer = setTimeout(() => this.#proposer.kill('SIGKILL'), timeoutMs);
    this.#proposer.stdin.write(`${request}\n`);
    const line = await this.#lines.next();
    clearTimeout(timer);
    if (line.done) throw new Error(`the program has not answered "${request}"\n${this.#servers.output}`);
    return JSON.parse(line.value) as Answer;
  }
}
