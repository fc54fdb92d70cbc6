/** `gaios machine upgrade`: an operator puts a release, the newest class, or the newest rules in force. */

import { printable } from '@gaios/sm-base';
import type { MachineSummary } from '@gaios/operations/internal';
import {
  CliError,
  groupIdx as parseGroup,
  groupsText,
  jsonLine,
  nodeId,
  timeoutOption,
  usageError,
  type CliIo,
  type Register,
} from '@gaios/cli-base/calls/internal';
import {
  askFirst,
  checkAllKnown,
  choose,
  clientsFor,
  finishAdmin,
  upgradeText,
  type AdminClient,
  type Chosen,
  type Cluster,
  type MachineFlags,
  type TimedFlags,
} from '@gaios/cli-base/tools/internal';

/** A migration runs in one go, and may take its time. */
const UPGRADE_MS = 120_000;
const PROGRESS_S = 5;

export const registerUpgrade: Register = (family, io) => {
  const command = family
    .command('upgrade')
    .description("put the nodes' release, or their newest classes and rules, in force, even if that is held")
    .argument('[machine]', "the machine's class name or id (default: all machines)");
  finishAdmin(command, 'gaios machine upgrade --secret-file secret')
    .option(
      '--confirm',
      'accept a release that may not understand the state, such as one from before a migration',
    )
    .option('--without <ids>', 'do not wait for these nodes, which are down', (text: string) =>
      text.split(',').map(nodeId),
    )
    .option('--group <index>', 'only this group; not for a release', parseGroup)
    .addOption(timeoutOption('time limit for each group', UPGRADE_MS))
    .action((wanted: string | undefined, flags: UpgradeFlags) => upgrade(wanted, flags, io));
};

interface UpgradeFlags extends MachineFlags, TimedFlags {
  readonly confirm?: boolean;
  readonly without?: readonly number[];
}

/** One request: a machine in a group, and the nodes to ask. */
interface Step {
  readonly machine: string;
  readonly smId: number;
  readonly groupIdx: number;
  readonly clients: readonly AdminClient[];
  /** The nodes that the upgrade of a class does not wait for. */
  readonly without?: readonly number[];
  /** What the operator has decided about a release. */
  readonly decision?: Pick<UpgradeFlags, 'confirm' | 'without'>;
}

type Upgraded = { readonly machine: string; readonly smId: number; readonly groupIdx: number } & (
  | { readonly version: number }
  | { readonly error: { readonly code: string | undefined; readonly message: string } }
);

const upgrade = async (wanted: string | undefined, flags: UpgradeFlags, io: CliIo): Promise<void> => {
  const isLeftOut = (cluster: Cluster, groupIdx: number): boolean =>
    needs(cluster, groupIdx, flags.without ?? []);
  const chosen = await choose(wanted, flags, io, isLeftOut);
  checkAllKnown(chosen);
  // The first upgrade closes the way back, so none begins unless all can.
  for (const machine of chosen.machines) checkDeployed(machine, flags);
  const ofClasses = classSteps(chosen, flags);
  const ofRelease = releaseSteps(chosen, flags);
  // A class with `previous` has to be in force before the first release, and that may be done group by group.
  if (flags.group !== undefined && ofRelease.length > 0 && ofClasses.length === 0)
    throw usageError('a release takes effect in all groups, so leave out --group');
  const steps = flags.group === undefined ? [...ofClasses, ...ofRelease] : ofClasses;
  const results = await take(steps, flags, io);
  io.out(flags.json ? jsonLine({ groups: results }) : upgradedText(results, steps));
  const { cluster } = chosen;
  const leftOut = cluster.groupIdxs.filter(
    (each) => isLeftOut(cluster, each) && !cluster.awaitingBootstrap.includes(each),
  );
  if (leftOut.length > 0 && flags.group === undefined)
    io.err(`Left out ${groupsText(leftOut)}, for lack of a quorum without the nodes in --without.\n`);
  if (results.some((each) => 'error' in each)) throw new CliError('', { exit: 'told' });
};

/** Whether a group has no quorum, and cannot have one without these nodes. Nothing can go on without group 0. */
const needs = ({ nodes, members }: Cluster, groupIdx: number, without: readonly number[]): boolean => {
  if (groupIdx === 0 || without.length === 0) return false;
  const replicas = nodes.flatMap(({ status }) => status.groups.filter((each) => each.groupIdx === groupIdx));
  if (replicas.some(({ quorumWaitsFor }) => quorumWaitsFor === undefined)) return false;
  const voters =
    replicas[0]?.members.flatMap(({ nodeId: id, role }) => (role === 'voter' ? id : [])) ??
    members.get(groupIdx) ??
    [];
  const gone = voters.filter((id) => without.includes(id));
  return gone.length > 0 && gone.length * 2 >= voters.length;
};

const checkDeployed = (machine: MachineSummary, { without = [] }: UpgradeFlags): void => {
  const { name, upgrades } = machine;
  const check = (nodeIds: readonly number[], why: string): void => {
    if (nodeIds.some((each) => !without.includes(each)))
      throw new CliError(`nothing was changed. ${name}: ${why}`, {
        code: 'NOT_DEPLOYED',
        facts: { nodeIds },
      });
  };
  for (const each of upgrades) check(each.waitsFor, upgradeText(each, machine));
};

/** Ends with the first group that fails, since its migration is likely to be wrong in the others, too. */
const take = async (steps: readonly Step[], flags: UpgradeFlags, io: CliIo): Promise<Upgraded[]> => {
  const options = { signal: io.signal, timeoutMs: flags.timeout };
  const results: Upgraded[] = [];
  for (const { clients, without, decision, ...at } of steps) {
    const fields = { machine: at.smId, group: at.groupIdx, timeoutMs: flags.timeout, without, ...decision };
    const what = `${printable(at.machine)} in group ${at.groupIdx} (${results.length + 1} of ${steps.length})`;
    let seconds = 0;
    const report = (): void => io.err(`Upgrading ${what}: ${(seconds += PROGRESS_S)} s so far.\n`);
    const progress = flags.json ? undefined : setInterval(report, 1000 * PROGRESS_S);
    try {
      const { version } = await askFirst(clients, (client) =>
        client.post('/machine/upgrade', fields, options),
      );
      results.push({ ...at, version });
    } catch (error) {
      if (!(error instanceof CliError) || error.exit === 'usage' || io.signal.aborted) throw error;
      return [...results, { ...at, error: { code: error.code, message: error.message } }];
    } finally {
      clearInterval(progress);
    }
  }
  return results;
};

const classSteps = (chosen: Chosen, { without }: UpgradeFlags): Step[] =>
  chosen.machines.flatMap((summary) =>
    groupsToUpgrade(summary, chosen).map((groupIdx) => ({
      machine: summary.name,
      smId: summary.smId,
      groupIdx,
      clients: clientsFor(chosen.cluster, summary.smId, groupIdx),
      ...(without && { without }),
    })),
  );

/**
 * The first step makes the release the target of the whole cluster. The other groups would follow by themselves, but their
 * steps show whether they do.
 */
const releaseSteps = ({ cluster, machines }: Chosen, { confirm, without }: UpgradeFlags): Step[] => {
  const withRelease = cluster.nodes.filter(({ status }) => status.releases !== undefined);
  // During a deployment, the operator means the release that is not the target yet.
  const newest = withRelease.find(
    ({ status: { releases } }) => releases?.own.hash !== releases?.target?.hash,
  );
  const { own, smIds = [] } = (newest ?? withRelease[0])?.status.releases ?? {};
  const nodes = withRelease.filter(({ status }) => status.releases?.own.hash === own?.hash);
  const isBehind = (smId: number, groupIdx: number): boolean =>
    cluster.nodes.some(({ status }) => {
      const machine = status.groups
        .find((each) => each.groupIdx === groupIdx)
        ?.machines?.find((each) => each.smId === smId);
      return (
        machine !== undefined && (machine.release?.hash !== own?.hash || machine.pendingSwitch !== undefined)
      );
    });
  return machines
    .filter(({ smId }) => smIds.includes(smId))
    .flatMap(({ name: machine, smId, groups }) =>
      groups
        .filter((groupIdx) => isBehind(smId, groupIdx))
        .map((groupIdx) => ({
          machine,
          smId,
          groupIdx,
          clients: clientsFor({ ...cluster, nodes }, smId, groupIdx),
        })),
    )
    .map((step, at) => ({
      ...step,
      clients: step.clients.length > 0 ? step.clients : nodes.map(({ client }) => client),
      ...(at === 0 && { decision: { ...(confirm && { confirm }), ...(without && { without }) } }),
    }));
};

/**
 * The groups in which a machine lacks its newest version or rules. They include groups in which a machine with several
 * versions was never called, so that it cannot begin with an old version.
 */
const groupsToUpgrade = ({ smId, groups }: MachineSummary, { cluster }: Chosen): number[] => {
  const behind = new Set(
    cluster.nodes.flatMap(({ status }) =>
      status.groups
        .filter(({ machines = [] }) =>
          machines.some((each) => each.smId === smId && each.version < (each.versions?.at(-1) ?? 0)),
        )
        .map(({ groupIdx }) => groupIdx),
    ),
  );
  return groups.filter((groupIdx) => behind.has(groupIdx));
};

export const upgradedText = (
  results: readonly Upgraded[],
  steps: readonly Pick<Step, 'decision'>[],
): string => {
  if (results.length === 0) return 'The newest versions are already in force. Nothing was changed.\n';
  const done = new Map<string, number[]>();
  const failed: string[] = [];
  for (const [at, each] of results.entries()) {
    // That step tries all machines in all groups, so its own may not be the one that has failed.
    if ('error' in each && steps[at]?.decision !== undefined) {
      failed.push(`Could not put the release in force: ${each.error.message}`);
    } else if ('error' in each) {
      failed.push(`${each.machine}: the upgrade of group ${each.groupIdx} failed: ${each.error.message}`);
      failed.push('Later groups were not tried. Remove the cause, and repeat the command.');
    } else {
      const text = `${each.machine}: version ${each.version} is in force in`;
      done.set(text, [...(done.get(text) ?? []), each.groupIdx]);
    }
  }
  const lines = [...Array.from(done, ([text, groups]) => `${text} ${groupsText(groups)}.`), ...failed];
  return lines.map((line) => `${printable(line)}\n`).join('');
};
