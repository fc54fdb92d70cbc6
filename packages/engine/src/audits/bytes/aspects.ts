/** What only machines on bytes can differ in. round.ts has the other aspects. */

/** What a machine has returned (result-checks.ts). */
export const RESULTS = 'results';
/** The results without the values of their numbers and booleans (replay-check.ts). */
export const FORM = 'form';
/** Followed by the id of a node: the results of the operations that it has proposed (result-evidence.ts). */
export const PROPOSED_BY = 'results of ';
/** A row without a hash. It says that the machine had a proposer's `smCtx`, which may explain the results of that node alone. */
export const CONTEXT = 'context';
/** What the operations in the log have led to, when a start executes them again (replay-check.ts). No round has this aspect. */
export const HISTORY = 'history';

/** Whether this aspect says nothing about the state, whether the replicas agree in it or not. */
export const isHintOnly = ({ aspect }: { readonly aspect: string }): boolean =>
  aspect === FORM || aspect === CONTEXT || aspect.startsWith(RESULTS);
