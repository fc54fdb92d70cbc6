/**
 * The table of all kinds of faults, and the drawing of faults for a run. A quorum can always recover in the end: cut
 * links are restored, stopped nodes start again, and no more nodes are lost for good than a majority of the voters
 * survives. Before every group is bootstrapped on every disk, no node may be lost at all. That is decided during the run.
 */

import type { SeededRandom } from '../../ports/seeded-random.ts';
import { checkpointFaults } from './checkpoint.ts';
import { clockFaults } from './clock.ts';
import type { FaultPlan, FaultRow } from './fault.ts';
import { leaseFaults } from './lease.ts';
import { networkFaults } from './network.ts';
import { processFaults } from './process.ts';
import { lostDiskFaults } from './lost-disk.ts';
import { machineFaults } from './state-machine.ts';
import { membershipFaults } from './membership.ts';
import { moveFaults } from './moves.ts';
import { losable, type Shape } from '../cluster/shape.ts';
import { slotFaults } from './slots.ts';
import { storageFaults } from './storage.ts';

export const faultAtlas = {
  ...networkFaults,
  ...processFaults,
  ...storageFaults,
  ...clockFaults,
  ...leaseFaults,
  ...lostDiskFaults,
  ...membershipFaults,
  ...moveFaults,
  ...checkpointFaults,
  ...machineFaults,
  ...slotFaults,
};

export type FaultKind = keyof typeof faultAtlas;

export interface Fault extends FaultPlan {
  readonly kind: FaultKind;
}

export const faultKinds = Object.keys(faultAtlas) as FaultKind[];

/** Faults that need spare machines, for runs in which the membership changes. */
export const changeKinds = Object.keys({ ...lostDiskFaults, ...membershipFaults }) as FaultKind[];
/** Those of them that lose or swap disks. */
export const lostDiskKinds = Object.keys(lostDiskFaults) as FaultKind[];
/** Moves of replicas, for runs with `moves`. */
export const moveKinds = Object.keys(moveFaults) as FaultKind[];
/** Faults of checkpoints and their files, for runs that make checkpoints. */
export const checkpointKinds = Object.keys(checkpointFaults) as FaultKind[];
/** Faults of state machines, which runs draw apart from the others. */
export const machineKinds = Object.keys(machineFaults) as FaultKind[];
/** Moves of slots, for runs with `slots`. */
export const slotKinds = Object.keys(slotFaults) as FaultKind[];
/** All other faults. */
export const plainKinds = faultKinds.filter(
  (kind) =>
    ![changeKinds, moveKinds, checkpointKinds, machineKinds, slotKinds].some((kinds) => kinds.includes(kind)),
);

export const faultRow = (kind: FaultKind): FaultRow => faultAtlas[kind];

export interface FaultOptions {
  /** Default: all kinds that need no spare machines, moves or checkpoints. */
  readonly kinds?: readonly FaultKind[];
  /** Mean time between two faults, ms. Default 700. */
  readonly everyMs?: number;
}

/** Default mean time between two faults, ms. */
export const EVERY_MS = 700;

export const drawFaults = (random: SeededRandom, shape: Shape, options: FaultOptions = {}): Fault[] => {
  const { kinds = plainKinds, everyMs = EVERY_MS } = options;
  const rows = kinds.map((kind) => ({ kind, row: faultRow(kind) }));
  const total = rows.reduce((sum, { row }) => sum + row.weight, 0);
  const lost = new Set<number>();
  const faults: Fault[] = [];
  if (total === 0) return faults;
  // The first fault may come while the groups are still being bootstrapped.
  for (let atMs = random.between(0, 2 * everyMs); atMs < shape.simulatedMs;) {
    let draw = random.between(0, total);
    const { kind, row } = rows.find(({ row: { weight } }) => (draw -= weight) < 0) ?? rows[0]!;
    const plan = row.draw(random, shape);
    if (row.permanent !== true || mayAlsoLose(lost, plan.nodes[0] ?? 0, shape))
      faults.push({ kind, atMs, ...plan });
    atMs += random.between(0, 2 * everyMs);
  }
  return faults;
};

/** Whether this node may be lost, too. If so, it is counted as lost. */
const mayAlsoLose = (lost: Set<number>, nodeId: number, { voters }: Shape): boolean => {
  if (lost.has(nodeId)) return false;
  const lostVoters = [...lost].filter((id) => id <= voters).length;
  if (nodeId <= voters && lostVoters >= losable(voters)) return false;
  lost.add(nodeId);
  return true;
};
