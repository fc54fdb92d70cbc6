/** `gaios export`: writes the data of a machine as a plain SQLite or JSON file (docs/typed/data.md). */

import { Option } from 'commander';
import { longTimeoutOption } from '../admin/long-call.ts';
import { finishAdmin } from '../admin/options.ts';
import { BACKUP, withFetching } from '../checkpoint/fetch.ts';
import type { Register } from '../command.ts';
import { groupIdx } from '../parse.ts';
import { ACCEPT_DIFFERENCES, MODULE } from '../restore/point-flags.ts';
import { time, TIMES } from '../time.ts';
import type { ExportFlags } from '../export/run.ts';

/** The default time limit for making each checkpoint. A backup has the same. */
const CREATE_MS = 300_000;

export const registerExport: Register = (parent, io) => {
  const command = parent
    .command('export')
    .description("write a machine's data as a plain SQLite file, or as JSON if its state is in memory")
    .argument('<machine>', "the machine's smName, its smId, or the name of its class")
    .requiredOption('--to <file>', 'a new file; with --all-groups, a new folder')
    .option('--from <backup>', `instead of the running nodes, read ${BACKUP}`)
    .option(
      '--at <time>',
      `the data as they were at this time, ${TIMES}; --from then takes the backups' destination`,
      time,
    )
    .option('--module <file>', `with --at or --from: ${MODULE}`)
    .option('--accept-differences', `with --at: ${ACCEPT_DIFFERENCES}`)
    .addOption(
      new Option('--key <key>', 'export the whole group of this key').conflicts([
        'group',
        'allGroups',
        'from',
      ]),
    )
    .addOption(new Option('--group <index>', 'index of the group').argParser(groupIdx).conflicts('allGroups'))
    .option('--all-groups', 'write one file for each group of the machine')
    .addOption(longTimeoutOption('time limit for making each checkpoint', CREATE_MS))
    .action(async (machine: string, flags: ExportFlags) => {
      const { exportMachine } = await import('../export/run.ts');
      await exportMachine(machine, flags, io, CREATE_MS);
    });
  finishAdmin(
    withFetching(command),
    'gaios export Shop --to shop.sqlite --admin a:7201 --secret-file secret',
    'gaios export 1 --to shop.sqlite --from /backup/monday',
    'gaios export Shop --to before.sqlite --from s3://backups/shop --at 10m',
  );
};
