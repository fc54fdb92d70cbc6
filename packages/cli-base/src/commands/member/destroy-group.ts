/** `gaios group destroy`: gives up a group, such as one that cannot be bootstrapped (docs/membership.md). */

import { ableFirst, askFirst } from '../../admin/ask.ts';
import { clientsOf, finishAdmin, type TimedFlags } from '../../admin/options.ts';
import { jsonLine, type Register } from '../../command.ts';
import { groupIdx, timeoutOption } from '../../parse.ts';

interface Flags extends TimedFlags {
  readonly deleteData?: true;
}

/** Enough for the members to finish the calls that are under way. */
const DESTROY_MS = 60_000;

export const registerGroup: Register = (parent, io) => {
  const command = parent
    .command('group')
    .description('give up a group')
    .command('destroy')
    .description('destroy a group that is not bootstrapped, or with --delete-data any group but group 0')
    .argument('<group>', 'index of the group', groupIdx)
    .option(
      '--delete-data',
      "also if the group is bootstrapped; its data is then deleted from all members' disks",
    )
    .addOption(timeoutOption('time limit', DESTROY_MS))
    .action(async (group: number, flags: Flags) => {
      const fields = { group, deleteData: flags.deleteData, timeoutMs: flags.timeout };
      const answer = await askFirst(ableFirst(await clientsOf(flags, io)), (client) =>
        client.post('/group/destroy', fields, { signal: io.signal, timeoutMs: flags.timeout }),
      );
      io.out(flags.json ? jsonLine(answer) : `Destroyed group ${group}. Its index can be used again.\n`);
    });
  finishAdmin(command, 'gaios group destroy 7 --admin 127.0.0.1:7201 --secret-file secret');
};
