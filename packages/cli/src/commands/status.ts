/** `gaios status`: shows the named nodes, and the groups as these nodes see them. */

import { printable } from '@gaios/sm-base';
import type { GroupStatus, NodeStatus } from 'gaios';
import { summarizeBackups } from 'gaios/internal';
import type { AdminClient } from '../admin-client.ts';
import { namedClients, withAdmin, type AdminFlags } from '../admin-options.ts';
import { askAll, type Heard } from '../ask.ts';
import { groupFaults, isToldOnce, lacksQuorum, runs } from '../group-faults.ts';
import { jsonLine, withExamples, withJson, type Register } from '../command.ts';
import { CliError } from '../failure.ts';
import { machineLines, machinesOf } from '../machine/report.ts';
import { clustersProblem, NAME_ONE_CLUSTER } from '../one-cluster.ts';
import { ranges, table } from '../table.ts';
import { versionsOf, versionsText } from '../versions.ts';

interface Flags extends AdminFlags {
  readonly check?: true;
  readonly json?: true;
}

export const registerStatus: Register = (parent, io) => {
  const command = parent
    .command('status')
    .description('show nodes, their links and their groups')
    .option('--check', 'exit with code 1 unless the cluster is healthy')
    .action(async (flags: Flags) => {
      const heard = await askAll(namedClients(flags, io), (client) => client.status());
      if (flags.check === undefined) return io.out(flags.json ? jsonLine(toJson(heard)) : toText(heard));
      const problems = problemsOf(heard);
      const healthy = problems.length === 0;
      io.out(
        flags.json ? jsonLine({ ...toJson(heard), healthy, problems }) : toText(heard) + verdict(problems),
      );
      if (!healthy) throw new CliError('', { exit: 'told' });
    });
  withExamples(
    withJson(withAdmin(command)),
    'gaios status --admin 127.0.0.1:7201 --admin 127.0.0.1:7202',
    'gaios status --check || echo unhealthy',
    'GAIOS_ADMIN=10.0.0.1:7201,10.0.0.2:7201 gaios status --token-file token --json',
  );
};

type HeardStatus = Heard<NodeStatus>;

/** A cluster that still serves, but has lost a member, is not healthy: the next failure may stop it. */
const problemsOf = (heard: readonly HeardStatus[]): string[] => {
  const clusters = clustersProblem(heard);
  if (clusters !== undefined) return [clusters];
  return [
    ...groupFaults(answersOf(heard)).map(({ problem }) => problem),
    ...heard.flatMap((each) => ('answer' in each ? problemsOfNode(each.answer) : [each.error.message])),
  ];
};

const problemsOfNode = ({ nodeId, state, groups, peers }: NodeStatus): string[] => {
  const about = (what: string, has: (group: GroupStatus) => boolean): string[] => {
    const found = groups.filter(has).map(({ groupIdx }) => groupIdx);
    return found.length === 0 ? [] : [`node ${nodeId} ${what} group ${ranges(found)}`];
  };
  // A removed node stays among the peers for a while.
  const members = new Set(groups.flatMap((group) => group.members.map((member) => member.nodeId)));
  const hasCause = ({ stall, quorumWaitsFor }: GroupStatus): boolean =>
    stall?.extent === 'all' || quorumWaitsFor !== undefined;
  return [
    ...(state === 'running' ? [] : [`node ${nodeId} is ${state}`]),
    ...about('does not serve', (group) => !runs(group) && !isToldOnce(group, nodeId)),
    ...about('has no leader for', (group) => runs(group) && group.leader === 0 && !hasCause(group)),
    ...peers
      .filter((peer) => members.has(peer.nodeId) && peer.state !== 'up')
      .map((peer) => `node ${nodeId} has no link to node ${peer.nodeId}`),
  ];
};

const verdict = (problems: readonly string[]): string =>
  problems.length === 0
    ? '\nThe cluster is healthy.\n'
    : `\nThe cluster is not healthy:\n${problems.map((problem) => `  ${printable(problem)}\n`).join('')}`;

const toJson = (heard: readonly HeardStatus[]): object => ({
  nodes: heard.map((each) =>
    'answer' in each
      ? { admin: each.client.address, ...each.answer }
      : { admin: each.client.address, error: each.error.message },
  ),
  versions: versionsOf(answersOf(heard)),
  machines: clustersProblem(heard) === undefined ? machinesOf(answersOf(heard)) : [],
});

const answersOf = (heard: readonly HeardStatus[]): NodeStatus[] =>
  heard.flatMap((each) => ('answer' in each ? [each.answer] : []));

const toText = (heard: readonly HeardStatus[]): string => {
  const answers = answersOf(heard);
  const failures = heard.flatMap((each) => ('error' in each ? [`${printable(each.error.message)}\n`] : []));
  const nodes = table(
    ['node', 'admin', 'state', 'version', 'boot', 'leads', 'groups', 'peers'],
    heard.flatMap((each) => ('answer' in each ? [nodeRow(each.client, each.answer)] : [])),
  );
  const clusters = clustersProblem(heard);
  // Their groups and machines have the same numbers, so any sum over them would be wrong.
  if (clusters !== undefined)
    return [nodes, ...failures, `\nNo groups are shown, because ${clusters}. ${NAME_ONE_CLUSTER}.\n`].join(
      '',
    );
  const versions = versionsText(versionsOf(answers));
  const summary = summarizeBackups(answers.map((each) => each.backups));
  const backups = summary === undefined ? '' : `${summary.text}\n`;
  return [nodes, ...failures, '\n', groupsTable(answers), '\n', versions, backups, ...remarks(answers)].join(
    '',
  );
};

const nodeRow = (client: AdminClient, status: NodeStatus): (string | number)[] => {
  const { nodeId, state, version, boot, groups, peers } = status;
  const leads = groups.filter(({ leader }) => leader === nodeId).length;
  const links = peers.map((peer) => `${peer.nodeId}:${peer.state}`).join(' ');
  const shown = state === 'running' && groups.length > 0 && groups.every(lacksQuorum) ? 'no quorum' : state;
  return [nodeId, client.address, shown, version, boot, leads, groups.length, links];
};

interface Standing {
  readonly cells: readonly (string | number)[];
  readonly nodes: number[];
  lag: number;
}

/** Nodes that agree on a group share a line, and so do groups with the same state, because there may be thousands. */
const groupsTable = (answers: readonly NodeStatus[]): string => {
  const lines = new Map<string, Standing & { readonly groups: number[] }>();
  for (const [groupIdx, standings] of standingsOf(answers)) {
    for (const { cells, nodes, lag } of standings.values()) {
      const key = JSON.stringify([cells, nodes]);
      const line = lines.get(key) ?? { cells, nodes, lag: 0, groups: [] };
      line.groups.push(groupIdx);
      line.lag = Math.max(line.lag, lag);
      lines.set(key, line);
    }
  }
  const rows = [...lines.values()].map(({ groups, cells, nodes, lag }) => [
    ranges(groups),
    ...cells,
    ranges(nodes),
    lag,
  ]);
  return table(['groups', 'state', 'leader', 'members (L: learner)', 'on nodes', 'behind'], rows);
};

const standingsOf = (answers: readonly NodeStatus[]): Map<number, Map<string, Standing>> => {
  const furthest = new Map<number, number>();
  for (const { groups } of answers) {
    for (const { groupIdx, chosenUpTo } of groups)
      furthest.set(groupIdx, Math.max(furthest.get(groupIdx) ?? 0, chosenUpTo));
  }
  const found = new Map<number, Map<string, Standing>>();
  for (const { nodeId, groups } of answers) {
    for (const group of groups) {
      const { groupIdx, state, leader, members, executedUpTo } = group;
      const who = members
        .map((member) => `${member.nodeId}${member.role === 'learner' ? 'L' : ''}`)
        .join(' ');
      const cells = [lacksQuorum(group) ? 'no quorum' : state, leader === 0 ? 'none' : leader, who];
      const standings = found.get(groupIdx) ?? new Map<string, Standing>();
      const standing = standings.get(JSON.stringify(cells)) ?? { cells, nodes: [], lag: 0 };
      standing.nodes.push(nodeId);
      standing.lag = Math.max(standing.lag, (furthest.get(groupIdx) ?? 0) - executedUpTo);
      found.set(groupIdx, standings.set(JSON.stringify(cells), standing));
    }
  }
  return found;
};

/** Lines about everything that may need attention. */
export const remarks = (answers: readonly NodeStatus[]): string[] => {
  const lines = answers.flatMap(({ nodeId, peers, groups, notices }) => [
    ...notices.map((notice) => `node ${nodeId}: ${notice}`),
    ...peers
      .filter(({ reason }) => reason !== undefined)
      .map((peer) => `node ${nodeId}: link to ${peer.nodeId} is ${peer.state}: ${peer.reason}`),
    ...groups
      .filter((group) => group.reason !== undefined && !isToldOnce(group, nodeId))
      .map(({ groupIdx, state, reason }) => `node ${nodeId}: group ${groupIdx} is ${state}: ${reason}`),
    ...groups.flatMap(({ groupIdx, membershipSteps }) =>
      membershipSteps.map((step) => `node ${nodeId}: group ${groupIdx}: ${step}`),
    ),
  ]);
  lines.push(...groupFaults(answers).map(({ text }) => text));
  lines.push(...machinesOf(answers).flatMap(machineLines));
  return lines.length === 0 ? [] : ['\n', ...lines.map((line) => `${printable(line)}\n`)];
};
