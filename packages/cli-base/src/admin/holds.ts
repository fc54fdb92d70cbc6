/** The lines of `gaios status` that say why a log is larger than usual (docs/reference/limits.md, "Holds"). */

import type { GroupStatus, NodeStatus } from 'gaios/engine';
import { grouped } from '@gaios/operations/client/internal';
import { groupRanges } from '../table.ts';

/** Every healthy node has these. */
const USUAL: ReadonlySet<string> = new Set(['reserve', 'only voter', 'start']);

/** One text for each hold that keeps log which would otherwise be deleted. */
const holdTexts = ({ checkpoints }: GroupStatus): string[] => {
  const { stored = [], holds = [] } = checkpoints ?? {};
  const usual = holds.flatMap(({ holder, logFrom }) => (USUAL.has(holder) ? (logFrom ?? []) : []));
  const keptFrom = Math.min((stored.at(-1)?.instanceId ?? 0) + 1, ...usual);
  return holds
    .filter(({ logFrom = Infinity }) => logFrom < keptFrom)
    .map(
      ({ holder, nodeId, until }) => `(${holder}${nodeId === undefined ? '' : ` ${nodeId}`}) until ${until}`,
    );
};

export const holdLines = ({ nodeId, groups }: Pick<NodeStatus, 'nodeId' | 'groups'>): string[] => {
  const held = groups.flatMap((group) =>
    holdTexts(group).map((text) => ({ groupIdx: group.groupIdx, text })),
  );
  return grouped(held, ({ text }) => text).map(
    (some) => `node ${nodeId}: old log of group ${groupRanges(some)} is held ${some[0].text}`,
  );
};
