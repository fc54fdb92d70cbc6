/** `gaios machine`, and its command `list`. The plug-in adds the commands that are only for typed machines. */

import { printable } from '@gaios/sm-base';
import type { MachineSummary } from '@gaios/operations/internal';
import { summarizeReleases } from '@gaios/operations/client/internal';
import { finishAdmin } from '../admin/options.ts';
import { jsonLine, type Register } from '../command.ts';
import type { CliIo } from '../io.ts';
import { chooseAny, gapsText, type MachineFlags } from '../machine/choose.ts';
import { releasesText } from '../machine/releases.ts';
import { machineLines } from '../machine/report.ts';
import { classText, stateMachineLine } from '../machine/versions.ts';
import { ranges, shortRanges, table } from '../table.ts';

export const registerMachine: Register = (parent, io) => {
  const family = parent
    .command('machine')
    .description(
      'show the versions, state, failures, dead letters and messages of your machines; release upgrades',
    );
  const command = family
    .command('list')
    .description(
      'show each machine with its id, groups and version, the releases, and what a switch waits for',
    )
    .argument('[machine]', "the machine's class name or id (default: all machines)");
  finishAdmin(command, 'gaios machine list --admin a:7201,b:7201,c:7201').action(
    (wanted: string | undefined, flags: MachineFlags) => list(wanted, flags, io),
  );
};

const list = async (wanted: string | undefined, flags: MachineFlags, io: CliIo): Promise<void> => {
  const chosen = await chooseAny(wanted, flags, io);
  const { machines, stateMachines, unknownGroups } = chosen;
  const statuses = chosen.cluster.nodes.map(({ status }) => status);
  const releases = summarizeReleases(statuses);
  if (flags.json) return io.out(jsonLine({ machines, stateMachines, unknownGroups, releases }));
  const countsHead = machines.length === 0 ? [] : ['timers', 'outbox', 'messages', 'dead letters'];
  const rows = [
    ...machines.map(({ name, smId, groups, unreadableGroups, versions, counts }) => [
      name,
      smId,
      ranges([...groups, ...unreadableGroups]),
      versionsText(versions, unreadableGroups),
      ...[counts.timers, counts.effects, counts.messages, counts.deadLetters].map((count) =>
        groups.length === 0 ? '?' : count,
      ),
    ]),
    ...stateMachines.map((each) => [classText(each), each.smId, shortRanges(each.groups), `${each.version}`]),
  ];
  const lines = [
    ...machines.flatMap(machineLines),
    ...stateMachines.filter(({ upgrade }) => upgrade !== undefined).map(stateMachineLine),
  ];
  const remarks = lines.map((line) => `${printable(line)}\n`).join('') + gapsText(chosen);
  const none = 'The nodes serve no machines.\n';
  const listed =
    rows.length === 0 ? none : table(['machine', 'id', 'groups', 'version', ...countsHead], rows);
  io.out(`${listed}${releasesText(releases)}${remarks && `\n${remarks}`}`);
};

const versionsText = (versions: MachineSummary['versions'], unreadable: readonly number[]): string => {
  const all = [...versions, ...(unreadable.length === 0 ? [] : [{ version: 'unknown', groups: unreadable }])];
  return all
    .map(({ version, groups }) => `${version || 'none yet'}${all.length > 1 ? ` (${ranges(groups)})` : ''}`)
    .join(', ');
};
