/** Adds the search for leftovers to a run of the simulator. */

import { WHEN_QUIET, type InternalOptions, type Phase, type World } from '@gaios/testkit-base/internal';
import type { SimNode } from '../harness/operator.ts';
import { searchForLeftovers, type Searched } from './search.ts';

/** The logs keep growing if they have had another length at each of this many looks in a row. */
const GROWING_LOOKS = 3;

const searchedOf = ({ roster, watcher }: World, simNode: SimNode): Searched[] => {
  const { node, process, isUp, disk, machineClock } = simNode;
  if (!isUp || node === undefined || process === undefined) return [];
  const lengths: number[] = [];
  // A replica that has no part in its group keeps asking for one.
  const isLeftOut = (groupIdx: number): boolean =>
    simNode.position(groupIdx) !== undefined && !roster.isBound(simNode, groupIdx);
  const isAtWork = (): boolean => {
    lengths.push(watcher.logs.reduce((sum, { length }) => sum + length, 0));
    const isGrowing = new Set(lengths.slice(-GROWING_LOOKS)).size === GROWING_LOOKS;
    return isGrowing || [...watcher.logs.keys()].some(isLeftOut);
  };
  const paths = (): string[] => disk.volume?.paths() ?? [];
  const isRunning = (): boolean => simNode.isUp && simNode.process === process;
  return [{ node, isRunning, paths, timers: () => machineClock.timersOf(process), isAtWork, isLeftOut }];
};

const phaseOf = (world: World, looksInside: boolean): Phase => {
  let isAllGone: ReturnType<typeof searchForLeftovers>;
  return {
    name: 'nothing may be left over',
    // The search has a limit of its own. This one is for a cluster that breaks meanwhile.
    limitMs: 900_000,
    begin: () => {
      const nodes = world.living.flatMap((node) => searchedOf(world, node));
      isAllGone = searchForLeftovers(nodes, { looksInside, startMs: world.nowMs });
    },
    lacks: () => (isAllGone(world.nowMs) ? undefined : 'something is left over'),
  };
};

export const withLeftoverCheck = (looksInside: boolean): InternalOptions => ({
  [WHEN_QUIET]: (world) => phaseOf(world, looksInside),
});
