/** The leftovers that an operator could see: in a node's status, and on its disk. */

import type { GroupStatus, NodeStatus } from 'gaios/engine';
import type { Leftover } from './leftover.ts';

/** The holders that keep something by policy, however quiet the group is (docs/reference/limits.md, "Holds"). */
const STANDING_HOLDERS = new Set([
  'reserve',
  'start',
  'archive',
  'only voter',
  'isolation',
  'check',
  'replayer',
]);

/** A node asks how far these are only if the answer could free some log. So their holds count only then. */
const ASKED_HOLDERS = new Set(['peer', 'receiver']);

const holdsIn = ({ groupIdx, gid, minChosen, checkpoints }: GroupStatus): Leftover[] => {
  const { holds = [], stored = [] } = checkpoints ?? {};
  // Only a log can tell whose the checkpoints of a lost one are, and a node that was removed meanwhile gets none.
  const standing = holds.filter(
    ({ holder }) => STANDING_HOLDERS.has(holder) || (holder === 'lost log' && gid === 0),
  );
  const keptFrom = Math.min(
    (stored.at(-1)?.instanceId ?? 0) + 1,
    ...standing.map(({ logFrom = Infinity }) => logFrom),
  );
  return holds
    .filter((hold) => !standing.includes(hold))
    .filter(
      ({ holder, logFrom = 0 }) => !ASKED_HOLDERS.has(holder) || Math.max(logFrom, minChosen) < keptFrom,
    )
    .map(({ holder, nodeId, logFrom, checkpoint }) => {
      const held = logFrom === undefined ? `a pin on the checkpoint ${checkpoint}` : 'a hold on the log';
      const owner = nodeId === undefined ? holder : `${holder}, for node ${nodeId}`;
      // While the log grows, there is nearly always such a hold. It is a leftover only if it stays where it is.
      const position = ASKED_HOLDERS.has(holder) ? `, from instance ${logFrom}` : '';
      return {
        what: `${held} of group ${groupIdx} (${owner})${position}`,
        isForReceiver: holder === 'receiver',
      };
    });
};

/** The states of a fetcher that only an answer of a peer can end. */
const ASKING = new Set(['asking', 'waiting', 'catching-up']);

type IsLeftOut = (groupIdx: number) => boolean;

const workIn = (
  { groupIdx, pendingProposals, checkpoints }: GroupStatus,
  isLeftOut?: IsLeftOut,
): Leftover[] => {
  const { receiving = 'idle', sending = 0, making = false } = checkpoints ?? {};
  const asksInVain = ASKING.has(receiving) && isLeftOut?.(groupIdx) === true;
  const work = {
    'an incoming transfer': receiving !== 'idle' && !asksInVain,
    'an outgoing transfer': sending > 0,
    'a checkpoint in the making': making,
    'a pending proposal': pendingProposals > 0,
  };
  return Object.entries(work).flatMap(([what, has]) => (has ? { what: `${what} in group ${groupIdx}` } : []));
};

export const leftInStatus = ({ groups, progress = [] }: NodeStatus, isLeftOut?: IsLeftOut): Leftover[] => [
  ...groups.flatMap(holdsIn),
  ...groups.flatMap((group) => workIn(group, isLeftOut)),
  ...progress.map(({ kind, text }) => ({ what: `a long operation (${kind})`, detail: text })),
];

/** A replica that is left out cannot know that it will never continue the checkpoint that it has received in part. */
const mayBeContinued = (path: string, isLeftOut?: IsLeftOut): boolean => {
  const groupIdx = /\/(\d+)\/\.receiving$/.exec(path)?.[1];
  return groupIdx !== undefined && isLeftOut?.(Number(groupIdx)) === true;
};

/** The names of temporary files and folders begin with a dot, or end with `.new`. */
export const leftOnDisk = (paths: readonly string[], isLeftOut?: IsLeftOut): Leftover[] => {
  const temporary = paths.flatMap((path) => /^.*?(?:\/\.[^/]+|\.new$)/.exec(path)?.[0] ?? []);
  return [...new Set(temporary)]
    .filter((path) => !mayBeContinued(path, isLeftOut))
    .map((path) => ({ what: `the temporary folder or file ${path}` }));
};
