/** What a row of `bench wide` is. Each file in rows/ exports a list of them, named `rows`. */

import { readdirSync } from 'node:fs';
import type { Peer } from '../harness/programs.ts';
import type { Scene } from './scene.ts';

export interface Work {
  /** The part that is timed. */
  run(): unknown;
  /** Throws unless the work was done, and done right. Not timed. */
  check(): unknown;
  /** The number by which the cost is divided. Default: the size. Name a constant if the work must not grow with the size. */
  readonly items?: number;
}

/** Sets up fresh work of `scene.size`. Not timed. */
export type Prepare = (scene: Scene) => Work | Promise<Work>;

export interface Baseline {
  readonly name: string;
  /** The programs that the user must have named. */
  readonly needs?: readonly Peer[];
  readonly prepare: Prepare;
}

export interface Row {
  /** The feature, its variant if it has any, and the interface: `command/sqlite/http`. */
  readonly id: string;
  /** What one item is: `call`, `row`, `MB`. */
  readonly item: string;
  /** The usual size. The row also runs at ten times this size, which should take under a second. */
  readonly size: number;
  readonly prepare: Prepare;
  /** The same work without Gaios, or without the feature. The first one that can run here is taken. */
  readonly baselines: readonly Baseline[];
  /** Whether a node does this work beside its calls, so that it must not hold the event loop. */
  readonly isBackground?: boolean;
}

/** Read from the sources, because a build keeps the files that were deleted. */
export const rowFiles = (): string[] =>
  readdirSync(new URL('../../src/wide/rows', import.meta.url))
    .filter((name) => !name.endsWith('.test.ts'))
    .map((name) => name.replace(/\.ts$/, ''));

export const rowsOf = async (file: string): Promise<readonly Row[]> =>
  ((await import(`./rows/${file}.js`)) as { rows: readonly Row[] }).rows;
