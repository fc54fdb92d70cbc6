/** What `gaios serve` checks beyond reading the options, and what `--check` reports. */

import { randomUUID } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SMFac, type NodeOptions } from 'gaios/engine';
import { nodeRows } from '@gaios/operations/internal';
import { printable } from '@gaios/sm-base';
import { usageError } from '../failure.ts';
import { groupCountOf } from '../module/machines-module.ts';
import type { MachinesModule } from '../module/types.ts';
import { plugged } from '../plugin.ts';

/**
 * Returns a warning if a class needs more groups than `groupCount`. A cluster that exists may have created the others, and
 * a node that has lost its disk looks like a new one. So only `--check` refuses a bootstrap. @throws CliError usage
 */
export const checkGroupCount = (
  options: NodeOptions,
  module: MachinesModule,
  refusesBootstrap: boolean,
): string | undefined => {
  const { nodeId, nodes, discover, bootstrap = true, dataDir = '' } = options;
  const { groupCount = groupCountOf([...(module.built?.classes.values() ?? [])]) } = options;
  const needed = module.groupCount;
  if (groupCount >= needed) return undefined;
  const problem = `${module.name} has a class with \`static groups = ${needed}\`, but groupCount is ${groupCount}`;
  const mayBootstrap =
    bootstrap &&
    (discover !== undefined || nodes.some((node) => node.nodeId === nodeId && node.role !== 'learner'));
  if (refusesBootstrap && mayBootstrap && !existsSync(join(dataDir, 'gaios.db')))
    throw usageError(`${problem}. Start every node of a new cluster with --group-count ${needed}`);
  return `${problem}. Its calls fail unless the cluster already has groups 0-${needed - 1}. To create them, start with --group-count ${needed}`;
};

/** Returns a warning if strict classes run without a release. Moving them to one is the user's decision. */
export const checkReleased = ({ name, unreleased = [] }: MachinesModule): string | undefined =>
  unreleased.length === 0
    ? undefined
    : `${name} serves ${printable(unreleased.join(', '))} without a release, so editing a deployed class changes what its old commands do. ` +
      "Put the classes into a file of their own, and serve a module with `export const machines = new URL('./machines.js', import.meta.url)`. " +
      'If the cluster has data, see "Moving to releases" in docs/typed/without-releases.md';

/** A service that moves here from `Node.run` may expect its options to work as exports. */
export const checkIgnored = ({ name, ignored = [] }: MachinesModule): string | undefined =>
  ignored.length === 0
    ? undefined
    : `${name} exports ${ignored.join(', ')}, which the server ignores. Give it options as flags, as variables or in its config file, and listen to the node's events in \`start\``;

/**
 * Makes the machines of one group, away from the data folder, which a node may be using. A module's own `stateMachines`
 * is not called, since it chooses its folders itself.
 */
export const checkMachines = async (module: MachinesModule): Promise<void> => {
  // Not created here: few machines need it yet, and the file system may be read-only.
  const directory = join(tmpdir(), `gaios-check-${randomUUID()}`);
  const open = module.names.length === 0 ? undefined : module.open(directory);
  try {
    const group = new SMFac(0);
    const machines = open?.stateMachines(0, '', 0) ?? [];
    for (const machine of machines) group.add(machine);
    plugged.hooks?.checkMachines(group, machines, module);
  } finally {
    await open?.close();
    rmSync(directory, { recursive: true, force: true });
  }
};

const membersOf = ({
  nodeId,
  nodes,
  discover,
  replicas,
  address,
}: NodeOptions): Record<string, string | number> =>
  discover === undefined
    ? {
        nodeId,
        nodes: nodes
          .map((node) => `${node.nodeId}=${node.address}${node.role === 'learner' ? '/learner' : ''}`)
          .join(','),
      }
    : {
        discover: String(discover),
        replicas: replicas ?? (nodeRows.replicas.default as number),
        address: address ?? 'found at the start',
      };

/** Names each fact, so that no option with a secret can slip in. */
export const summaryOf = (options: NodeOptions, module: MachinesModule): Record<string, string | number> => {
  const { dataDir = '', adminAddress = 'none', secret, tls } = options;
  const { built } = module;
  const secrets = [secret ?? []].flat().length;
  const security = [
    ...(tls === undefined ? [] : ['TLS']),
    ...(secrets === 0 ? [] : [secrets === 1 ? 'a secret' : `${secrets} secrets`]),
  ];
  return {
    ...membersOf(options),
    dataDir,
    adminAddress,
    security: security.join(' and ') || 'none',
    ...(options.backups !== undefined && { backups: options.backups.to }),
    machines: module.names.join(', ') || 'those of stateMachines',
    ...(built && { release: built.hash, handlerLimitMs: options.handlerLimitMs ?? 0 }),
    ...(built?.label !== undefined && { label: built.label }),
  };
};
