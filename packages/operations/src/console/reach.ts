/**
 * Which nodes reach each other. A node knows that of its own links, and each heartbeat names the nodes that its sender
 * supports, and so hears.
 */

import type { Link, NodeRow } from './data.ts';

/** Whether `from` hears `to`. Undefined: this node does not hear `from`, and so cannot know. */
export type Reaches = (from: number, to: number) => boolean | undefined;

export const linksOf = (nodeIds: readonly number[], reaches: Reaches): Link[] =>
  nodeIds.flatMap((one, at) =>
    nodeIds.slice(at + 1).map((other): Link => {
      const ends = [reaches(one, other), reaches(other, one)];
      const known = ends.includes(true) ? 'up' : 'unknown';
      return { between: [one, other], state: ends.includes(false) ? 'down' : known };
    }),
  );

export const nodeStateOf = (
  { nodeId, seenFrom }: { readonly nodeId: number; readonly seenFrom: number },
  nodeIds: readonly number[],
  reaches: Reaches,
): NodeRow['state'] => {
  if (reaches(seenFrom, nodeId) === true) return 'up';
  return nodeIds.some((other) => other !== nodeId && reaches(other, nodeId) === true) ? 'cut off' : 'down';
};
