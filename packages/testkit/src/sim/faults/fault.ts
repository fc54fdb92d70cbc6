/**
 * Defines what a fault is: plain data in a scenario, and a row in a table that draws, begins and ends faults of its
 * kind.
 */

import type { UnderWay } from '../../ports/memory-disk.ts';
import type { SeededRandom } from '../../ports/seeded-random.ts';
import { nodeIdsOf, type Shape } from '../cluster/shape.ts';
import type { FaultyNode, FaultyWorld, Undo } from './faulty-world.ts';

/**
 * All kinds of faults have the same fields, so that a scenario is plain data. The row of a kind defines what `amount`
 * means.
 */
export interface FaultPlan {
  readonly atMs: number;
  readonly durationMs: number;
  /** The affected nodes, or a group (`FaultRow.namesGroup`). The order matters for some kinds. */
  readonly nodes: readonly number[];
  readonly amount: number;
  /** What happens to commits under way if the fault ends a process. */
  readonly underWay?: UnderWay;
}

export type { FaultyWorld, Undo };

/** What a row draws. `drawFaults` adds the time. */
export type FaultDraw = Omit<FaultPlan, 'atMs'>;

export interface FaultRow {
  /** What the fault does, and what `amount` means. */
  readonly does: string;
  /** How often this kind is drawn, relative to the other kinds of the run. */
  readonly weight: number;
  /** The node is lost for good. No more such faults are drawn than a quorum survives. */
  readonly permanent?: true;
  /** `nodes` holds the index of a group, not node ids: the fault affects whoever leads that group. */
  readonly namesGroup?: true;
  draw(random: SeededRandom, shape: Shape): FaultDraw;
  /** Begins the fault. Returns a function that ends it, or undefined if the fault cannot be applied now. */
  begin(world: FaultyWorld, plan: FaultPlan): (() => void) | undefined;
}

export const drawUnderWay = (random: SeededRandom): UnderWay =>
  random.chance(0.5) ? 'lost' : random.chance(0.5) ? 'kept' : random.below(3);

/** Draws up to `count` different nodes, in random order. */
export const drawNodes = (random: SeededRandom, shape: Shape, count: number): number[] => {
  const left = nodeIdsOf(shape);
  const picked: number[] = [];
  while (picked.length < count && left.length > 0) {
    picked.push(...left.splice(random.below(left.length), 1));
  }
  return picked;
};

/** Draws what a fault affects. */
type Target = (random: SeededRandom, shape: Shape) => number[];

export const oneNode: Target = (random, shape) => drawNodes(random, shape, 1);
export const twoNodes: Target = (random, shape) => drawNodes(random, shape, 2);
export const oneOrTwoNodes: Target = (random, shape) => drawNodes(random, shape, 1 + random.below(2));
export const someNodes: Target = (random, shape) =>
  drawNodes(random, shape, 1 + random.below(nodeIdsOf(shape).length));
export const allNodes: Target = (random, shape) => drawNodes(random, shape, nodeIdsOf(shape).length);
export const oneGroup: Target = (random, { groups }) => [random.below(groups)];

/** The `draw` of most rows: a duration within a range, then the target, then the amount. */
export const drawing =
  (target: Target, rangeMs: readonly [number, number], amount?: (random: SeededRandom) => number) =>
  (random: SeededRandom, shape: Shape): { durationMs: number; nodes: number[]; amount: number } => ({
    durationMs: random.between(...rangeMs),
    nodes: target(random, shape),
    amount: amount?.(random) ?? 0,
  });

/** Draws the node for a duration and an amount that are drawn already. */
export const onOne = (random: SeededRandom, shape: Shape, durationMs: number, amount: number): FaultDraw => ({
  durationMs,
  nodes: drawNodes(random, shape, 1),
  amount,
});

export const undoAll = (undos: readonly Undo[]) => (): void => {
  for (const undo of undos) undo();
};

export const restart = (node: FaultyNode, underWay: UnderWay | undefined): void => {
  node.crash(underWay);
  node.boot();
};

/** The steps of one fault. At its end, all of them are undone, and steps that have not run yet are cancelled. */
export class Steps {
  readonly #world: FaultyWorld;
  readonly #undos: Undo[] = [];

  constructor(world: FaultyWorld) {
    this.#world = world;
  }

  after(ms: number, step: () => void): void {
    const timer = this.#world.clock.setTimer(ms, step);
    this.#undos.push(() => timer.cancel());
  }

  undo(undo: Undo): void {
    this.#undos.push(undo);
  }

  readonly end: Undo = () => {
    for (const undo of this.#undos.splice(0)) undo();
  };
}
