/** `gaios disk check`: whether the cluster can do without the data folder of a node. */

import type { NodeStatus } from 'gaios/engine';
import { answersOf, askAll } from '../../admin/ask.ts';
import { groupsAwaitingBootstrap } from '../../admin/cluster.ts';
import { clientsOf, finishAdmin, type AdminFlags } from '../../admin/options.ts';
import { jsonLine, type Register } from '../../command.ts';
import { CliError } from '../../failure.ts';
import { nodeId as parseNodeId } from '../../parse.ts';
import { groupsThatNeed, groupsThatNeedRoomOf } from '../../placement/needed.ts';
import { ranges } from '../../table.ts';

export const registerDiskCheck: Register = (parent, io) => {
  const command = parent
    .command('check')
    .description("check that every group still has a quorum without a node's data folder; exit code 1 if not")
    .argument('<node>', 'id of the node; it may be down, or removed', parseNodeId)
    .action(async (nodeId: number, flags: AdminFlags) => {
      const heard = await askAll(await clientsOf(flags, io), async (client) => {
        const status: NodeStatus = await client.status();
        const { groups: memberships } = await client.get('/membership');
        const { live, unfounded } = await client.get('/placement');
        return { status, memberships, live, unfounded };
      });
      const witnesses = answersOf(heard);
      const withoutQuorum = groupsThatNeed(nodeId, witnesses);
      const groups = withoutQuorum.length > 0 ? withoutQuorum : groupsThatNeedRoomOf(nodeId, witnesses);
      if (flags.json) io.out(jsonLine({ nodeId, needed: groups.length > 0, groups }));
      else if (groups.length === 0)
        io.out(`Every group has a quorum without the data folder of node ${nodeId}.\n`);
      else if (withoutQuorum.length === 0) {
        const full = witnesses.flatMap(({ status }) => (status.disk?.level === 'full' ? status.nodeId : []));
        io.out(
          `KEEP the data folder of node ${nodeId}: group ${ranges(groups)} would refuse commands without it, because the disk of node ${ranges(full)} is nearly full.\n`,
        );
      } else {
        const asked = ranges(witnesses.map(({ status }) => status.nodeId));
        io.out(
          `KEEP the data folder of node ${nodeId}: group ${ranges(groups)} has no quorum of running voters without it.\n`,
        );
        io.out(
          `Only node ${asked} answered. If there are more nodes, start them, and name them with --admin.\n`,
        );
        for (const groupIdx of groupsAwaitingBootstrap(witnesses).filter((each) => groups.includes(each)))
          io.out(
            `Group ${groupIdx} is not bootstrapped. If you do not want to wait for its voters, run \`gaios group destroy ${groupIdx}\`.\n`,
          );
      }
      if (groups.length > 0) throw new CliError('', { exit: 'told' });
    });
  finishAdmin(command, 'gaios disk check 3 --admin a:7201,b:7201,c:7201');
};
