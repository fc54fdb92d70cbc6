/** Says what a change of members was waiting for when its time ran out. */

import type { ProgressEvent } from './changer-api.ts';
import type { Missing } from './facts.ts';

const lacks: Readonly<Record<Missing, string>> = {
  answer: 'does not answer; check that it is running, and that its address is right',
  disk: 'has not caught up yet',
  log: 'has not caught up yet',
  newDisk: 'has a disk that has lost its binding; see `gaios status` of that node',
};

export const waitReason = (last: ProgressEvent | undefined): string => {
  if (last === undefined) return 'the members have not answered yet';
  if (last.kind === 'leaderToAct') return 'the leader has not completed its part';
  if (last.kind === 'settling') return 'the change was chosen, but no quorum has executed it yet';
  if (last.kind !== 'waiting') return 'its next step was not executed; check that the group has a quorum';
  const { nodes, sides } = last.unmet;
  return [
    ...nodes.map(({ nodeId, missing: [first = 'log'] }) => `node ${nodeId} ${lacks[first]}`),
    ...sides.map(
      ({ voters, needed }) => `${needed} of the nodes ${voters.join(', ')} must be up and current`,
    ),
  ].join('; ');
};
