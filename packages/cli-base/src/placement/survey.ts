/** Asks the nodes which groups they run, and puts the answers together. */

import type { AnswerOf } from '@gaios/operations/internal';
import type { AdminClient } from '../admin/client.ts';
import { CliError } from '../failure.ts';
import { ranges } from '../table.ts';
import type { GroupLayout, Layout } from './plan.ts';

export type Admin = Pick<AdminClient, 'address' | 'get' | 'post'>;

type NodeReport = AnswerOf<'/placement'>;
type GroupReport = NodeReport['groups'][number];

export interface Survey {
  readonly layout: Layout;
  /** The nodes that have answered. */
  readonly admins: ReadonlyMap<number, Admin>;
  /** Groups that run on a node that is no member of them, and has not noticed that yet. */
  readonly leftovers: readonly { readonly nodeId: number; readonly groupIdx: number }[];
  /** The groups that are not bootstrapped, or of which no member has answered. The layout lacks them. */
  readonly unseen: readonly number[];
  /** The directory still lists a node that is down in a group that it has left. `member remove` would refuse it. */
  readonly isDirectoryBehind: boolean;
}

/**
 * Every node of the cluster must answer, except those in `mayBeDown`.
 * @throws CliError
 */
export const survey = async (clients: readonly Admin[], mayBeDown: readonly number[]): Promise<Survey> => {
  const heard = await Promise.allSettled(clients.map(reportOf));
  const answers = heard.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []));
  const errors = heard.flatMap((each) => (each.status === 'rejected' ? [each.reason as unknown] : []));
  const refusal = errors.find((error) => !(error instanceof CliError && error.exit === 'unreachable'));
  if (refusal !== undefined || answers.length === 0) throw refusal ?? errors[0];
  const reports = answers.map(({ report }) => report);
  const newest = newestReports(reports);
  const zero = newest.get(0);
  if (zero === undefined)
    throw new CliError('group 0 is not bootstrapped yet, or none of its members answers');
  const nodeIds = [...zero.group.voters, ...zero.group.learners].toSorted((a, b) => a - b);
  for (const { admin, report } of answers) checkCluster(admin, report, zero.group);
  const members = answers.filter(({ report }) => nodeIds.includes(report.nodeId));
  const admins = new Map(members.map(({ admin, report }) => [report.nodeId, admin]));
  const missing = nodeIds.filter((nodeId) => !admins.has(nodeId) && !mayBeDown.includes(nodeId));
  if (missing.length > 0) throw silent(missing, errors as CliError[]);
  const unseen = zero.by.live.filter((groupIdx) => !newest.has(groupIdx));
  const nodes = nodeIds.map((nodeId) => {
    const {
      zone,
      kinds,
      live = [],
      priorities = [],
    } = reports.find((report) => report.nodeId === nodeId) ?? {};
    return {
      nodeId,
      zone,
      kinds,
      priorities: new Map(priorities.map((priority, at) => [live[at]!, priority])),
    };
  });
  const groups = zero.by.live.flatMap((groupIdx) =>
    newest.has(groupIdx) ? layoutOf(newest.get(groupIdx)!.group) : [],
  );
  const leftovers = members.flatMap(({ report: { nodeId, groups: running } }) =>
    running
      .filter(({ groupIdx }) => isOutside(nodeId, newest.get(groupIdx)?.group))
      .map(({ groupIdx }) => ({ nodeId, groupIdx })),
  );
  const isDirectoryBehind = zero.by.listed.some((listed, at) =>
    listed.some(
      (nodeId) => mayBeDown.includes(nodeId) && isOutside(nodeId, newest.get(zero.by.live[at]!)?.group),
    ),
  );
  return { layout: { nodes, groups }, admins, unseen, leftovers, isDirectoryBehind };
};

const reportOf = async (admin: Admin): Promise<{ admin: Admin; report: NodeReport }> => ({
  admin,
  report: await admin.get('/placement'),
});

interface Newest {
  readonly group: GroupReport;
  readonly by: NodeReport;
}

/** For each bootstrapped group, the report with the latest membership. Among equal ones, the leader's report wins. */
const newestReports = (reports: readonly NodeReport[]): Map<number, Newest> => {
  const newest = new Map<number, Newest>();
  for (const by of reports) {
    for (const group of by.groups) {
      const lead = group.version - (newest.get(group.groupIdx)?.group.version ?? 0);
      if (lead > 0 || (lead === 0 && group.leader === by.nodeId && group.version > 0))
        newest.set(group.groupIdx, { group, by });
    }
  }
  return newest;
};

const layoutOf = (group: GroupReport): GroupLayout => {
  const { groupIdx, kind, voters, learners, isJoint, usesMaster, leader } = group;
  return { groupIdx, kind, voters, learners, isJoint, usesMaster, master: usesMaster ? leader : 0 };
};

const isOutside = (nodeId: number, group: GroupReport | undefined): boolean =>
  group !== undefined && !group.voters.includes(nodeId) && !group.learners.includes(nodeId);

const checkCluster = (admin: Admin, { nodeId, groups }: NodeReport, zero: GroupReport): void => {
  const gid = groups.find(({ groupIdx }) => groupIdx === 0)?.gid ?? 0;
  if (gid === 0 || gid === zero.gid) return;
  throw new CliError(
    `node ${nodeId} at ${admin.address} belongs to a different cluster from the other nodes`,
  );
};

const silent = (nodeIds: readonly number[], errors: readonly CliError[]): CliError => {
  const problem = `no answer from node ${ranges(nodeIds)}: every node must be up, and named with --admin`;
  return new CliError([problem, ...errors.map(({ message }) => message)].join('\n'));
};

/** Call when the other groups are dealt with. @throws CliError */
export const checkAllSeen = ({ unseen }: Survey): void => {
  if (unseen.length === 0) return;
  throw new CliError(
    `group ${ranges(unseen)} was left out, since it is not bootstrapped yet, or none of its members answers. ` +
      'Start its members, and repeat the command. If they are gone for good, see `gaios group destroy --help`',
  );
};
