/** Makes a backup of data folders, or of another backup, under code that may have changed in any way. */

import type { LogRecord } from '@gaios/sm-base';
import {
  classNameOf,
  CommandThrows,
  lineOf,
  withReplay,
  type GroupLog,
  type LogFolder,
  type Operation,
  type ReplayOptions,
} from '@gaios/backups/restore/internal';
import type { MachinesModule } from '../module/types.ts';
import { INSTANCE_MAX } from '../parse.ts';
import { typedOf } from '../plugin.ts';

export interface Change {
  readonly text: string;
  /** Whether something that the old data had is missing in the new. */
  readonly isLoss: boolean;
}

/** Writes a checkpoint of each group to the folder `to`. Returns what did not stay as it was. */
export const carryOver = async (
  folders: readonly LogFolder[],
  module: MachinesModule,
  to: string,
): Promise<Change[]> => {
  const changes: Change[] = [];
  for (const groupIdx of new Set(folders.flatMap(({ groupIdxs }) => groupIdxs))) {
    const [best, ...others] = folders
      .filter(({ groupIdxs }) => groupIdxs.includes(groupIdx))
      .map((folder) => ({ folder, log: folder.group(groupIdx) }))
      .toSorted((a, b) => b.log.life - a.log.life || b.log.meta.chosenUpTo - a.log.meta.chosenUpTo);
    const { folder, log: longest } = best!;
    const alike = others.map(({ log }) => log).filter(({ life }) => life === longest.life);
    const log = longest.extended(await acceptedAfter(longest.meta.chosenUpTo, [longest, ...alike]));
    const { chosenUpTo } = log.meta;
    const options = { folder, log, from: chosenUpTo, to: chosenUpTo, machine: undefined, warn: () => {} };
    if (chosenUpTo > 0) changes.push(...(await carryGroup(options, module, to)));
  }
  return changes;
};

/** After a crash, a command may have been answered before any disk knew it as chosen. The highest ballot has its value. */
const acceptedAfter = async (chosenUpTo: number, logs: readonly GroupLog[]): Promise<LogRecord[]> => {
  const highest = new Map<number, LogRecord>();
  for (const log of logs)
    for await (const record of log.records(chosenUpTo + 1, INSTANCE_MAX))
      if (record.ballot >= (highest.get(record.instanceId)?.ballot ?? 0))
        highest.set(record.instanceId, record);
  const records: LogRecord[] = [];
  for (let id = chosenUpTo + 1; highest.has(id); id++) records.push(highest.get(id)!);
  return records;
};

/** A command that throws would stall every later run. So that machine's log ends before it. */
const carryGroup = async (options: ReplayOptions, module: MachinesModule, to: string): Promise<Change[]> => {
  const failures: CommandThrows['command'][] = [];
  const dropped: Change[] = [];
  // The entries after a checkpoint need the release that it has, so the edited one can only take over a state without any.
  const isWhole = options.log.checkpoints.some(({ manifest }) => manifest.instanceId === options.to);
  const isCutOff = ({ smId, instanceId, batchIndex }: Operation): boolean =>
    failures.some(
      (each) => each.smId === smId && (instanceId - each.instanceId || batchIndex - each.batchIndex) >= 0,
    );
  for (;;) {
    const changes: Change[] = [];
    const lenient: ReplayOptions['lenient'] = {
      made: (machine) =>
        typedOf(machine)?.adapt(isWhole ? module.built : undefined, (text, isLoss) =>
          changes.push({ text, isLoss }),
        ),
      leftOut: (smId, machine) => {
        const text =
          machine === undefined
            ? `Machine ${smId} is no longer exported, so its data was dropped`
            : `${classNameOf(machine)}: it now stores its state differently, so it starts empty`;
        changes.push({ text, isLoss: true });
      },
      rewritten: (operation, machine) =>
        isCutOff(operation) ? undefined : (typedOf(machine)?.withPresentFields(operation) ?? operation),
    };
    try {
      await withReplay({ ...options, lenient }, module, (replay) => replay.makeCheckpoint(to));
      return [...changes, ...dropped];
    } catch (error) {
      if (!(error instanceof CommandThrows)) throw error;
      const { command, smId } = error.command;
      failures.push(error.command);
      const text = `Machine ${smId} cannot execute ${lineOf(command)}, so that command and its later ones were dropped`;
      dropped.push({ text, isLoss: true });
    }
  }
};
