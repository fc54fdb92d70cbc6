/** What one sample of a row works with: its size, its random inputs, a folder, and all that it has started. */

import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { commandOf } from '../harness/builds.ts';
import type { Peers } from '../harness/programs.ts';
import { ownCpuMs } from '../harness/usage.ts';
import { makeFolder, removeFolder } from '../harness/work-dir.ts';

export interface Setting {
  readonly size: number;
  /** Scenes with the same seed draw the same inputs. */
  readonly seed: string;
  /** The CPU time for which a row of calls makes calls before it is timed. */
  readonly warmMs: number;
  readonly peers: Peers;
  readonly parentFolder: string;
}

/** By size and name. A row has a process of its own, which removes them when it ends. */
const keptFolders = new Map<string, string>();

export class Scene {
  readonly size: number;
  readonly warmMs: number;
  readonly peers: Peers;
  readonly #folder: string;
  readonly #cleanUps: (() => unknown)[] = [];
  readonly #pids: number[] = [];
  #random: number;

  constructor({ size, seed, warmMs, peers, parentFolder }: Setting) {
    this.size = size;
    this.warmMs = warmMs;
    this.peers = peers;
    this.#folder = makeFolder(parentFolder);
    this.#random = createHash('sha256').update(seed).digest().readInt32LE() || 1;
  }

  /** The other processes whose CPU time counts. */
  get pids(): readonly number[] {
    return this.#pids;
  }

  /** A path in the scene's folder, which is removed afterwards. */
  path(...names: string[]): string {
    return join(this.#folder, ...names);
  }

  /** A folder with inputs that are slow to make. The first sample of this size fills it, and all may only read it. */
  async kept(name: string, fill: (folder: string) => unknown): Promise<string> {
    const key = `${this.size}/${name}`;
    if (!keptFolders.has(key)) {
      const folder = makeFolder(dirname(this.#folder));
      await fill(folder);
      keptFolders.set(key, folder);
    }
    return keptFolders.get(key)!;
  }

  /** A random integer from 0 to `bound - 1` (xorshift32). */
  below(bound: number): number {
    this.#random ^= this.#random << 13;
    this.#random ^= this.#random >>> 17;
    this.#random ^= this.#random << 5;
    return Math.floor(((this.#random >>> 0) / 2 ** 32) * bound);
  }

  /** Random lower-case letters. */
  text(length: number): string {
    const letters = Buffer.allocUnsafe(length);
    for (let at = 0; at < length; at++) letters[at] = 97 + this.below(26);
    return letters.toString('latin1');
  }

  /** Runs after the sample, the last one first. */
  defer(cleanUp: () => unknown): void {
    this.#cleanUps.push(cleanUp);
  }

  /** Counts the CPU time of servers, and stops them after the sample. That of `exec` and `gaios` counts by itself. */
  adopt(servers: { readonly pids: readonly number[]; stop(): Promise<void> }): void {
    this.#pids.push(...servers.pids);
    this.defer(() => servers.stop());
  }

  /** Runs a program in the scene's folder. Resolves with its output, and rejects unless it exits with 0. */
  async exec(program: string, args: readonly string[], variables: NodeJS.ProcessEnv = {}): Promise<string> {
    const options = { cwd: this.#folder, env: { ...process.env, ...variables }, maxBuffer: 2 ** 28 };
    return (await promisify(execFile)(program, args, options)).stdout;
  }

  gaios(args: readonly string[], variables?: NodeJS.ProcessEnv): Promise<string> {
    return this.exec(process.execPath, [commandOf({ name: 'Gaios' }), ...args], variables);
  }

  async close(): Promise<void> {
    for (const cleanUp of this.#cleanUps.toReversed()) await cleanUp();
    await removeFolder(this.#folder);
  }
}

/** Makes `count` calls, of which `callers` are under way at a time. */
export const inFlight = async (
  count: number,
  callers: number,
  call: (at: number, caller: number) => unknown,
): Promise<void> => {
  let next = 0;
  const loop = async (_: unknown, caller: number): Promise<void> => {
    while (next < count) await call(next++, caller);
  };
  await Promise.all(Array.from({ length: callers }, loop));
};

/** The calls of each caller between two looks at the clock. */
const WARM_CALLS_EACH = 10;
/** On a fast computer, more could fill a queue, or a group's table of idempotency keys or request ids. */
const WARM_CALLS_MAX = 50_000;

/**
 * Makes calls for `scene.warmMs` of CPU time, and resolves with their number. The command starts a process for each call, so it never
 * gets warm.
 */
export const warmUp = async (
  scene: Scene,
  via: string,
  callers: number,
  call: () => unknown,
): Promise<number> => {
  const endMs = ownCpuMs() + (via === 'command' ? 0 : scene.warmMs);
  let count = 0;
  for (; ownCpuMs() < endMs && count < WARM_CALLS_MAX; count += WARM_CALLS_EACH * callers)
    await inFlight(WARM_CALLS_EACH * callers, callers, call);
  return count;
};

export const listOf = <T>(length: number, make: (at: number) => T): T[] =>
  Array.from({ length }, (_, at) => make(at));

/** Asks every few milliseconds. The time limit of the row ends a wait in vain. */
export const waitUntil = async (isSo: () => boolean | Promise<boolean>): Promise<void> => {
  while (!(await isSo())) await sleep(5);
};
