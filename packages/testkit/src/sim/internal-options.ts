/** The options of a run that only the project's own searches give. */

import type { Phase } from './cluster/phase.ts';
import type { World } from './world.ts';

export type { Phase };

export const WHEN_QUIET = Symbol('when quiet');

export interface InternalOptions {
  /** Gives a step that follows all work of the run, while the processes that did this work still run. */
  readonly [WHEN_QUIET]?: (world: World) => Phase;
}
