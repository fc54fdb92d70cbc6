/** Chooses the fewest nodes with which every group has to serve. */

import { boundStorage, isInitial, type Configuration } from '@gaios/core';
import type { SeededRandom } from '../../ports/seeded-random.ts';
import type { ChosenLog } from '../cluster/chosen-log.ts';
import { votersIn } from '../cluster/roster.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import type { World } from './world.ts';

/** The share of the runs that prefer the nodes that have missed most. */
const PREFER_STALE = 0.75;

export const isIntact = ({ lost, off, isAway, isImpaired }: SimNode): boolean =>
  !lost && !off && !isAway && !isImpaired;

/** Chooses the nodes of a bare majority. Returns none if even all intact nodes are no majority. */
export const chooseMajority = ({ nodes, watcher }: World, random: SeededRandom): SimNode[] => {
  const { logs } = watcher;
  const prefersStale = random.chance(PREFER_STALE);
  const knowledge = (node: SimNode): number =>
    prefersStale ? logs.reduce((sum, log) => sum + chosenUpTo(log, node), 0) : 0;
  const ranked = nodes
    .filter(isIntact)
    .map((node) => ({ node, rank: knowledge(node) + random.next() }))
    .toSorted((a, b) => b.rank - a.rank);
  let chosen = ranked.map(({ node }) => node);
  if (!isMajority(logs, chosen)) return [];
  for (const { node } of ranked) {
    const others = chosen.filter((each) => each !== node);
    if (isMajority(logs, others)) chosen = others;
  }
  return chosen.toSorted((a, b) => a.nodeId - b.nodeId);
};

/**
 * Whether the nodes are a majority of every group. If none of them knows that a change of the members is chosen, they
 * must also be a majority of the members before it, since only those can find that out.
 */
export const isMajority = (logs: readonly ChosenLog[], nodes: readonly SimNode[]): boolean =>
  logs.every((log) => {
    const known = Math.max(0, ...nodes.map((node) => chosenUpTo(log, node)));
    const earlier = log.applied.filter(({ after }) => after.version > known).map(({ before }) => before);
    // A node that has left the group may have deleted its replica.
    const holders = nodes.filter(({ nodeId, disk }) => log.holds(nodeId, disk.storageId, 1));
    return isQuorum(log.configuration, nodes) && earlier.every((each) => isQuorum(each, holders));
  });

const chosenUpTo = (log: ChosenLog, { nodeId, disk }: SimNode): number =>
  log.chosenUpTo(nodeId, disk.storageId);

const isQuorum = (configuration: Configuration, nodes: readonly SimNode[]): boolean => {
  const { members, outgoing = members } = configuration;
  const bound = nodes.filter(({ nodeId, disk }) => boundStorage(configuration, nodeId) === disk.storageId);
  return (
    !isInitial(configuration) &&
    [members, outgoing]
      .map(votersIn)
      .every((voters) => 2 * bound.filter(({ nodeId }) => voters.includes(nodeId)).length > voters.length)
  );
};
