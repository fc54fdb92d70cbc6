/** `gaios status`: shows the named nodes, and the groups as these nodes see them. */

import { printable } from '@gaios/sm-base';
import type { GroupStatus, NodeStatus } from 'gaios';
import {
  archiveProblems,
  encryptionProblems,
  clusterHealth,
  groupBy,
  grouped,
  lacksQuorum,
  summarizeBackups,
  summarizeReleases,
} from '@gaios/operations/client/internal';
import { answersOf, askAll, errorsOf, type Heard } from '../admin/ask.ts';
import type { AdminClient } from '../admin/client.ts';
import { holdLines } from '../admin/holds.ts';
import { clustersProblem, NAME_ONE_CLUSTER } from '../admin/one-cluster.ts';
import { finishAdmin, namedClients, type AdminFlags } from '../admin/options.ts';
import { versionsOf, versionsText, wayBackText } from '../admin/versions.ts';
import { jsonLine, type Register } from '../command.ts';
import { CliError } from '../failure.ts';
import { releasesText } from '../machine/releases.ts';
import { machineLines, machinesOf } from '../machine/report.ts';
import { machineVersionsText } from '../machine/versions.ts';
import { skipRemarks } from './machine/skip.ts';
import { groupRanges, ranges, table, type Cell } from '../table.ts';

/** `gaios machine list` shows them all. */
const RELEASES_SHOWN = 3;
/** How many long operations of each node are shown. `--json` has them all. */
const OPERATIONS_SHOWN = 8;

interface Flags extends AdminFlags {
  readonly check?: true;
}

export const registerStatus: Register = (parent, io) => {
  const command = parent
    .command('status')
    .description('show nodes, their links and their groups')
    .option('--check', 'exit with code 1 unless the cluster is healthy')
    .action(async (flags: Flags) => {
      const heard = await askAll(namedClients(flags, io), (client) => client.status());
      if (flags.check === undefined)
        return io.out(flags.json ? jsonLine(toJson(heard)) : await toText(heard));
      const problems = problemsOf(heard);
      const healthy = problems.length === 0;
      io.out(
        flags.json
          ? jsonLine({ ...toJson(heard), healthy, problems })
          : (await toText(heard)) + verdict(problems),
      );
      if (!healthy) throw new CliError('', { exit: 'told' });
    });
  finishAdmin(
    command,
    'gaios status --admin 127.0.0.1:7201 --admin 127.0.0.1:7202',
    'gaios status --check || echo unhealthy',
    'GAIOS_ADMIN=10.0.0.1:7201,10.0.0.2:7201 gaios status --token-file token --json',
  );
};

type HeardStatus = Heard<NodeStatus>;

const problemsOf = (heard: readonly HeardStatus[]): readonly string[] => {
  const clusters = clustersProblem(heard);
  if (clusters !== undefined) return [clusters];
  const { problems } = clusterHealth(heard.map((each) => ('answer' in each ? each.answer : each.error)));
  return [...problems, ...archiveProblems(answersOf(heard)), ...encryptionProblems(answersOf(heard))];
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

const toText = async (heard: readonly HeardStatus[]): Promise<string> => {
  const answers = answersOf(heard);
  const failures = errorsOf(heard).map(({ message }) => `${printable(message)}\n`);
  const nodes = table(
    ['node', 'admin', 'state', 'version', 'boot', 'leads', 'groups', 'peers'],
    heard.flatMap((each) => ('answer' in each ? [nodeRow(each.client, each.answer)] : [])),
  );
  const clusters = clustersProblem(heard);
  // Different clusters use the same numbers for groups and machines, so any sum over them would be wrong.
  if (clusters !== undefined) {
    const notices = heard.flatMap((each) =>
      'answer' in each
        ? each.answer.notices.map((line) => `${each.client.address}: ${printable(line)}\n`)
        : [],
    );
    const why = `\nNo groups are shown, because ${clusters}. ${NAME_ONE_CLUSTER}.\n`;
    return [nodes, ...failures, why, ...notices].join('');
  }
  const versions = versionsText(versionsOf(answers)) + wayBackText(answers) + machineVersionsText(answers);
  const summary = summarizeBackups(answers.map((each) => each.backups));
  const backups = [summary, summary?.log]
    .map((each) => (each === undefined ? '' : `${each.text}\n`))
    .join('');
  const releases = releasesText(summarizeReleases(answers), RELEASES_SHOWN);
  const remarks = [
    ...clusterHealth(answers).remarks,
    ...answers.flatMap(({ nodeId, progress = [] }) =>
      progress.slice(0, OPERATIONS_SHOWN).map(({ text }) => `node ${nodeId}: ${text}`),
    ),
    ...answers.flatMap(holdLines),
    ...(await skipRemarks(heard)),
    ...machinesOf(answers).flatMap(machineLines),
  ];
  const below = remarks.length === 0 ? [] : ['\n', ...remarks.map((line) => `${printable(line)}\n`)];
  return [nodes, ...failures, '\n', groupsTable(answers), '\n', versions, backups, releases, ...below].join(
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

/** Nodes that agree on a group share a line, and so do groups with the same state, because there may be thousands. */
const groupsTable = (answers: readonly NodeStatus[]): string => {
  const replicas = answers.flatMap(({ nodeId, groups }) => groups.map((group) => ({ nodeId, group })));
  const standings = [...groupBy(replicas, ({ group }) => group.groupIdx)].flatMap(([groupIdx, all]) => {
    const furthest = Math.max(0, ...all.map(({ group }) => group.chosenUpTo));
    return grouped(all, ({ group }) => JSON.stringify(cellsOf(group))).map((some) => ({
      groupIdx,
      cells: cellsOf(some[0].group),
      nodes: some.map(({ nodeId }) => nodeId),
      lag: Math.max(0, ...some.map(({ group }) => furthest - group.executedUpTo)),
    }));
  });
  const rows = grouped(standings, ({ cells, nodes }) => JSON.stringify([cells, nodes])).map((some) => [
    groupRanges(some),
    ...some[0].cells,
    ranges(some[0].nodes),
    some.reduce((most, { lag }) => Math.max(most, lag), 0),
  ]);
  return table(['groups', 'state', 'leader', 'members (L: learner)', 'on nodes', 'behind'], rows);
};

const cellsOf = (group: GroupStatus): Cell[] => {
  const { state, leader, members } = group;
  const who = members.map(({ nodeId, role }) => `${nodeId}${role === 'learner' ? 'L' : ''}`).join(' ');
  return [lacksQuorum(group) ? 'no quorum' : state, leader === 0 ? 'none' : leader, who];
};
