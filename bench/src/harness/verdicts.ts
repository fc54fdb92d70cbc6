/** The verdicts on figures, and the exit code that follows from them. */

/** `missed`: an aim, which is no failure. `BROKEN`: a bound of behaviour. `WORSE`: than another version. */
export type Shortfall = 'missed' | 'BROKEN' | 'WORSE';
export type Verdict = 'pass' | Shortfall | '';

export interface Goal {
  readonly op: '<=' | '>=';
  readonly bound: number;
}

/** NaN reaches no goal. */
export const verdictOf = ({ op, bound }: Goal, measured: number, shortfall: Shortfall): Verdict =>
  (op === '<=' ? measured <= bound : measured >= bound) ? 'pass' : shortfall;

/** A failure that was found counts even if the run did not come to its end. */
export const exitCodeOf = (lines: readonly { readonly verdict: Verdict }[], isComplete: boolean): number => {
  if (lines.some(({ verdict }) => verdict === 'BROKEN' || verdict === 'WORSE')) return 1;
  return isComplete && lines.length > 0 ? 0 : 2;
};
