/** The releases of a cluster in a table and a few sentences, for the console, `gaios status` and `gaios machine list`. */

import type { MigrationCost } from '@gaios/handles/internal';
import { printable } from '@gaios/sm-base';
import type { GroupStatus, ReleasesStatus, ReleaseTarget, ReleaseWait } from '@gaios/services/internal';
import { distinct, grouped } from '@gaios/backups/util/internal';
import { groupsText, nodesText } from '@gaios/sm-base/internal';
import type { ReleaseRemark, ReleaseRow, ReleaseSummary } from './data.ts';

export interface ReleasesOfNode {
  readonly nodeId: number;
  readonly releases?: ReleasesStatus | undefined;
  readonly groups: readonly (Pick<GroupStatus, 'groupIdx' | 'leader' | 'machines'> &
    Partial<Pick<GroupStatus, 'members' | 'membershipVersion'>>)[];
}

/** How many digits of a release's hash are shown: as many as the short name of a commit has. */
const HASH_LENGTH = 12;

/**
 * Sums up the releases of all nodes, or returns undefined if no node uses releases. It quotes none of the users' data.
 */
export const summarizeReleases = (nodes: readonly ReleasesOfNode[]): ReleaseSummary | undefined => {
  const statuses = nodes.flatMap(({ releases }) => releases ?? []);
  // A node may lag.
  const [newest] = statuses.toSorted((a, b) => (b.target?.number ?? 0) - (a.target?.number ?? 0));
  if (newest === undefined) return undefined;
  const machines = machinesOf(nodes);
  const inForce = new Set(
    machines.flatMap(({ release, version }) => (release === undefined ? [] : [version])),
  );
  const rowOf = ({ number, hash, label = '', atMs }: ReleaseTarget): ReleaseRow => ({
    number,
    hash: hash.slice(0, HASH_LENGTH),
    label: printable(label),
    atMs,
    state: [number === newest.target?.number && 'target', inForce.has(number) && 'in force']
      .filter(Boolean)
      .join(', '),
  });
  const remarks = [
    ...waitingReleases(nodes, newest.target),
    ...removedMachines(statuses, newest.target, machines),
    ...pendingSwitches(machines),
    ...adoptionRemarks(newest),
  ];
  return { history: newest.history.map(rowOf).toReversed(), remarks };
};

/** Whether a group is bootstrapped. No release waits for a group that is not, and no switch is under way there. */
const isBootstrapped = ({ membershipVersion }: ReleasesOfNode['groups'][number]): boolean =>
  membershipVersion !== 0;

type Placed = NonNullable<GroupStatus['machines']>[number] & { readonly groupIdx: number };

/** The replica that is furthest, for each machine in each group. Only the leader knows why a switch fails. */
const machinesOf = (nodes: readonly ReleasesOfNode[]): Placed[] => {
  const all = nodes.flatMap(({ groups }) =>
    groups
      .filter(isBootstrapped)
      .flatMap(({ groupIdx, machines = [] }) => machines.map((each) => ({ ...each, groupIdx }))),
  );
  const knows = ({ pendingSwitch }: Placed): number =>
    Object.keys(pendingSwitch ?? {}).filter((key) => key !== 'cost').length;
  return grouped(all, ({ groupIdx, smId }) => `${groupIdx}/${smId}`).map((replicas) =>
    replicas.reduce((best, each) =>
      (each.version - best.version || knows(each) - knows(best)) > 0 ? each : best,
    ),
  );
};

const SEE_WHY = { purpose: 'See why', command: 'gaios machine failures' };
const RELEASE = { purpose: 'Release it', command: 'gaios machine upgrade' };
const CONFIRM = { purpose: 'If that is safe, confirm it', command: 'gaios machine upgrade --confirm' };
const ASK_ALL = { purpose: 'Ask what it waits for', command: 'gaios status', alsoAsks: 'every other node' };

/** One remark for each release that some node has, and that is not the target or has to wait. */
const waitingReleases = (
  nodes: readonly ReleasesOfNode[],
  target: ReleaseTarget | undefined,
): ReleaseRemark[] => {
  const withReleases = nodes.flatMap(({ nodeId, releases }) => (releases ? [{ nodeId, ...releases }] : []));
  const groups = nodes.flatMap((node) => node.groups.filter(isBootstrapped));
  const voters = distinct(
    groups.flatMap(({ members = [] }) =>
      members.flatMap(({ nodeId, role }) => (role === 'voter' ? nodeId : [])),
    ),
  );
  const leader = groups.find(({ groupIdx }) => groupIdx === 0)?.leader;
  const hasAnswered = (id: number): boolean => nodes.some(({ nodeId }) => nodeId === id);
  return grouped(withReleases, ({ own }) => own.hash).flatMap((same): ReleaseRemark | [] => {
    const [{ own }] = same;
    // A node that lags may wait for what is over.
    const wait = same.find((each) => each.waiting && each.target?.number === target?.number)?.waiting;
    if (own.hash === target?.hash) return wait === undefined ? [] : waitRemark(wait);
    const ids = distinct(same.map(({ nodeId }) => nodeId));
    const name = `${own.hash.slice(0, HASH_LENGTH)}${own.label ? ` (${printable(own.label)})` : ''}`;
    const text = `Release ${name} is on ${nodesText(ids)}, but is not the target.`;
    if (wait !== undefined && wait.reason !== 'deployment') {
      const remark = waitRemark(wait);
      return { ...remark, text: `${text} ${remark.text}` };
    }
    // Only the leader of group 0 says what a release waits for, and only if it has that release itself.
    const lacking = wait?.nodeIds ?? voters.filter((id) => !ids.includes(id));
    const isKnown =
      wait !== undefined || (voters.some((id) => ids.includes(id)) && lacking.every(hasAnswered));
    if (isKnown && lacking.length > 0)
      return { level: 'info', text: `${text} It waits for ${nodesText(lacking)}.` };
    return { level: 'info', text, ...(leader && !hasAnswered(leader) && { remedy: ASK_ALL }) };
  });
};

const waitRemark = ({ reason, message }: ReleaseWait): ReleaseRemark => {
  const text = printable(`${message.charAt(0).toUpperCase()}${message.slice(1)}.`);
  if (reason === 'trial') return { level: 'info', text };
  if (reason === 'migration') return { level: 'error', text, remedy: SEE_WHY };
  if (reason === 'held') return { level: 'warn', text, remedy: RELEASE };
  return { level: 'warn', text, ...(reason === 'confirmation' && { remedy: CONFIRM }) };
};

/** A remark for each machine that the target lacks. Such machines are why an old release stays in force. */
const removedMachines = (
  statuses: readonly ReleasesStatus[],
  target: ReleaseTarget | undefined,
  machines: readonly Placed[],
): ReleaseRemark[] => {
  const smIds = statuses.find(({ own }) => own.hash === target?.hash)?.smIds;
  const removed = machines.filter(
    ({ smId, release, pendingSwitch }) => release && !pendingSwitch && smIds?.includes(smId) === false,
  );
  return grouped(removed, ({ smId }) => smId).map(([{ name, version }]) => ({
    level: 'info',
    text: `The target lacks ${printable(name)}, which serves on under release ${version}.`,
  }));
};

const pendingSwitches = (machines: readonly Placed[]): ReleaseRemark[] => {
  const pending = machines.flatMap(({ name, groupIdx, pendingSwitch }) => {
    if (pendingSwitch === undefined) return [];
    const { to, error, cost, needsConfirmation = false } = pendingSwitch;
    return { name, groupIdx, to, cost, needsConfirmation, fails: error !== undefined };
  });
  return grouped(pending, ({ groupIdx: _groupIdx, ...alike }) => JSON.stringify(alike)).map((some) => {
    const [{ name, to, cost, needsConfirmation, fails }] = some;
    const what = `The switch of ${printable(name)} to release ${to} in ${groupsText(some.map(({ groupIdx }) => groupIdx))}`;
    if (needsConfirmation)
      return {
        level: 'warn',
        text: `${what} waits for an operator. \`${SEE_WHY.command}\` says why.`,
        remedy: CONFIRM,
      };
    return fails
      ? { level: 'error', text: `${what} fails. The machine serves on under its old code.`, remedy: SEE_WHY }
      : { level: 'info', text: `${what} is under way.${cost ? ` Expect ${costText(cost)}.` : ''}` };
  });
};

const ADOPTION: Readonly<Record<NonNullable<ReleasesStatus['adoption']>, string>> = {
  pending:
    'The machines still run as classes. Do not edit them until the cluster has adopted its first release.',
  underWay:
    'The cluster is adopting releases. Keep the classes unchanged, since some node still needs them for its log.',
  done: 'The cluster has adopted releases. You can now edit the classes, and delete `version` and `previous`.',
};

/**
 * The remark about the adoption of releases. It ends with the second release, since the user has understood by then.
 */
const adoptionRemarks = ({ adoption, target }: ReleasesStatus): ReleaseRemark[] =>
  adoption === undefined || (adoption === 'done' && target?.isAdoption !== true)
    ? []
    : [{ level: adoption === 'done' ? 'info' : 'warn', text: ADOPTION[adoption] }];

export const costText = ({ durationMs, memoryBytes }: MigrationCost): string =>
  `a pause of about ${(durationMs / 1000).toFixed(1)} s, and ${Math.ceil(memoryBytes / 1e6)} MB of extra memory`;
