/** The plan and the result of `gaios repair online`, for people. */

import { distinct, groupsText, nodesText, ranges } from '@gaios/operations/client/internal';
import type { AnswerOf } from '@gaios/operations/internal';
import { printable } from '@gaios/sm-base';
import { table, timeText } from '../table.ts';

type Plan = AnswerOf<'/repair'>;

const archiveText = ({ groups, archiveProblem }: Plan): string => {
  if (archiveProblem !== undefined)
    return `The log archive may have later entries, but it cannot be read: ${printable(archiveProblem)}\n`;
  const ahead = groups.filter(({ archivedUpTo = 0, keptUpTo }) => archivedUpTo > keptUpTo);
  if (ahead.length === 0)
    return groups.some(({ archivedUpTo }) => archivedUpTo !== undefined)
      ? 'The log archive has no later entries.\n'
      : '';
  const counts = ahead.map(
    ({ groupIdx, archivedUpTo = 0, keptUpTo }) => `${archivedUpTo - keptUpTo} in group ${groupIdx}`,
  );
  return `THE LOG ARCHIVE HAS LATER ENTRIES, which this repair loses: ${counts.join(', ')}.\nA restore may lose less (docs/recovery.md, "Repair the running nodes").\n`;
};

export const onlinePlanText = (plan: Plan): string => {
  const { hash, survivors, groups, withoutCopy } = plan;
  const lost =
    withoutCopy.length === 0
      ? ''
      : `NO SURVIVOR HAS A COPY of ${groupsText(withoutCopy)}. Only a lost disk or a backup can bring that data back.\n`;
  const head = `Survivors: ${nodesText(survivors)}.\n${lost}`;
  if (hash === '') return `${head}There is nothing to repair.\n`;
  const rows = groups.map(({ groupIdx, voters, votersLeft, keptUpTo, members, lastEntries }) => [
    groupIdx,
    `${votersLeft} of ${voters}`,
    keptUpTo,
    ranges(members),
    lastEntries
      .map(({ nodeId, atMs }) => `node ${nodeId}: ${atMs === 0 ? 'unknown' : timeText(atMs)}`)
      .join(', '),
  ]);
  const removed = new Map(
    groups.flatMap((group) => group.removed).map(({ nodeId, address }) => [nodeId, address]),
  );
  return `${head}
${table(['group', 'voters left', 'kept up to instance', 'goes on with nodes', 'last entry'], rows)}
${table(['node to shut out', 'address'], [...removed])}
MAY BE LOST: acknowledged writes that only those nodes had. Nobody can tell which, or how many.
${archiveText(plan)}
Make sure that those nodes are dead and stay dead. If they return, even while the survivors restart,
both sides may acknowledge writes until they meet, and those of the old side are lost, too.
Do not count on the old nodes to stop by themselves (docs/recovery.md, "Fence the old hosts").
Then confirm, with the options that you gave for this plan:

  gaios repair online --plan-hash ${hash} --as production

If these nodes run on copies of production's folders, pass --as copy instead.
Each survivor applies the repair at its next start. Add --restart to end their processes, but only if your platform
starts them again on the same folders, as Kubernetes does.
`;
};

export const onlineResultText = ({ groups }: Plan, restarts: boolean): string => {
  const nodes = nodesText(distinct(groups.flatMap(({ members }) => members)));
  return restarts
    ? `The repair is stored on ${nodes}. Each process exits now, and applies the repair at its next start.\n`
    : `The repair is stored on ${nodes}. To apply it, restart each process on its folder. Do not delete a pod or container that holds the folder.\n`;
};
