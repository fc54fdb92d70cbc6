/** `gaios backup`: makes, fetches and verifies a backup over admin ports. */

import { printable } from '@gaios/sm-base';
import { clientsOf, withAdmin, type AdminFlags } from '../admin-options.ts';
import { backUp, type BackedUp } from '../checkpoint/backup.ts';
import { bytesText, ProgressBar } from '../checkpoint/bar.ts';
import { targetPath } from '../checkpoint/target.ts';
import { jsonLine, withExamples, withJson, type Register } from '../command.ts';
import type { CliIo } from '../io.ts';
import { timeoutOption } from '../parse.ts';
import { table } from '../table.ts';

interface Flags extends AdminFlags {
  readonly json?: true;
  readonly to: string;
  /** ms. */
  readonly timeout: number;
}

/** As for `checkpoint create`. */
const CREATE_MS = 300_000;

export const registerBackup: Register = (parent, io) => {
  const command = parent
    .command('backup')
    .description('make a checkpoint of each group, fetch it over the admin port, and verify it')
    .requiredOption('--to <folder>', 'target folder; it must be new or empty')
    .addOption(timeoutOption('time limit for making each checkpoint, and for a silent node', CREATE_MS))
    .action((flags: Flags) => runBackup(flags, io));
  withExamples(
    withJson(withAdmin(command)),
    'gaios backup --admin a:7201,b:7201,c:7201 --secret-file secret --to /backup/monday',
  );
};

const runBackup = async (flags: Flags, io: CliIo): Promise<void> => {
  const to = targetPath(flags.to);
  let bar: ProgressBar | undefined;
  const checkpoints = await backUp({
    clients: clientsOf(flags, io),
    to,
    signal: io.signal,
    timeoutMs: flags.timeout,
    onBegin: (bytesTotal) =>
      flags.json ? () => {} : (bar = new ProgressBar(io, 'fetching', bytesTotal)).add,
    onRetry: (groupIdx, { message }) => {
      bar?.end();
      if (!flags.json) io.err(`group ${groupIdx}: ${printable(message)}; trying again\n`);
    },
  }).finally(() => bar?.end());
  io.out(flags.json ? jsonLine({ to, checkpoints }) : backupText(checkpoints, to));
};

const backupText = (checkpoints: readonly BackedUp[], to: string): string => {
  const rows = checkpoints.map((each) => [
    each.groupIdx,
    each.id,
    each.instanceId,
    bytesText(each.bytes),
    each.from,
  ]);
  return `${table(['group', 'id', 'instance', 'size', 'from'], rows)}\nCopied to ${printable(to)} and verified.\n`;
};
