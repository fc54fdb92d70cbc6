/** Makes the user's machines of one group, empty, with their files in a temporary folder. */

import { GaiosError, SMFac, type StateMachine } from '@gaios/sm-base';
import { OfflineDirectory } from 'gaios/internal';
import { CliError } from '../failure.ts';
import type { MachinesModule } from '../machines-module.ts';
import type { GroupLog, LogFolder } from './folder.ts';
import { isSqlite } from './inspect.ts';

/** A method of `SqliteStateMachine`. A module's `stateMachines` may have given it the folder of a real node. */
const KEEP_FILES_IN = Symbol.for('gaios.keepFilesIn');

export interface GroupMachines {
  readonly machines: SMFac;
  close(): Promise<void>;
}

export const makeMachines = async (
  folder: LogFolder,
  log: GroupLog,
  module: MachinesModule,
): Promise<GroupMachines> => {
  const { groupIdx, life } = log;
  const kind = life === 0 ? '' : await kindOf(folder.group(0), log);
  const directory = folder.scratch();
  const opened = module.open(directory);
  try {
    const made: unknown = opened.stateMachines(groupIdx, kind, life);
    if (!Array.isArray(made)) throw new CliError('`stateMachines` must return an array', { exit: 'usage' });
    const machines = new SMFac(groupIdx, made as StateMachine[]);
    // Exported classes were given the directory when they were made.
    if (module.names.length === 0) for (const machine of machines.users()) keepFilesIn(machine, directory);
    return { machines, close: () => opened.close() };
  } catch (error) {
    await opened.close();
    throw error;
  }
};

const keepFilesIn = (machine: StateMachine, directory: string): void => {
  const method = (machine as { [KEEP_FILES_IN]?: (directory: string) => void })[KEEP_FILES_IN];
  if (method !== undefined) return method.call(machine, directory);
  if (!isSqlite(machine)) return;
  const detail = `machine ${machine.smId} uses an older copy of gaios, and would write to its own folder: export its class in place of \`stateMachines\``;
  throw new CliError(detail, { exit: 'usage' });
};

const kindOf = async (zero: GroupLog, { groupIdx, life }: GroupLog): Promise<string> => {
  const directory = new OfflineDirectory();
  const base = await zero.restore(directory, Infinity);
  if (directory.kindOf(groupIdx, life) === undefined) {
    const records = zero.records((base?.manifest.instanceId ?? 0) + 1, zero.meta.chosenUpTo);
    for await (const { instanceId, value } of records) directory.open(instanceId, value);
  }
  const kind = directory.kindOf(groupIdx, life);
  if (kind !== undefined) return kind;
  const detail = `group 0 in this folder does not say of which kind group ${groupIdx} is`;
  throw new GaiosError('UNKNOWN_GROUP', detail, { facts: { groupIdx } });
};

const nameOf = (machine: StateMachine): string => `${machine.smId} (${machine.constructor.name})`;

/** `wanted`: an id, or the name of a class. It may be left out if there is only one machine. @throws CliError usage */
export const chooseMachine = (machines: SMFac, wanted: string | undefined): StateMachine => {
  const all = machines.users();
  const [one, ...others] = all.filter(
    (machine) => wanted === undefined || [String(machine.smId), machine.constructor.name].includes(wanted),
  );
  if (one !== undefined && others.length === 0) return one;
  const choice = all.length === 0 ? 'the module has none for this group' : all.map(nameOf).join(', ');
  throw new CliError(`name one of the module's machines with --machine: ${choice}`, { exit: 'usage' });
};
