/** The times and words that a node uses when it asks its peers which code they have, for any kind of machine. */

import type { AttemptOptions } from '@gaios/handles/internal';

/** The bounds of the wait before a node asks again, in ms. That only covers lost messages, since code changes only with a restart. */
export const ASK_AGAIN_MS = { min: 100, max: 30_000 };

/** The time limit of a request that a node makes for itself, and not for a caller. */
export const OWN_WORK: AttemptOptions = { timeoutMs: 10_000 };

/** `node 3`, or `nodes 1, 2 and 4`. */
export const nodesInWords = (nodeIds: readonly number[]): string =>
  `${nodeIds.length === 1 ? 'node' : 'nodes'} ${nodeIds.join(', ').replace(/, (?=\d+$)/, ' and ')}`;
