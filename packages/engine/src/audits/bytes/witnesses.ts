/**
 * What tells a fork from results that are meant to differ, in a machine without a hash. A result may name its node, its zone or
 * its process, so results that differ need one of these witnesses, or the files of a checkpoint, before a replica stops.
 */

import type { HashRow } from '../comparison-values.ts';
import type { Round, RowVerdict } from '../round.ts';
import { FIELD, FORM, isOfField, NUMBERS } from './aspects.ts';

/** What the fields say that have changed here and on a majority (field-hashes.ts). `verdicts`: those of one machine. */
export const verdictOfFields = (verdicts: readonly RowVerdict[]): 'equal' | 'outvoted' | undefined => {
  const fields = verdicts.filter(({ aspect, kind }) => isOfField(aspect) && kind !== 'unknown');
  if (fields.some(({ aspect, kind }) => aspect.startsWith(FIELD) && kind === 'outvoted')) return 'outvoted';
  return fields.length > 0 && fields.every(({ kind }) => kind === 'agreed') ? 'equal' : undefined;
};

const numbersIn = (rows: readonly HashRow[], smId: number): number[] =>
  (rows.find((row) => row[0] === smId && row[1] === NUMBERS)?.[3] ?? '').split('/').map(Number);

/**
 * The witness for a state that cannot be read. A number that names a node is the same in each result, so the sums of the hashes
 * of two replicas' numbers are apart by the same amount for each result. After a fork, that amount changes from round to round.
 */
export class NumberDrift {
  #first: { readonly apart: number; readonly count: number } | undefined;

  /** Whether the results have the majority's form, and their numbers differ in another way than in an earlier round. */
  shows(round: Round, verdicts: readonly RowVerdict[]): boolean {
    const [numbers, form] = [NUMBERS, FORM].map((name) => verdicts.find(({ aspect }) => aspect === name));
    if (numbers?.kind !== 'outvoted' || form?.kind !== 'agreed') return false;
    const [own = 0, count = 0] = numbersIn(round.mine, numbers.smId);
    const [theirs = 0] = numbersIn(numbers.majority[0]?.rows ?? [], numbers.smId);
    const first = (this.#first ??= { apart: own - theirs, count });
    return Math.imul(own - theirs, first.count) !== Math.imul(first.apart, count);
  }
}
