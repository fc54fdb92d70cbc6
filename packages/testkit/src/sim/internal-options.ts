/** The options of a run that only the project's own searches give. */

import type { StateMachine } from '@gaios/sm-base';
import type { Observer } from './cluster/observer.ts';
import type { Phase } from './cluster/phase.ts';
import type { SimNode } from './cluster/sim-node.ts';
import type { LastCheckpoints } from './final-checks.ts';
import type { Scenario } from './scenario.ts';
import type { Workload } from './workload/workload.ts';
import type { World, WorldExtension } from './world.ts';

export type { Phase };

export const WHEN_QUIET = Symbol('when quiet');
export const EXTENSION = Symbol('extension');

/** What tests Gaios itself in one run: the checkers of consensus, and machines for a run that has no class. */
export interface Extension extends WorldExtension {
  /** Called before any node starts. */
  observerOf(world: World): Observer;
  /** The default of the option `workload`. */
  readonly workload: Workload;
  /** These two are called only in a run that has no class. */
  machinesOf(node: SimNode, groupIdx: number): StateMachine[];
  lastCheckpoints(world: World): LastCheckpoints | undefined;
  /** Further fields of the report. */
  readonly counts: object;
}

export interface InternalOptions {
  /** Gives a step that follows all work of the run, while the processes that did this work still run. */
  readonly [WHEN_QUIET]?: (world: World) => Phase;
  /** Called for each run. `hasClass` says whether the options name machines, and `clocksGoOn` that no clock jumps. */
  readonly [EXTENSION]?: (scenario: Scenario, facts: Record<'hasClass' | 'clocksGoOn', boolean>) => Extension;
}
