/**
 * The witnesses that tell a fork from results that are meant to differ, for a machine without a state hash. A correct
 * result may contain its node's id, zone or process id. So before differing results stop a replica, one of these
 * witnesses must confirm the fork, or else the files of a checkpoint.
 */

import type { HashRow } from '../comparison-values.ts';
import type { Round, RowVerdict } from '../round.ts';
import { FIELD, FORM, isOfField, NUMBERS } from './aspects.ts';

/**
 * Judges one machine by its changed fields (field-hashes.ts), given that machine's verdicts. Returns `outvoted` if a
 * majority has another number or object in some field, `equal` if all compared fields agree, and otherwise undefined.
 */
export const verdictOfFields = (verdicts: readonly RowVerdict[]): 'equal' | 'outvoted' | undefined => {
  const fields = verdicts.filter(({ aspect, kind }) => isOfField(aspect) && kind !== 'unknown');
  if (fields.some(({ aspect, kind }) => aspect.startsWith(FIELD) && kind === 'outvoted')) return 'outvoted';
  return fields.length > 0 && fields.every(({ kind }) => kind === 'agreed') ? 'equal' : undefined;
};

const numbersIn = (rows: readonly HashRow[], smId: number): number[] =>
  (rows.find((row) => row[0] === smId && row[1] === NUMBERS)?.[3] ?? '').split('/').map(Number);

/**
 * Tells a fork from a harmless difference, for a machine whose fields cannot be read. It compares two replicas by the
 * sum of the hashes of all numbers in their results. A harmless number, such as the node's own id, differs between the
 * replicas but is constant on each of them. So it makes the sums differ by the same amount per result in every round.
 * After a fork, that amount changes from round to round.
 */
export class NumberDrift {
  #first: { readonly apart: number; readonly count: number } | undefined;

  /**
   * Whether this round shows a fork: the results have the majority's form, but their numbers differ by another amount
   * per result than in the first round that differed.
   */
  shows(round: Round, verdicts: readonly RowVerdict[]): boolean {
    const [numbers, form] = [NUMBERS, FORM].map((name) => verdicts.find(({ aspect }) => aspect === name));
    if (numbers?.kind !== 'outvoted' || form?.kind !== 'agreed') return false;
    const [own = 0, count = 0] = numbersIn(round.mine, numbers.smId);
    const [theirs = 0] = numbersIn(numbers.majority[0]?.rows ?? [], numbers.smId);
    const first = (this.#first ??= { apart: own - theirs, count });
    return Math.imul(own - theirs, first.count) !== Math.imul(first.apart, count);
  }
}
