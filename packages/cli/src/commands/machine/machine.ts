/** `gaios machine`: the versions, failures, dead letters and messages of the machines, by name and over all groups. */

import type { Command } from 'commander';
import { printable } from '@gaios/sm-base';
import type { FailureText, MachineSummary } from '@gaios/operations/internal';
import { summarizeReleases } from '@gaios/operations/client/internal';
import { answersOf, askAll } from '../../admin/ask.ts';
import { finishAdmin } from '../../admin/options.ts';
import { jsonLine, type Register } from '../../command.ts';
import { registerShow } from './show.ts';
import type { CliIo } from '../../io.ts';
import { choose, chooseAny, gapsText, VALUES_HIDDEN } from '../../machine/choose.ts';
import type { MachineFlags } from '../../machine/choose.ts';
import { registerDeadLetters } from './dead-letters.ts';
import { registerMessages } from './messages.ts';
import { failingSwitches, releasesText, type FailingSwitch } from '../../machine/releases.ts';
import { machineLines } from '../../machine/report.ts';
import { classText, stateMachineLine } from '../../machine/versions.ts';
import { registerSkip } from './skip.ts';
import { registerUpgrade } from './upgrade.ts';
import { counted, ranges, shortRanges, table, timeText } from '../../table.ts';

const MACHINE = "the machine's class name or id (default: all machines)";

export const registerMachine: Register = (parent, io) => {
  const family = parent
    .command('machine')
    .description(
      'show the versions, state, failures, dead letters and messages of your machines; release upgrades',
    );
  const add = (name: string, description: string, example: string): Command => {
    const command = family.command(name).description(description).argument('[machine]', MACHINE);
    return finishAdmin(command, `gaios machine ${name} ${example}`);
  };
  add(
    'list',
    'show each machine with its id, groups and version, the releases, and what a switch waits for',
    '--admin a:7201,b:7201,c:7201',
  ).action((wanted: string | undefined, flags: MachineFlags) => list(wanted, flags, io));
  add(
    'failures',
    'show the last failure of each handler and migration',
    'Wallet --secret-file secret',
  ).action((wanted: string | undefined, flags: MachineFlags) => showFailures(wanted, flags, io));
  registerShow(family, io);
  registerUpgrade(family, io);
  registerDeadLetters(family, io);
  registerMessages(family, io);
  registerSkip(family, io);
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

/** A handler's failure, as the command prints it. It has no `message` if no node shows it. */
type Failure = Partial<FailureText> & {
  readonly machine: string;
  readonly groupIdx: number;
  readonly count?: number;
};

const showFailures = async (wanted: string | undefined, flags: MachineFlags, io: CliIo): Promise<void> => {
  const chosen = await choose(wanted, flags, io);
  const heard = await askAll(
    chosen.cluster.nodes.map(({ client }) => client),
    (client) => client.getValues('/machine/failures'),
  );
  const texts = answersOf(heard)
    .flatMap((answer) => answer?.failures ?? [])
    .toSorted((a, b) => b.wallMs - a.wallMs);
  const failures = chosen.machines.flatMap((machine) => failuresOf(machine, texts, failingSwitches(chosen)));
  if (flags.json) return io.out(jsonLine({ failures, unknownGroups: chosen.unknownGroups }));
  const isHidden = failures.some(({ message }) => message === undefined);
  const parts = [
    ...(failures.length === 0
      ? ['No handler has failed since the nodes were started.\n']
      : failures.map(failureText)),
    isHidden ? `Messages and stacks ${VALUES_HIDDEN}` : '',
    gapsText(chosen),
  ];
  io.out(parts.filter((part) => part !== '').join('\n'));
};

const failuresOf = (
  { smId, name: machine, groups, upgrades, failures }: MachineSummary,
  texts: readonly FailureText[],
  switches: readonly FailingSwitch[],
): Failure[] => {
  const textOf = (name: string | undefined): FailureText | undefined =>
    texts.find((each) => each.smId === smId && each.name === name && groups.includes(each.groupIdx));
  const migrations = [
    ...upgrades.filter(({ isMigrationFailing }) => isMigrationFailing).map((each) => each.groups[0]!),
    ...switches.filter((each) => each.smId === smId).map(({ groupIdx }) => groupIdx),
  ];
  return [
    ...migrations.slice(0, 1).map((groupIdx) => ({ machine, smId, groupIdx, ...textOf(undefined) })),
    ...failures.map((each) => ({ machine, smId, ...each, ...textOf(each.name) })),
  ];
};

const failureText = ({
  machine,
  name,
  count = 0,
  groupIdx,
  wallMs = 0,
  message,
  stack = '',
}: Failure): string => {
  const headline =
    name === undefined
      ? `The migration of ${machine} fails in group ${groupIdx}.`
      : `${machine}.${name} has failed ${counted(count, 'time')}, last at ${timeText(wallMs)} in group ${groupIdx}.`;
  const frames = stack.split('\n').filter((line) => line.startsWith('    at '));
  const lines = [headline, ...(message === undefined ? [] : [`  ${message}`]), ...frames];
  return lines.map((line) => `${printable(line)}\n`).join('');
};
