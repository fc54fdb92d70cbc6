/** The parts of the simulated world that the phase of the majority uses. */

import type { Pace } from '../cluster/pace.ts';
import type { Operator } from '../cluster/operator.ts';
import type { Roster } from '../cluster/roster.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import type { Watcher } from '../cluster/watcher.ts';
import type { FaultyWorld } from '../faults/fault.ts';

export interface World extends FaultyWorld {
  readonly nodes: readonly SimNode[];
  readonly living: readonly SimNode[];
  node(nodeId: number): SimNode;
  readonly roster: Roster;
  readonly operator: Operator;
  readonly watcher: Watcher;
  readonly pace: Pace;
  readonly sendRate: number;
}
