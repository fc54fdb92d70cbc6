/** `gaios status`: shows the named nodes, and the groups as these nodes see them. */

import { printable } from '@gaios/sm-base';
import type { NodeStatus } from 'gaios';
import {
  archiveProblems,
  encryptionProblems,
  autopilotLines,
  clusterHealth,
  summarizeBackups,
  summarizeReleases,
} from '@gaios/operations/client/internal';
import { answersOf, askAll, errorsOf, type Heard } from '../admin/ask.ts';
import { holdLines } from '../admin/holds.ts';
import { clustersProblem, NAME_ONE_CLUSTER } from '../admin/one-cluster.ts';
import { allClients, finishAdmin, type AdminFlags } from '../admin/options.ts';
import { groupsTable, isLarge, nodesTable } from '../admin/status-tables.ts';
import { versionsOf, versionsText, wayBackText } from '../admin/versions.ts';
import { jsonLine, type Register } from '../command.ts';
import { CliError } from '../failure.ts';
import { releasesText } from '../machine/releases.ts';
import { machineLines, machinesOf } from '../machine/report.ts';
import { machineVersionsText } from '../machine/versions.ts';
import { skipRemarks } from './machine/skip.ts';

/** `gaios machine list` shows them all. */
const RELEASES_SHOWN = 3;
/** How many long operations of each node are shown. `--json` has them all. */
const OPERATIONS_SHOWN = 8;
/** Of a large cluster. */
const REMARKS_SHOWN = 8;

interface Flags extends AdminFlags {
  readonly check?: true;
  readonly all?: true;
}

export const registerStatus: Register = (parent, io) => {
  const command = parent
    .command('status')
    .description('show nodes, their links and their groups')
    .option('--check', 'exit with code 1 unless the cluster is healthy')
    .option('--all', 'list every node, group and remark of a large cluster, instead of a summary')
    .action(async (flags: Flags) => {
      const heard = await askAll(await allClients(flags, io), (client) => client.status());
      if (flags.check === undefined)
        return io.out(flags.json ? jsonLine(toJson(heard)) : await toText(heard, flags));
      const problems = problemsOf(heard);
      const healthy = problems.length === 0;
      io.out(
        flags.json
          ? jsonLine({ ...toJson(heard), healthy, problems })
          : (await toText(heard, flags)) + verdict(problems),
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

const toText = async (heard: readonly HeardStatus[], { all }: Pick<Flags, 'all'>): Promise<string> => {
  const answers = answersOf(heard);
  const failures = errorsOf(heard).map(({ message }) => `${printable(message)}\n`);
  const clusters = clustersProblem(heard);
  const isSummary = all === undefined && clusters === undefined && isLarge(answers);
  const nodes = nodesTable(heard, isSummary);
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
  const health = clusterHealth(answers);
  const remarks = [
    ...health.remarks,
    ...answers.flatMap(({ nodeId, progress = [] }) =>
      progress.slice(0, OPERATIONS_SHOWN).map(({ text }) => `node ${nodeId}: ${text}`),
    ),
    ...answers.flatMap(holdLines),
    ...(await skipRemarks(heard)),
    ...machinesOf(answers).flatMap(machineLines),
  ];
  const hidden = isSummary ? remarks.splice(REMARKS_SHOWN).length : 0;
  if (hidden > 0) remarks.push(`and ${hidden} more, which --all shows`);
  const groups = groupsTable(answers, isSummary ? 'summary' : all ? 'all' : 'short');
  const below = [remarks, autopilotText(answers), health.nextSteps].map(paragraph);
  return [nodes, ...failures, '\n', groups, '\n', versions, backups, releases, ...below].join('');
};

/** The leader of group 0 has the newest facts. */
const autopilotText = (answers: readonly NodeStatus[]): string[] => {
  const managed = answers.filter(({ autopilot }) => autopilot !== undefined);
  const leader = managed.find(({ nodeId, groups: [zero] }) => zero?.groupIdx === 0 && zero.leader === nodeId);
  return autopilotLines(leader ?? managed[0] ?? {}).map((line, at) => (at === 0 ? line : `  ${line}`));
};

const paragraph = (lines: readonly string[]): string =>
  lines.length === 0 ? '' : `\n${lines.map((line) => `${printable(line)}\n`).join('')}`;
