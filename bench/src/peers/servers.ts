/** The processes of a cluster that are programs of their own, and their folder. They never outlive this process. */

import { execFile, spawn, type ChildProcess, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { chownSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { childrenOf } from '../harness/usage.ts';
import { makeFolder, removeFolder } from '../harness/work-dir.ts';

export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

interface ServersOptions {
  /** The user that gets the folder, and runs the programs in it. Default: this one. */
  readonly owner?: Owner | undefined;
  /** Default: SIGKILL. */
  readonly stopSignal?: NodeJS.Signals;
}

/** This limit only detects hangs. */
const START_MS = 60_000;
const POLL_MS = 200;
const OUTPUT_KEPT = 4_000;

/** Servers take settings from variables, with which a run could silently do without fsync. */
const environment = (): NodeJS.ProcessEnv => ({
  ...Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(ETCD|RESTATE|PG|GAIOS_)/.test(name)),
  ),
  DO_NOT_TRACK: 'true',
});

const living = new Map<ChildProcess, NodeJS.Signals>();
process.prependListener('exit', () => {
  for (const [server, signal] of living) server.kill(signal);
});

export class Servers {
  readonly folder: string;
  readonly #processes: ChildProcess[] = [];
  readonly #stopSignal: NodeJS.Signals;
  readonly #options: Partial<Owner> & { readonly env: NodeJS.ProcessEnv; readonly cwd?: string };
  #output = '';

  constructor(parentFolder: string, { owner, stopSignal = 'SIGKILL' }: ServersOptions = {}) {
    this.folder = makeFolder(resolve(parentFolder));
    if (owner !== undefined) chownSync(this.folder, owner.uid, owner.gid);
    this.#stopSignal = stopSignal;
    this.#options = { env: environment(), ...(owner && { ...owner, cwd: this.folder }) };
  }

  get ownPids(): number[] {
    return this.#processes.map(({ pid = -1 }) => pid);
  }

  /** The servers, and the processes that they have started so far. */
  get pids(): number[] {
    return this.ownPids.flatMap((pid) => [pid, ...childrenOf(pid)]);
  }

  /** The end of what the servers have printed. */
  get output(): string {
    return this.#output;
  }

  /** Runs a tool to its end. */
  async run(program: string, args: readonly string[]): Promise<void> {
    await promisify(execFile)(program, args, { ...this.#options, timeout: START_MS });
  }

  spawn(
    program: string,
    args: readonly string[],
    variables: NodeJS.ProcessEnv = {},
  ): ChildProcessWithoutNullStreams {
    const server = spawn(program, args, { ...this.#options, env: { ...this.#options.env, ...variables } });
    const keep = (said: Buffer | string): void => {
      this.#output = (this.#output + said.toString()).slice(-OUTPUT_KEPT);
    };
    this.#processes.push(server);
    living.set(server, this.#stopSignal);
    server.on('exit', () => living.delete(server));
    server.on('error', (error) => {
      living.delete(server);
      keep(`${error.message}\n`);
    });
    server.stdout.on('data', keep);
    server.stderr.on('data', keep);
    server.stdin.on('error', (error) => keep(`${error.message}\n`));
    return server;
  }

  /** Asks until the answer is true. If a server ends or the time is up, stops all and throws with their output. */
  async until(what: string, isSo: () => Promise<boolean>): Promise<void> {
    const endMs = performance.now() + START_MS;
    while (performance.now() < endMs && this.#processes.every((server) => living.has(server))) {
      if (await isSo().catch(() => false)) return;
      await sleep(POLL_MS);
    }
    await this.stop();
    throw new Error(`waited in vain until ${what}\n${this.#output}`);
  }

  /** Waits until an HTTP server on loopback gives any answer. */
  untilHttp(port: number): Promise<void> {
    const ask = (): Promise<Response> => fetch(`http://127.0.0.1:${port}/`, { method: 'HEAD' });
    return this.until(`port ${port} answers`, () => ask().then(() => true));
  }

  async stop(): Promise<void> {
    const running = this.#processes.filter((server) => living.has(server));
    const ends = running.map((server) => once(server, 'exit'));
    for (const server of running) server.kill(this.#stopSignal);
    await Promise.all(ends);
    await removeFolder(this.folder);
  }
}
