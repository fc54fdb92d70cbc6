/** What only machines on bytes can differ in. round.ts has the other aspects. */

/** What a machine has returned (result-checks.ts). */
export const RESULTS = 'results';
/** The results without the values of their numbers and booleans (replay-check.ts). */
export const FORM = 'form';
/** The sum of the hashes of the numbers in the results, and after a slash how many results that covers (witnesses.ts). */
export const NUMBERS = 'numbers';
/** Followed by the name of a field with a number or an object (field-hashes.ts). */
export const FIELD = 'field ';
/** The same for any other field. It may hold the role of its node, so its difference is no witness of a fork. */
export const FLAG = 'flag ';
/** Followed by the id of a node: the results of the operations that it has proposed (result-evidence.ts). */
export const PROPOSED_BY = 'results of ';
/** A row without a hash. It says that the machine had a proposer's `smCtx`, which may explain the results of that node alone. */
export const CONTEXT = 'context';
/** What the operations in the log have led to, when a start executes them again (replay-check.ts). No round has this aspect. */
export const HISTORY = 'history';

export const isOfField = (aspect: string): boolean => aspect.startsWith(FIELD) || aspect.startsWith(FLAG);

/** Whether this aspect says nothing about the state, whether the replicas agree in it or not. */
export const isHintOnly = ({ aspect }: { readonly aspect: string }): boolean =>
  [FORM, NUMBERS, CONTEXT].includes(aspect) || aspect.startsWith(RESULTS) || isOfField(aspect);
