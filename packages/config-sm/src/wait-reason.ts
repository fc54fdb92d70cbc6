/** Says what a change of members was waiting for when its time ran out. */

import type { ChangerOptions, ProgressEvent } from './changer-api.ts';
import type { Missing } from './facts.ts';
import { find, type Target } from './members.ts';

type Context = Pick<ChangerOptions, 'groupIdx' | 'whyUnreached' | 'whyStalled'>;

const lacksOf = (
  nodeId: number,
  members: Target,
  { groupIdx, whyUnreached, whyStalled }: Context,
): Readonly<Record<Missing, string>> => ({
  answer:
    whyUnreached?.(nodeId) ??
    `does not answer at ${find(members, nodeId)?.address ?? 'its address'}; check that it is running, and that this address is right`,
  disk: whyStalled?.(nodeId) ?? 'has not caught up yet',
  log: whyStalled?.(nodeId) ?? 'has not caught up yet',
  newDisk:
    (groupIdx === 0
      ? 'was a member before, and cannot vote again with its old data folder. Stop it'
      : 'was a member before, and can vote again with its old data folder only if group 0 confirms that folder. Repeat the change when group 0 has a quorum. If that does not help, stop the node') +
    `, start it with an empty folder if \`gaios disk check ${nodeId}\` passes, and repeat the change`,
});

export const waitReason = (last: ProgressEvent | undefined, members: Target, context: Context): string => {
  if (last === undefined) return 'the members have not answered yet';
  if (last.kind === 'leaderToAct') return 'the leader has not completed its part';
  if (last.kind === 'settling') return 'the change was chosen, but no quorum has executed it yet';
  if (last.kind !== 'waiting') return 'its next step was not executed; check that the group has a quorum';
  const { nodes, sides } = last.unmet;
  return [
    ...nodes.map(
      ({ nodeId, missing: [first = 'log'] }) => `node ${nodeId} ${lacksOf(nodeId, members, context)[first]}`,
    ),
    ...sides.map(
      ({ voters, needed }) => `${needed} of the nodes ${voters.join(', ')} must be up and current`,
    ),
  ].join('; ');
};
