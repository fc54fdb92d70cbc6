/** Compares the reports of one round. */

import type { Finding, Report } from './values.ts';

export interface Verdict {
  /** What more than half of the voters have found, by aspect: `results`, or the smId of a machine. */
  readonly agreed: ReadonlyMap<string, string>;
  /** Aspects in which voters differ and no value can get a majority any more. */
  readonly open: readonly string[];
}

const RESULTS = 'results';

export const isMajority = (count: number, voters: readonly number[]): boolean => 2 * count > voters.length;

/** Leaves out the aspects of which the replica knows nothing. */
const aspectsOf = ({ results, states }: Finding): ReadonlyMap<string, string> =>
  new Map([...(results === '' ? [] : [[RESULTS, results] as const]), ...Object.entries(states)]);

export const verdictOf = (reports: readonly Report[], voters: readonly number[]): Verdict => {
  const byVoters = reports.filter(({ nodeId }) => voters.includes(nodeId));
  const unheard = voters.length - byVoters.length;
  const counts = new Map<string, Map<string, number>>();
  for (const report of byVoters) {
    for (const [aspect, hash] of aspectsOf(report)) {
      const found = counts.get(aspect) ?? new Map<string, number>();
      counts.set(aspect, found.set(hash, (found.get(hash) ?? 0) + 1));
    }
  }
  const agreed = new Map<string, string>();
  const open: string[] = [];
  for (const [aspect, found] of counts) {
    const [[hash, count]] = [...found].toSorted(([, a], [, b]) => b - a) as [[string, number]];
    if (isMajority(count, voters)) agreed.set(aspect, hash);
    else if (found.size > 1 && !isMajority(count + unheard, voters)) open.push(aspect);
  }
  return { agreed, open };
};

/** The aspects in which a finding differs from the majority, as text for users. */
export const differences = (finding: Finding, { agreed }: Verdict): string[] =>
  [...aspectsOf(finding)]
    .filter(([aspect, hash]) => (agreed.get(aspect) ?? hash) !== hash)
    .map(([aspect]) => nameOf(aspect));

/** Whether a majority has found the same in every aspect. */
export const isConfirmed = (finding: Finding, { agreed }: Verdict): boolean =>
  finding.results !== '' && [...aspectsOf(finding)].every(([aspect, hash]) => agreed.get(aspect) === hash);

export const nameOf = (aspect: string): string =>
  aspect === RESULTS ? 'the results of operations' : `the state of machine ${aspect}`;
