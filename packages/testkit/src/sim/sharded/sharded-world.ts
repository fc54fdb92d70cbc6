/** The part of the simulated world that the checks of a sharded service use. */

import type { VirtualClock } from '../../ports/virtual-clock.ts';
import type { Roster } from '../cluster/roster.ts';
import type { Routes } from '../cluster/routes.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import type { SlotMover } from '../cluster/slot-mover.ts';
import type { Watcher } from '../cluster/watcher.ts';

export interface ShardedWorld {
  readonly clock: VirtualClock;
  readonly nowMs: number;
  readonly groupCount: number;
  readonly living: readonly SimNode[];
  readonly roster: Roster;
  readonly watcher: Watcher;
  readonly routes: Routes;
  readonly slotMover: SlotMover;
}
