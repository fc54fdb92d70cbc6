/** The parts of the decision on a skip that need no node. The model checker runs them. */

export { SkipCommand } from './command.ts';
export { atStart, withSkips, type Ledger } from './ledger.ts';
export { ledgerAfter, type Answer, type Question } from './member.ts';
