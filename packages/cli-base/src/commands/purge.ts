/** `gaios purge`: removes deleted data from the disks of all members (docs/erasure.md). */

import { InvalidArgumentError } from 'commander';
import { printable } from '@gaios/sm-base';
import type { PurgeResult } from '@gaios/operations/internal';
import { ageText, PURGE_DEFAULTS, quantity } from '@gaios/operations/client/internal';
import { nodesText } from '@gaios/operations/client/internal';
import { ableFirst, askFirst } from '../admin/ask.ts';
import { clientsOf, finishAdmin } from '../admin/options.ts';
import { jsonLine, type Register } from '../command.ts';
import { longCall, longTimeoutOption, type LongFlags } from '../admin/long-call.ts';

interface Flags extends LongFlags {
  /** ms. */
  readonly olderThan?: number;
  readonly shrink?: true;
}

export const registerPurge: Register = (parent, io) => {
  const command = parent
    .command('purge')
    .description('remove deleted data from the logs, checkpoints and databases of all nodes')
    .option(
      '--older-than <time>',
      'keep the log entries, events and replies that are newer, such as 12h or 30d (default: keep none)',
      age,
    )
    .option(
      '--shrink',
      'give the free space of SQLite databases back to the disk; each group pauses meanwhile',
    )
    .addOption(longTimeoutOption('time limit', PURGE_DEFAULTS.timeoutMs))
    .action(async (flags: Flags) => {
      const { olderThan: olderThanMs = 0 } = flags;
      const options = longCall(flags, io, PURGE_DEFAULTS.timeoutMs);
      const result = await askFirst(ableFirst(await clientsOf(flags, io)), (client) =>
        client.post('/purge', { olderThanMs, shrink: flags.shrink, timeoutMs: options.timeoutMs }, options),
      );
      io.out(flags.json ? jsonLine(result) : resultText(result) + unpurgedText(result));
    });
  finishAdmin(
    command,
    'gaios purge --admin 127.0.0.1:7201 --secret-file secret',
    'gaios purge --older-than 30d',
  );
};

/** A bare number would be milliseconds, and whoever means days would erase too much. */
const age = (text: string): number => {
  try {
    if (text === '0' || /[a-z]$/i.test(text)) return Math.round(quantity('ms', text));
  } catch {}
  throw new InvalidArgumentError('It must be a time with a unit, such as 90s, 12h or 30d.');
};

const resultText = ({ nodeIds, oldestBackup, backupsExpireMs }: PurgeResult): string => {
  const purged = `Purged ${nodesText(nodeIds)}.\nBackups are not purged.`;
  if (oldestBackup === undefined) return `${purged} The nodes know of no scheduled backup.\n`;
  const oldest = `The oldest scheduled backup is ${ageText(oldestBackup.ageMs)} old: ${printable(oldestBackup.to)}`;
  const until =
    backupsExpireMs === undefined
      ? 'Backups and log archives from before a restore or a repair never expire. Delete them yourself.'
      : `Scheduled backups and the log archive keep the purged data until the backup of ${new Date(backupsExpireMs).toISOString()} is complete.`;
  return `${purged} ${oldest}\n${until}\n`;
};

const unpurgedText = ({ unpurged }: PurgeResult): string => {
  if (unpurged === undefined) return '';
  const lines = unpurged.map(({ nodeId, path }) => `  node ${nodeId}: ${printable(path)}\n`).join('');
  return `These files were not purged, and may belong to a group that has ended. If no machine uses them, delete them yourself:\n${lines}`;
};
