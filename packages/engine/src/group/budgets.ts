/** The memory that all groups of a node share (docs/reference/limits.md, "Queues"). */

import type { NodeContext } from '../context/node-context.ts';
import { AcceptBudget } from '../driver/accept-budget.ts';
import { LearnBudget } from '../driver/learn-budget.ts';
import type { Links } from '../links/links.ts';
import { ByteBudget } from '../util/byte-budget.ts';

export interface Budgets {
  /** Proposals of this node that are under way. */
  readonly proposals: ByteBudget;
  /** Chosen values that wait for the machines. */
  readonly execution: ByteBudget;
  /** Log on its way to peers that catch up. */
  readonly learning: LearnBudget;
  /** Values that this node has accepted while it catches up. */
  readonly accepting: AcceptBudget;
}

export const budgetsOf = ({ clock, deadlines, options: { tuning } }: NodeContext, links: Links): Budgets => ({
  proposals: new ByteBudget(tuning.pendingBytesMax),
  execution: new ByteBudget(tuning.executeQueueBytes),
  learning: new LearnBudget({
    clock,
    deadlines,
    tuning,
    isSending: (peer, groupIdx) => links.at(peer)?.isSending(groupIdx, 'SendLearnValue') ?? false,
  }),
  accepting: new AcceptBudget(tuning.acceptAheadBytes),
});
