/** Starts the processes of the bare data path (path.ts) and sends them requests. */

import { join } from 'node:path';
import { Child } from '../harness/child.ts';
import type { LoadOptions, LoadResult } from '../harness/load.ts';
import { makeFolder, removeFolder } from '../harness/work-dir.ts';

/** Time limit of a request, in addition to its measuring time. The processes write their files first. */
const ASK_MS = 30_000;

/** The three processes. The first one leads. */
export class BarePath {
  readonly #folder: string;
  readonly #children: readonly Child[];

  constructor(parentFolder: string) {
    this.#folder = makeFolder(parentFolder);
    this.#children = [1, 2, 3].map(
      (id) => new Child(new URL('child.js', import.meta.url), `bare process ${id}`),
    );
  }

  async start(): Promise<void> {
    const [leader, ...followers] = this.#children;
    const file = (id: number): string => join(this.#folder, `log-${id}`);
    const ports = await Promise.all(
      followers.map((child, at) => child.ask<number>('follow', { file: file(at + 2) }, ASK_MS)),
    );
    await leader?.ask('lead', { file: file(1), ports }, ASK_MS);
  }

  async load(options: Pick<LoadOptions, 'clients' | 'warmMs' | 'measureMs'>): Promise<LoadResult> {
    const [leader] = this.#children as [Child];
    const timeoutMs = ASK_MS + options.warmMs + options.measureMs;
    return leader.ask('load', { ...options, groups: 1, pids: this.pids }, timeoutMs);
  }

  /** Returns the port at which `redis-benchmark` is answered. */
  serve(command: 'set' | 'get'): Promise<number> {
    const [leader] = this.#children as [Child];
    return leader.ask<number>('serve', command, ASK_MS);
  }

  get pids(): readonly number[] {
    return this.#children.map(({ pid }) => pid);
  }

  async stop(): Promise<void> {
    await Promise.all(this.#children.map((child) => child.stop()));
    await removeFolder(this.#folder);
  }
}
