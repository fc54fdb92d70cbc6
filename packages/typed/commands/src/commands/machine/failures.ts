/** `gaios machine failures`: the last failure of each handler and migration (docs/typed/failures.md). */

import { printable } from '@gaios/sm-base';
import type { FailureText, MachineSummary } from '@gaios/operations/internal';
import { counted, jsonLine, timeText, type CliIo, type Register } from '@gaios/cli-base/calls/internal';
import {
  answersOf,
  askAll,
  choose,
  finishAdmin,
  gapsText,
  VALUES_HIDDEN,
  type Chosen,
  type MachineFlags,
} from '@gaios/cli-base/tools/internal';

export const registerFailures: Register = (family, io) => {
  const command = family
    .command('failures')
    .description('show the last failure of each handler and migration')
    .argument('[machine]', "the machine's class name or id (default: all machines)");
  finishAdmin(command, 'gaios machine failures Wallet --secret-file secret').action(
    (wanted: string | undefined, flags: MachineFlags) => showFailures(wanted, flags, io),
  );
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

interface FailingSwitch {
  readonly smId: number;
  readonly groupIdx: number;
}

/** Where the trial of a release fails, or the switch to it. */
const failingSwitches = ({ cluster }: Chosen): FailingSwitch[] =>
  cluster.nodes.flatMap(({ status: { releases, groups } }) => {
    const { error, smId = 0, groupIdx = 0 } = releases?.waiting ?? {};
    const switches = groups.flatMap((group) =>
      (group.machines ?? [])
        .filter(({ pendingSwitch }) => pendingSwitch?.error !== undefined)
        .map((machine) => ({ smId: machine.smId, groupIdx: group.groupIdx })),
    );
    return error === undefined ? switches : [{ smId, groupIdx }, ...switches];
  });
