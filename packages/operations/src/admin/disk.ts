/** `/disk/allow`: lets the commands that delete data through while the disks are nearly full. */

import { RESERVED_SM_ID } from '@gaios/sm-base';
import { distinct } from '../util/lists.ts';
import { invalid, requiredInteger } from './body.ts';
import { searchMachine } from './inspect/find.ts';
import { groupsOf, post } from './source.ts';

const SEARCH_MS = 5_000;

export const diskRoutes = {
  '/disk/allow': post(
    'an exception',
    ['machine', 'commands'],
    async ({ source, service, space, fields, signal }) => {
      const { machine, commands = [] } = fields;
      if (!Array.isArray(commands) || !commands.every((name) => typeof name === 'string'))
        throw invalid('commands is not a list of names');
      const { nodeId } = source;
      // A machine on bytes may have only an id.
      if (typeof machine !== 'string') {
        if (commands.length > 0) throw invalid('to allow single commands, give the machine as text');
        const smId = requiredInteger(fields, 'machine', 0, RESERVED_SM_ID - 1);
        space.allow(smId, []);
        return { nodeId, smId, commands };
      }
      const groupIdxs = distinct([
        ...groupsOf(source),
        ...source.showGroups().map(({ groupIdx }) => groupIdx),
      ]);
      const { smId, members } = await searchMachine(service, machine, groupIdxs, {
        timeoutMs: SEARCH_MS,
        signal,
      });
      const known = members.flatMap(({ kind, name }) => (kind === 'command' ? name : []));
      const unknown = commands.find((name) => !known.includes(name));
      if (unknown !== undefined)
        throw invalid(`${machine} has no command ${unknown}; its commands are ${known.join(', ') || 'none'}`);
      space.allow(smId, commands);
      return { nodeId, smId, commands };
    },
  ),
};
