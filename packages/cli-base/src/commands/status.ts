/** `gaios status`: says whether the cluster is healthy, and shows the named nodes, and the groups as these nodes see them. */

import { printable } from '@gaios/sm-base';
import type { NodeStatus } from 'gaios/engine';
import {
  autopilotLines,
  clusterHealth,
  isRoutineStep,
  summarizeBackups,
  summarizeReleases,
  summarizeStateMachines,
} from '@gaios/operations/client/internal';
import { answersOf, askAll, errorsOf, type Heard } from '../admin/ask.ts';
import { holdLines } from '../admin/holds.ts';
import { clustersProblem, NAME_ONE_CLUSTER } from '../admin/one-cluster.ts';
import { allClients, finishAdmin, type AdminFlags } from '../admin/options.ts';
import { skipRemarks } from '../admin/skips.ts';
import { groupsTable, isLarge, nodesTable, type GroupsForm } from '../admin/status-tables.ts';
import { versionsOf, versionsText, wayBackText } from '../admin/versions.ts';
import { jsonLine, type Register } from '../command.ts';
import { CliError } from '../failure.ts';
import { releasesText } from '../machine/releases.ts';
import { machineLines, machinesOf } from '../machine/report.ts';
import { machineVersionsText } from '../machine/versions.ts';

/** `gaios machine list` shows them all. */
const RELEASES_SHOWN = 3;
/** How many long operations of each node are shown. `--json` has them all. */
const OPERATIONS_SHOWN = 8;
/** Of a large cluster. */
const REMARKS_SHOWN = 8;
/** `gaios machine list` shows them all. */
const CLASSES_SHOWN = 4;
/** If the status of a healthy cluster has more lines, its groups and holds are summed up. */
const SCREEN_LINES = 25;

interface Flags extends AdminFlags {
  readonly check?: true;
  readonly all?: true;
}

export const registerStatus: Register = (parent, io) => {
  const command = parent
    .command('status')
    .description('say whether the cluster is healthy, and show its nodes, groups and machines')
    .option('--check', 'exit with code 1 unless the cluster is healthy')
    .option('--all', 'list every node, group and class instead of a summary, and add the routine remarks')
    .action(async (flags: Flags) => {
      const heard = await askAll(await allClients(flags, io), (client) => client.status());
      const problems = problemsOf(heard);
      const healthy = problems.length === 0;
      io.out(
        flags.json
          ? jsonLine({ ...toJson(heard), ...(flags.check && { healthy, problems }) })
          : await toText(heard, problems, flags.all === true),
      );
      if (flags.check && !healthy) throw new CliError('', { exit: 'told' });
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
  return clusterHealth(heard.map((each) => ('answer' in each ? each.answer : each.error))).problems;
};

const verdict = (problems: readonly string[]): string =>
  problems.length === 0
    ? 'The cluster is healthy.\n\n'
    : `The cluster is not healthy:\n${problems.map((problem) => `  ${printable(problem)}\n`).join('')}\n`;

const toJson = (heard: readonly HeardStatus[]): object => ({
  nodes: heard.map((each) =>
    'answer' in each
      ? { admin: each.client.address, ...each.answer }
      : { admin: each.client.address, error: each.error.message },
  ),
  versions: versionsOf(answersOf(heard)),
  machines: clustersProblem(heard) === undefined ? machinesOf(answersOf(heard)) : [],
  stateMachines: clustersProblem(heard) === undefined ? summarizeStateMachines(answersOf(heard)) : [],
});

const toText = async (
  heard: readonly HeardStatus[],
  problems: readonly string[],
  all: boolean,
): Promise<string> => {
  const shown = all
    ? heard
    : heard.map((each) => ('answer' in each ? { ...each, answer: withoutRoutine(each.answer) } : each));
  const answers = answersOf(shown);
  const clusters = clustersProblem(heard);
  const isSummary = !all && clusters === undefined && isLarge(answers);
  const top = verdict(problems) + nodesTable(shown, isSummary);
  // Different clusters use the same numbers for groups and machines, so any sum over them would be wrong.
  if (clusters !== undefined) {
    const failures = errorsOf(heard).map(({ message }) => `${printable(message)}\n`);
    const notices = heard.flatMap((each) =>
      'answer' in each
        ? each.answer.notices.map((line) => `${each.client.address}: ${printable(line)}\n`)
        : [],
    );
    const why = `\nNo groups are shown, because ${clusters}. ${NAME_ONE_CLUSTER}.\n`;
    return [top, ...failures, why, ...notices].join('');
  }
  const gaios = versionsOf(answers);
  // No node knows whether its cluster has ever run an older release, except during the upgrade.
  const wayBack = all || gaios.known.length > 1 ? wayBackText(answers) : '';
  const versions =
    versionsText(gaios) + wayBack + machineVersionsText(answers, all ? Infinity : CLASSES_SHOWN);
  const hasLog = answers.some(({ groups }) => groups.some(({ gid }) => gid !== 0));
  const summary = summarizeBackups(
    answers.map((each) => each.backups),
    { hasLog },
  );
  const backups = [summary, summary?.log]
    .map((each) => (each === undefined ? '' : `${each.text}\n`))
    .join('');
  const releases = releasesText(summarizeReleases(answers), RELEASES_SHOWN);
  const health = clusterHealth(answers);
  const skips = await skipRemarks(heard);
  const textWith = (form: GroupsForm, holds: readonly string[]): string => {
    const remarks = [
      ...health.remarks,
      ...answers.flatMap(({ nodeId, progress = [] }) =>
        progress.slice(0, OPERATIONS_SHOWN).map(({ text }) => `node ${nodeId}: ${text}`),
      ),
      ...holds,
      ...skips,
      ...machinesOf(answers).flatMap(machineLines),
    ];
    const hidden = isSummary ? remarks.splice(REMARKS_SHOWN).length : 0;
    if (hidden > 0) remarks.push(`and ${hidden} more, which --all shows`);
    const below = [remarks, autopilotText(answers), health.nextSteps].map(paragraph);
    return [top, '\n', groupsTable(answers, form), '\n', versions, backups, releases, ...below].join('');
  };
  const holds = answers.flatMap(holdLines);
  const text = textWith(all ? 'all' : isSummary ? 'summary' : 'short', holds);
  if (all || problems.length > 0 || text.trimEnd().split('\n').length <= SCREEN_LINES) return text;
  return textWith(
    'summary',
    holds.length > 1 ? [`${holds.length} holds keep old log, which --all shows`] : holds,
  );
};

/** Leaves out that a disk is bound, and the lost links to removed nodes, which stay among the peers for a while. */
const withoutRoutine = (status: NodeStatus): NodeStatus => {
  const needed = new Set(
    status.groups.flatMap(({ members, quorumWaitsFor = [] }) => [
      ...members.map(({ nodeId }) => nodeId),
      ...quorumWaitsFor,
    ]),
  );
  // Every node is a member of group 0, but a node that is joining has yet to learn who they are.
  const knowsMembers = status.groups.some(({ groupIdx, state }) => groupIdx === 0 && state === 'running');
  return {
    ...status,
    peers: status.peers.filter(
      ({ nodeId, state }) => state !== 'down' || needed.has(nodeId) || !knowsMembers,
    ),
    groups: status.groups.map((group) => ({
      ...group,
      membershipSteps: group.membershipSteps.filter((line) => !isRoutineStep(line)),
    })),
  };
};

/** The leader of group 0 has the newest facts. */
const autopilotText = (answers: readonly NodeStatus[]): string[] => {
  const managed = answers.filter(({ autopilot }) => autopilot !== undefined);
  const leader = managed.find(({ nodeId, groups: [zero] }) => zero?.groupIdx === 0 && zero.leader === nodeId);
  return autopilotLines(leader ?? managed[0] ?? {}).map((line, at) => (at === 0 ? line : `  ${line}`));
};

const paragraph = (lines: readonly string[]): string =>
  lines.length === 0 ? '' : `\n${lines.map((line) => `${printable(line)}\n`).join('')}`;
