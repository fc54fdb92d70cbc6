/** The memory that all groups of a node share (docs/reference/limits.md, "Queues"). */

import type { NodeContext } from '../context/node-context.ts';
import { AcceptBudget } from '../driver/accept-budget.ts';
import { LearnBudget } from '../driver/learn-budget.ts';
import type { Links } from '../links/links.ts';
import { ByteBudget } from '../util/byte-budget.ts';

export interface Budgets {
  /** The budget for this node's proposals that are under way. */
  readonly proposals: ByteBudget;
  /** The budget for chosen values that the machines have yet to execute. */
  readonly execution: ByteBudget;
  /** The budget for log entries that are being sent to peers which catch up. */
  readonly learning: LearnBudget;
  /** The budget for values that this node accepts while it is still catching up. */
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
