/** One of three nodes that do not sync. The callers are in the process of the first, which leads all groups. */

import { serveNode } from '../cluster/serve-node.ts';
import { makeProposals, type Turn } from './calls.ts';
import { Counter } from './machines.ts';

let groupCount = 0;

serveNode({
  options: ({ groups }) => {
    groupCount = groups;
    return { stateMachines: () => [new Counter()], synchronous: 'off' };
  },
  handlers: (running) => ({
    turn: (turn: Turn) => {
      const node = running();
      return makeProposals((groupIdx, value) => node.propose(groupIdx, value, 1), groupCount, turn);
    },
  }),
});
