/** A process of the floor, with the callers of proposer-child.ts. */

import { serveFloor } from '../floor/serve-floor.ts';
import { makeProposals, type Turn } from './calls.ts';

serveFloor((leading) => ({
  turn: (turn: Turn) => {
    const { leader, groups } = leading();
    return makeProposals((groupIdx, value) => leader.propose(groupIdx, value), groups, turn);
  },
}));
