/** The plan and the result of `gaios repair online`, for people. */

import { distinct, groupsText, nodesText, ranges, type AnswerOf } from '@gaios/operations/internal';
import { table } from '../table.ts';

type Plan = AnswerOf<'/repair'>;

export const onlinePlanText = ({ hash, survivors, groups, withoutCopy }: Plan): string => {
  const lost =
    withoutCopy.length === 0
      ? ''
      : `NO SURVIVOR HAS A COPY of ${groupsText(withoutCopy)}. Only a lost disk or a backup can bring that data back.\n`;
  const head = `Survivors: ${nodesText(survivors)}.\n${lost}`;
  if (hash === '') return `${head}There is nothing to repair.\n`;
  const rows = groups.map(({ groupIdx, voters, votersLeft, keptUpTo, members }) => [
    groupIdx,
    `${votersLeft} of ${voters}`,
    keptUpTo,
    ranges(members),
  ]);
  const removed = new Map(
    groups.flatMap((group) => group.removed).map(({ nodeId, address }) => [nodeId, address]),
  );
  return `${head}
${table(['group', 'voters left', 'kept up to instance', 'goes on with nodes'], rows)}
${table(['node to shut out', 'address'], [...removed])}
MAY BE LOST: acknowledged writes that only those nodes had. Nobody can tell which, or how many.

Make sure that those nodes are dead and stay dead. If they are only cut off, there will be two clusters.
Then confirm, with the options that you gave for this plan:

  gaios repair online --plan-hash ${hash}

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
