/**
 * Which SQL the classes that are not strict may execute. Their logs may hold savepoints, clauses that roll back, and
 * harmless PRAGMAs in handlers, and must replay.
 */

import { isHarmless, objectionTo, type Use } from '../rules.ts';
import { OWN_PREFIX, type Summary } from '../summary.ts';

export const legacyObjectionTo = (summary: Summary, use: Use): string | undefined => {
  const { control } = summary;
  if (control === undefined || !('name' in control))
    return objectionTo({ ...summary, named: [], mayRollBack: false }, use);
  if (control.kind === 'pragma')
    return use.isExec && isHarmless(control.name, control.value, use) ? undefined : objectionTo(summary, use);
  if (!use.isExec) return 'only exec can set, release and roll back to a savepoint';
  if (use.ownsPrefix && control.name.startsWith(OWN_PREFIX))
    return `names that begin with ${OWN_PREFIX} belong to Gaios; give the savepoint another name`;
  return undefined;
};
