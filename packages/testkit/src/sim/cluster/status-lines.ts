/** Describes a cluster that does not get on, for the message of a failed run. */

import type { SimNode } from './sim-node.ts';
import type { Watcher } from './watcher.ts';

interface Cluster {
  readonly living: readonly SimNode[];
  readonly watcher: Watcher;
}

/** The configuration of each group, and how far each node is. */
export const statusLines = ({ living, watcher }: Cluster): string[] => {
  const nodes = living.map(({ nodeId, node, isUp }) => {
    if (!isUp || node === undefined) return `node ${nodeId} does not run`;
    const groups = node
      .status()
      .groups.map(
        ({ groupIdx, state, reason, leader, ballot, chosenUpTo, executedUpTo, checksum, pendingProposals }) =>
          `  ${groupIdx}: ${state} ${reason ?? ''} leader ${leader} at ${ballot}, chosen ${chosenUpTo}, executed ${executedUpTo} ${checksum}, pending ${pendingProposals}`,
      );
    return `node ${nodeId}\n${groups.join('\n')}`;
  });
  return [
    ...watcher.logs.map(
      ({ configuration }, groupIdx) => `group ${groupIdx}: ${JSON.stringify(configuration)}`,
    ),
    ...nodes,
  ];
};
