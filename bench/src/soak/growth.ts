/**
 * Decides whether something keeps growing. The state of a soak has a fixed size, so nothing may. Collections, checkpoints
 * and the load of the machine make each figure swing, but only a leak raises its floor.
 */

export interface ProcessUse {
  /** In MiB: the heap and its buffers after a collection, and the resident memory. */
  readonly heap: number;
  readonly resident: number;
  readonly descriptors: number;
  readonly timers: number;
}

export interface Use extends ProcessUse {
  /** The node's data folder, in MiB. */
  readonly disk: number;
  /** How many backups were made after the oldest file at their destination. Its size and age depend on the load. */
  readonly archive: number;
}

/** By how much each floor may rise. The log is freed in segments of 64 MiB. */
const SLACK: Use = { heap: 24, resident: 150, descriptors: 24, timers: 200, disk: 256, archive: 2 };

export const BACKUPS_KEPT = 2;

/** Up to these values, a figure is still warming up. Backups follow the clock, so a short run can make its first ones late. */
const WARM: Partial<Use> = { archive: BACKUPS_KEPT };

export const figures = Object.keys(SLACK) as (keyof Use)[];

export interface Growth {
  readonly figure: keyof Use;
  readonly from: number;
  readonly to: number;
  readonly isLeak: boolean;
}

/** Compares the lowest values of the second and the last third of a run. The first third warms up. */
export const growthOf = (samples: readonly Use[]): Growth[] => {
  const third = Math.floor(samples.length / 3);
  if (third === 0) throw new RangeError('a soak needs at least three samples');
  return figures.map((figure) => {
    const floorOf = (some: readonly Use[]): number => Math.min(...some.map((sample) => sample[figure]));
    const [from, to] = [floorOf(samples.slice(-2 * third, -third)), floorOf(samples.slice(-third))];
    return { figure, from, to, isLeak: to - Math.max(from, WARM[figure] ?? 0) > SLACK[figure] };
  });
};
