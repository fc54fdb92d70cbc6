/** `/purge`: replaces the checkpoints and the log of all members (docs/erasure.md). */

import { post } from './source.ts';

export const purgeRoutes = {
  /** The node's `purge` checks the fields. */
  '/purge': post('a purge', ['olderThanMs', 'shrink', 'timeoutMs'], ({ source, fields, signal }) =>
    source.purge({ ...fields, signal }),
  ),
};
