/** Watchers of live views, and their checkers (verify/README.md, "Callers"). */

import type { MachineReplica } from '@gaios/machine';
import type { SeededRandom } from '@gaios/testkit';
import { violated } from '@gaios/testkit-base/internal';
import { latestOf, READS, type Latest, type Letter, type Reads } from './post.ts';

/** One watcher, which stays until the end of the run. */
export class Followed {
  readonly results: Latest[] = [];
  readonly subject: string;
  readonly reads: Reads;
  /** The position of the last of its own letters whose command has returned. */
  returned = 0;

  constructor(subject: string, reads: Reads) {
    this.subject = subject;
    this.reads = reads;
  }

  get count(): number | undefined {
    return this.results.at(-1)?.count;
  }

  got(result: Latest): void {
    const { subject, count = -1, returned } = this;
    if ((result.subject ?? subject) !== subject)
      violated('live', `${subject} has got a result that was meant for ${result.subject}`);
    if (result.reads !== this.reads) violated('live', `${subject} has got the result of another argument`);
    if (result.count <= count)
      violated('live', `the view of ${subject} has gone from ${count} letters to ${result.count}`);
    if (result.count < returned)
      violated(
        'live',
        `${subject} has got ${result.count} letters after its letter ${returned} had returned`,
      );
    this.results.push(result);
  }
}

/** Each result is what the view returns for that watcher after some of the letters. */
export const checkResults = (letters: readonly Letter[], followed: readonly Followed[]): void => {
  for (const { subject, reads, results } of followed)
    for (const result of results) {
      const count = Math.min(result.count, letters.length);
      const real = latestOf(reads, { caller: { subject } }, count, letters[count - 1]?.id);
      if (JSON.stringify(result) !== JSON.stringify(real))
        violated('live', `the view of ${subject} never had the result ${JSON.stringify(result)}`);
    }
};

/** Replaces each hint of a handler by one that has nothing to do with its change: the argument of one view, or of none. */
export const mislead = ({ observer }: MachineReplica, random: SeededRandom, count: () => void): void => {
  const real = Object.getOwnPropertyDescriptor(observer, 'changeHint');
  if (real?.configurable !== true) return;
  const wrong = random.pick([...READS, 'nothing']);
  const get = (): typeof observer.changeHint => {
    const hint = real.get?.call(observer) as typeof observer.changeHint;
    return hint && ((): void => (count(), hint(wrong)));
  };
  Object.defineProperty(observer, 'changeHint', { get, configurable: false });
};
