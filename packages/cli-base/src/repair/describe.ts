/** A repair plan for people (`planText`) and as JSON (`planJson`). */

import { printable } from '@gaios/sm-base';
import {
  fillingOf,
  lastKept,
  type Wanted,
  type GroupPlan,
  type RepairedGroup,
  type RepairPlan,
  type Survivor,
  type TailInstance,
  nextGid,
} from '@gaios/operations/internal';
import { table } from '../table.ts';

export const planText = (plan: RepairPlan): string => {
  const parts = plan.groups.map((group) => groupText(plan, group));
  const moved = plan.survivors.flatMap(({ folder, moved: why }) =>
    why === undefined || plan.isRestored
      ? []
      : [
          `${printable(folder)} HAS BEEN MOVED and must be adopted first (gaios disk adopt; with --force if its node was killed or its disk was full): ${printable(why)}\n`,
        ],
  );
  const fresh = plan.survivors.flatMap((survivor) => setAsideLine(survivor) ?? []);
  return [
    foldersText(plan.survivors),
    ...(plan.isRestored ? [RESTORED_TEXT] : []),
    ...moved,
    ...fresh,
    ...parts,
    ...(plan.hash !== '' && plan.groups.length > 1 ? [MESSAGES_TEXT] : []),
    ...(plan.isRestored ? [] : [RESTORED_HINT]),
    endText(plan),
  ].join('\n');
};

const RESTORED_TEXT = `THESE FOLDERS ARE TAKEN FOR SNAPSHOTS OR COPIES. Every group goes on with the most that any of them has, and shuts
out all other copies of the cluster. Name the folder of every node that has one, also of learners.
`;

const MESSAGES_TEXT = `The groups may go on from different times. If your machines send messages between groups, a receiver may then lack
messages that its sender considers delivered, or the other way round. Such messages stop at their next delivery, and
\`gaios status --check\` fails. Read "After a repair or restore" in docs/typed/messages.md.
`;

const RESTORED_HINT = `If any of these folders is a snapshot or a copy that may not be the latest, do not start its node. Plan again with
--restored.
`;

/** A warning about a new disk that has learned nothing: the old disk may be all that is left. */
const setAsideLine = ({ folder, setAside, groups }: Survivor): string | undefined => {
  const hasLearned = [...groups.values()].some(({ concluded }) => concluded !== undefined);
  if (setAside === undefined || hasLearned) return undefined;
  return (
    `${printable(folder)} HAS A NEW DISK, which is still empty. The old disk is in ${printable(setAside)} and may be all that is left:\n` +
    'do not empty this folder. Bring the old disk back (gaios disk adopt on this folder), and plan again\n'
  );
};

const foldersText = (survivors: readonly Survivor[]): string =>
  table(
    ['node', 'disk', 'boots', 'folder'],
    survivors.map(({ identity, folder }) => [
      identity.nodeId,
      short(identity.storageId),
      identity.boot,
      folder,
    ]),
  );

const groupText = (plan: RepairPlan, group: GroupPlan): string =>
  [
    `group ${group.groupIdx}\n`,
    sightsText(plan.survivors, group.groupIdx),
    ...group.excluded.map(({ nodeId, why }) => `  NODE ${nodeId} IS LEFT OUT: ${why}\n`),
    ...linesOf(plan, group).map((line) => `  ${line}\n`),
  ].join('');

const linesOf = (plan: RepairPlan, group: GroupPlan): string[] => {
  if (group.kind === 'untouched') return [`stays as it is: ${group.why}`];
  if (group.kind === 'repair') return repairLines(plan, group);
  return [
    `a repair (${group.plan}) was interrupted: node ${group.source} is already in the new era`,
    `to be finished on nodes ${group.nodeIds.join(', ')}, up to instance ${group.upTo}`,
    ...cutLines(plan, group),
  ];
};

/** Lines about the nodes whose log gets a later beginning. */
const cutLines = ({ survivors }: RepairPlan, wanted: Wanted): string[] =>
  wanted.nodeIds.flatMap((nodeId) => {
    const { beginsAt } = fillingOf(wanted, nodeId, survivors);
    if (beginsAt === undefined) return [];
    return [
      `node ${nodeId} is missing instances that are no longer in any log: its log will begin at instance ${beginsAt}, and node ${wanted.source} will send it a checkpoint`,
    ];
  });

const sightsText = (survivors: readonly Survivor[], groupIdx: number): string =>
  table(
    ['  node', 'log', 'checksum', 'accepted above', 'promised', 'gid', 'membership'],
    survivors.map(({ identity, groups }) => {
      const sight = groups.get(groupIdx);
      if (sight === undefined) return [`  ${identity.nodeId}`, 'nothing'];
      const { meta, tail, concluded } = sight;
      return [
        `  ${identity.nodeId}`,
        meta.chosenUpTo === 0 ? 'nothing' : `${meta.minChosen}-${meta.chosenUpTo}`,
        meta.checksum.toString(16).padStart(8, '0'),
        tail.map((each) => `${each.instanceId}${each.chosen ? ' chosen' : `@${each.ballot}`}`).join(' ') ||
          '-',
        meta.promised,
        concluded?.configuration.gid ?? '-',
        concluded?.configuration.version ?? '-',
      ];
    }),
  );

const repairLines = (plan: RepairPlan, group: RepairedGroup): string[] => {
  const { certainUpTo, source, tail, members, removed, voters, votersLeft, current } = group;
  const at = certainUpTo + tail.length + 1;
  const nodeIds = members.map(({ nodeId }) => nodeId);
  return [
    `${votersLeft} of ${voters} voters are left${plan.isRestored ? '' : ', which is not a quorum'}`,
    ...(certainUpTo === 0 ? [] : [`certain: instances 1-${certainUpTo}, as node ${source} has them`]),
    ...cutLines(plan, { groupIdx: group.groupIdx, source, upTo: certainUpTo, nodeIds }),
    ...tail.map(tailLine),
    ...beyondLines(plan, group),
    `MAY BE LOST: anything chosen after instance ${lastKept(group)} that is on none of these disks; nobody can tell what or how much`,
    `new: from instance ${at} on, ${plan.isRestored ? 'a random gid' : `gid ${nextGid(plan.hash, group)}`} (was ${current.gid}), with ${members.map(memberText).join(', ')}`,
    ...(removed.length === 0
      ? []
      : [
          `removed from this group: ${removed.map(({ nodeId, address }) => `${nodeId} (${address})`).join(', ')}; their folders may hold other groups, so keep each until \`gaios disk check\` passes for its node`,
        ]),
  ];
};

/**
 * Lines about checkpoints that hold more than the logs. A node that starts alone installs such a checkpoint, and its
 * log then reaches as far.
 */
const beyondLines = ({ survivors }: RepairPlan, group: RepairedGroup): string[] =>
  survivors.flatMap(({ identity: { nodeId }, groups }) => {
    const checkpointAt = groups.get(group.groupIdx)?.checkpointAt ?? 0;
    if (checkpointAt <= lastKept(group)) return [];
    return [
      `NODE ${nodeId} HAS MORE: a checkpoint of instance ${checkpointAt}. Start this node alone for a moment, stop it, and plan again; otherwise what only the checkpoint holds is lost`,
    ];
  });

const tailLine = ({ instanceId, fate, from, ballot }: TailInstance): string =>
  ({
    chosen: `certain: instance ${instanceId}, which node ${from} knows to be chosen`,
    accepted: `kept: instance ${instanceId} as node ${from} accepted it at ballot ${ballot}, the highest ballot left; it may have been chosen`,
    lost: `LOST: instance ${instanceId}: nothing is left of it, or it comes after such a gap; it becomes a no-op`,
  })[fate];

const memberText = ({ nodeId, address, role, storageId }: RepairedGroup['members'][number]): string =>
  `${role} ${nodeId} (${address}, disk ${short(storageId)})`;

const short = (storageId: string): string => storageId.slice(0, 8);

const endText = ({ hash, isRestored }: RepairPlan): string => {
  if (hash === '') return 'There is nothing to repair.\n';
  const apply = `gaios repair apply --plan-hash ${hash}`;
  const unless = isRestored ? ' That is right only for a copy for staging.' : '';
  return `Before you apply this plan, make sure that all nodes that are not listed above are dead and stay dead. If they could
still serve, there would be two clusters.${unless} To apply it, name exactly these folders:

  ${apply} --as production FOLDERS   # they take the place of the old cluster
${isRestored ? `  ${apply} --as copy FOLDERS         # they are for staging` : '\nIf these folders are copies for staging, plan again with --restored instead.'}
`;
};

/** Leaves out the values of the log, which are user data. */
export const planJson = ({ hash, isRestored, groups, survivors }: RepairPlan): unknown => ({
  hash,
  isRestored,
  folders: survivors.map(({ folder, identity, moved, setAside }) => ({
    folder,
    ...identity,
    moved,
    setAside,
  })),
  groups: groups.map((group) => ({
    ...group,
    ...(group.kind === 'repair'
      ? {
          tail: group.tail.map(({ instanceId, fate, from, ballot }) => ({ instanceId, fate, from, ballot })),
          gid: group.current.gid,
          newGid: isRestored ? undefined : nextGid(hash, group),
        }
      : {}),
    survivors: survivors.map(({ identity: { nodeId }, groups: sights }) => {
      const meta = sights.get(group.groupIdx)?.meta;
      const tail = sights.get(group.groupIdx)?.tail ?? [];
      return {
        nodeId,
        chosenUpTo: meta?.chosenUpTo ?? 0,
        minChosen: meta?.minChosen ?? 1,
        checksum: meta?.checksum ?? 0,
        promised: meta?.promised ?? 0,
        accepted: tail.map(({ instanceId, ballot, chosen }) => ({ instanceId, ballot, chosen })),
      };
    }),
  })),
});
