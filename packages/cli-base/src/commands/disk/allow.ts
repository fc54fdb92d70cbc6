/** `gaios disk allow`: lets the commands that delete data through while the disks are nearly full. */

import { printable } from '@gaios/sm-base';
import { answersOf, askAll, errorsOf } from '../../admin/ask.ts';
import { clientsOf, finishAdmin, type AdminFlags } from '../../admin/options.ts';
import { jsonLine, type Register } from '../../command.ts';
import { ranges } from '../../table.ts';

const ALLOW_MS = 10_000;

export const registerDiskAllow: Register = (parent, io) => {
  const command = parent
    .command('allow')
    .description('for one hour, let the commands that delete data through although the disks are nearly full')
    .argument('<machine>', 'name or id of the machine')
    .argument('[commands...]', 'names of its commands (default: all)')
    .action(async (name: string, commands: readonly string[], flags: AdminFlags) => {
      const machine = /^\d+$/.test(name) && commands.length === 0 ? Number(name) : name;
      const heard = await askAll(await clientsOf(flags, io), (client) =>
        client.post('/disk/allow', { machine, commands }, { signal: io.signal, timeoutMs: ALLOW_MS }),
      );
      const nodeIds = answersOf(heard).map(({ nodeId }) => nodeId);
      const what = printable(`${commands.join(', ') || 'all commands'} of ${name}`);
      io.out(
        flags.json ? jsonLine({ nodeIds }) : `For one hour, node ${ranges(nodeIds)} lets through ${what}.\n`,
      );
      // A call may enter at any node.
      const [failure] = errorsOf(heard);
      if (failure !== undefined) throw failure;
    });
  finishAdmin(command, 'gaios disk allow Shop deleteOrders --admin a:7201,b:7201,c:7201');
};
