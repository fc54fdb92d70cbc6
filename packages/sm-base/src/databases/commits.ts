/** How a node lets the batches of a machine with a database share a commit (packages/sm-sqlite-base/README.md, "Commits on SQLite"). */

import type { Clock } from '../ports.ts';

/** The key of the method by which a machine gets the node's clock. Registered, as `REPLICA` is. */
export const DELAY_COMMITS: unique symbol = Symbol.for('gaios.delayCommits');

export interface CommitClock extends Pick<Clock, 'setTimer'> {
  /** Hears how a delayed commit has ended, since no batch does. One that has failed is tried again. */
  committed?(groupIdx: number, error?: unknown): void;
}

/** Until this call, each batch has a commit of its own. */
export const delayCommits = (machine: object, clock: CommitClock): void =>
  (machine as { [DELAY_COMMITS]?: (clock: CommitClock) => void })[DELAY_COMMITS]?.(clock);
