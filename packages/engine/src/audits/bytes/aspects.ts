/**
 * The aspects that are compared only for plain `StateMachine`s, and not for typed machines. An aspect names what a hash
 * in a report covers. round.ts has the other aspects.
 */

/** The aspect for the results that a machine has returned (result-checks.ts). */
export const RESULTS = 'results';
/**
 * The aspect for the form of the results, which leaves out the values of their numbers and booleans (replay-check.ts).
 */
export const FORM = 'form';
/**
 * The aspect for the numbers in the results (witnesses.ts). Its value is the sum of their hashes, then a slash, and
 * then the number of results covered.
 */
export const NUMBERS = 'numbers';
/**
 * The prefix of the aspect for a field that holds a number or an object. The field's name follows (field-hashes.ts).
 */
export const FIELD = 'field ';
/**
 * Like `FIELD`, for a field of any other type. Such a field may hold its node's role, so a difference in it is no
 * evidence of a fork.
 */
export const FLAG = 'flag ';
/**
 * The prefix of the aspect for the results of the operations that one node has proposed. The node's id follows
 * (result-evidence.ts).
 */
export const PROPOSED_BY = 'results of ';
/**
 * The aspect of a row without a hash, which says that an operation had an `smCtx`. Only the proposer has that context,
 * so it may explain why the results differ on that node alone.
 */
export const CONTEXT = 'context';
/**
 * The aspect of a fork in which a replay at the start gives old operations another effect than the log has recorded
 * (replay-check.ts). No round has a hash for this aspect.
 */
export const HISTORY = 'history';

export const isOfField = (aspect: string): boolean => aspect.startsWith(FIELD) || aspect.startsWith(FLAG);

/**
 * Whether the aspect is only a hint. Neither agreement nor a difference in such an aspect proves anything about the
 * state.
 */
export const isHintOnly = ({ aspect }: { readonly aspect: string }): boolean =>
  [FORM, NUMBERS, CONTEXT].includes(aspect) || aspect.startsWith(RESULTS) || isOfField(aspect);
