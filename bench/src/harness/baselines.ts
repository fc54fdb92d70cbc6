/**
 * The baselines: what the machine itself can do at this moment. They tell how fast its disk was. They are measured
 * around each block of rows, because the disks of virtual machines are faster in one minute than in the next.
 */

import { join } from 'node:path';
import { Child } from './child.ts';
import type { AppendOptions, BaselineResult } from './baseline-child.ts';
import { mean } from './statistics.ts';
import { makeFolder, removeFolder } from './work-dir.ts';

export interface Baselines {
  /** Appends of 100 B, each with fdatasync, one process. */
  readonly fsync: BaselineResult;
  /** 100 B over a bare WebSocket and back, one message at a time, between two processes. */
  readonly echo: BaselineResult;
  /**
   * Bytes per second that each of three processes appends and syncs at the same time, 100 KB each time; NaN if not
   * measured.
   */
  readonly largeBytesPerSecond: number;
}

export const LARGE_BYTES = 100 * 1024;
const SMALL_BYTES = 100;
/**
 * Time limit in addition to the measuring time. It only detects hangs, because machines may be paused and disks may
 * stall.
 */
const ASK_MS = 120_000;

export class BaselineMeter {
  readonly #folder: string;
  readonly #children: readonly Child[];
  #echoPort: number | undefined;
  #last: Baselines | undefined;

  constructor(parentFolder: string) {
    this.#folder = makeFolder(parentFolder);
    this.#children = [1, 2, 3].map(
      (id) => new Child(new URL('baseline-child.js', import.meta.url), `baseline process ${id}`),
    );
  }

  /**
   * Runs a block of rows. Returns what it found, and the mean of the baselines before and after it. The baselines after
   * one block are also those before the next.
   */
  async around<T>(
    measureMs: number,
    withLarge: boolean,
    work: () => Promise<T>,
  ): Promise<{ floors: Baselines; found: T }> {
    const last = this.#last;
    const isUsable = last !== undefined && (!withLarge || !Number.isNaN(last.largeBytesPerSecond));
    const before = isUsable ? last : await this.#measure(measureMs, withLarge);
    const found = await work();
    this.#last = await this.#measure(measureMs, withLarge);
    return { floors: between(before, this.#last), found };
  }

  async #measure(measureMs: number, withLarge: boolean): Promise<Baselines> {
    const [first, second] = this.#children as [Child, Child, Child];
    this.#echoPort ??= await first.ask<number>('echoServer', null, ASK_MS);
    const fsync = await this.#append(first, 0, SMALL_BYTES, measureMs);
    const echoOptions = { port: this.#echoPort, bytes: SMALL_BYTES, measureMs: measureMs / 2 };
    const echo = await second.ask<BaselineResult>('echo', echoOptions, ASK_MS + measureMs);
    const large = withLarge
      ? await Promise.all(this.#children.map((child, at) => this.#append(child, at, LARGE_BYTES, measureMs)))
      : [];
    return { fsync, echo, largeBytesPerSecond: mean(large.map(({ rate }) => rate)) * LARGE_BYTES };
  }

  async close(): Promise<void> {
    await Promise.all(this.#children.map((child) => child.stop()));
    await removeFolder(this.#folder);
  }

  #append(child: Child, at: number, bytes: number, measureMs: number): Promise<BaselineResult> {
    const options: AppendOptions = { file: join(this.#folder, `append-${at}`), bytes, measureMs };
    return child.ask('append', options, ASK_MS + measureMs);
  }
}

const middle = (a: BaselineResult, b: BaselineResult): BaselineResult => ({
  rate: (a.rate + b.rate) / 2,
  p50Ms: (a.p50Ms + b.p50Ms) / 2,
});

const between = (before: Baselines, after: Baselines): Baselines => ({
  fsync: middle(before.fsync, after.fsync),
  echo: middle(before.echo, after.echo),
  largeBytesPerSecond: (before.largeBytesPerSecond + after.largeBytesPerSecond) / 2,
});

/** For rows without baselines, such as `parts`. */
export const noBaselines: Baselines = {
  fsync: { rate: Number.NaN, p50Ms: Number.NaN },
  echo: { rate: Number.NaN, p50Ms: Number.NaN },
  largeBytesPerSecond: Number.NaN,
};
