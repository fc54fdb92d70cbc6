/** The machines and groups that a command of `gaios machine` is about, and the nodes to ask for them. */

import { printable } from '@gaios/sm-base';
import type { StateMachineSummary } from '@gaios/operations/internal';
import { runs, summarizeStateMachines } from '@gaios/operations/client/internal';
import { serves } from '../admin/ask.ts';
import type { AdminClient } from '../admin/client.ts';
import { askCluster, type Cluster } from '../admin/cluster.ts';
import { clientsOf, type AdminFlags } from '../admin/options.ts';
import { CliError } from '../failure.ts';
import type { CliIo } from '../io.ts';
import { groupsText } from '../table.ts';
import { machinesOf, type MachineReport } from './report.ts';
import { classText } from './versions.ts';

export interface MachineFlags extends AdminFlags {
  readonly group?: number;
}

export interface Chosen {
  readonly cluster: Cluster;
  readonly machines: readonly MachineReport[];
  readonly stateMachines: readonly StateMachineSummary[];
  /** The groups of whose machines nothing is known: no node that answered serves them. */
  readonly unknownGroups: readonly number[];
}

/**
 * `wanted`: an `smName`, the name of a class or an id; without it, all machines. Unless the flags name a group, this leaves
 * out those that are not bootstrapped, and those that `isLeftOut`.
 * @throws CliError
 */
export const chooseAny = async (
  wanted: string | undefined,
  flags: MachineFlags,
  io: CliIo,
  isLeftOut?: (cluster: Cluster, groupIdx: number) => boolean,
): Promise<Chosen> => {
  const cluster = await askCluster(await clientsOf(flags, io));
  if (flags.group !== undefined && !cluster.groupIdxs.includes(flags.group))
    throw new CliError(`there is no group ${flags.group}`, { code: 'UNKNOWN_GROUP' });
  const leftOut = new Set([
    ...cluster.awaitingBootstrap,
    ...cluster.groupIdxs.filter((groupIdx) => isLeftOut?.(cluster, groupIdx) === true),
  ]);
  const isChosen = (groupIdx: number): boolean =>
    flags.group === undefined ? !leftOut.has(groupIdx) : flags.group === groupIdx;
  const statuses = cluster.nodes.map(({ status }) => ({
    ...status,
    groups: status.groups.filter(({ groupIdx }) => isChosen(groupIdx)),
  }));
  const served = new Set(
    statuses.flatMap(({ groups }) => groups.filter(runs).map(({ groupIdx }) => groupIdx)),
  );
  const unknownGroups = cluster.groupIdxs.filter((groupIdx) => isChosen(groupIdx) && !served.has(groupIdx));
  const all = machinesOf(statuses);
  const named = statuses
    .flatMap(({ groups }) =>
      groups.flatMap((group) => [...(group.machines ?? []), ...(group.unreadableMachines ?? [])]),
    )
    .filter(({ smName }) => smName === wanted);
  const onBytes = summarizeStateMachines(statuses);
  const isWanted = ({ name, smId }: MachineReport | StateMachineSummary): boolean =>
    named.length > 0
      ? named.some((each) => each.smId === smId && each.name === name)
      : name === wanted || String(smId) === wanted;
  const machines = wanted === undefined ? all : all.filter(isWanted);
  const stateMachines = wanted === undefined ? onBytes : onBytes.filter(isWanted);
  if (wanted === undefined || machines.length + stateMachines.length > 0)
    return { cluster, machines, stateMachines, unknownGroups };
  const names = [
    ...all.map(({ name, smId }) => `${name} (${smId})`),
    ...onBytes.map((each) => `${classText(each)} (${each.smId})`),
  ];
  const known = [...new Set(names)].join(', ') || 'none';
  const unknown = unknownGroups.length === 0 ? '' : `. ${unknownText({ cluster, unknownGroups })}`;
  throw new CliError(printable(`the nodes have no machine ${wanted}; they have ${known}${unknown}`), {
    code: 'UNKNOWN_STATE_MACHINE',
  });
};

/** Like `chooseAny`, for the commands that do not apply to a `StateMachine`. @throws CliError */
export const choose: typeof chooseAny = async (wanted, ...rest) => {
  const chosen = await chooseAny(wanted, ...rest);
  if (wanted === undefined || chosen.machines.length > 0) return chosen;
  const detail = `machine ${wanted} is a StateMachine, and this command is only for machines with commands and views`;
  throw new CliError(printable(detail), { code: 'UNKNOWN_STATE_MACHINE' });
};

const unknownText = ({ cluster, unknownGroups }: Pick<Chosen, 'cluster' | 'unknownGroups'>): string => {
  const stalled = new Set(
    cluster.nodes.flatMap(({ status }) =>
      status.groups.filter(({ stall }) => stall?.extent === 'all').map(({ groupIdx }) => groupIdx),
    ),
  );
  const advice = unknownGroups.every((groupIdx) => stalled.has(groupIdx))
    ? 'all voters are stalled, and `gaios status` says why'
    : 'name more nodes with --admin, and see `gaios status`';
  return `No node that answered serves ${groupsText(unknownGroups)}: ${advice}`;
};

/** A command that is meant for all groups must not leave some out. @throws CliError */
export const checkAllKnown = (chosen: Chosen): void => {
  if (chosen.unknownGroups.length > 0)
    throw new CliError(
      `nothing was changed. ${unknownText(chosen)}. To go on with the other groups, name one at a time with --group`,
    );
};

/** The nodes that serve the machine in this group. Those with the newest class come first, then those with newer rules, and then those with a leader. */
export const clientsFor = ({ nodes }: Cluster, smId: number, groupIdx: number): AdminClient[] => {
  const isAble = (client: AdminClient): number => Number(serves(client, groupIdx));
  return nodes
    .flatMap(({ client, status }) => {
      const group = status.groups.find((each) => each.groupIdx === groupIdx);
      const machine = group?.machines?.find((each) => each.smId === smId);
      return machine === undefined
        ? []
        : {
            client,
            newest: machine.versions?.at(-1) ?? machine.version ?? 0,
          };
    })
    .toSorted((a, b) => b.newest - a.newest || isAble(b.client) - isAble(a.client))
    .map(({ client }) => client);
};

/** What the tables lack, for people. */
export const gapsText = ({ cluster, unknownGroups }: Chosen): string =>
  [
    ...cluster.failures.map(({ message }) => `${printable(message)}\n`),
    ...(unknownGroups.length === 0 ? [] : [`${unknownText({ cluster, unknownGroups })}.\n`]),
  ].join('');

export const VALUES_HIDDEN =
  'may quote your data, so the nodes hide them. Add --secret-file or a certificate, or start the nodes with adminShowsValues.\n';
