/** The paths by which a module names its release and its threads. */

import { dirname, resolve } from 'node:path';

/** A command that is given a file with this ending serves or replays that release, and nothing else. */
export const BUILT_SUFFIX = '.release';

/** What the export `machines` of the module in `file` names. Older modules may use that name for something else. */
export const releaseNamedBy = (machines: unknown, file: string): URL | string | undefined => {
  if (machines instanceof URL) return machines;
  if (typeof machines !== 'string') return undefined;
  return machines.startsWith('file:') ? machines : resolve(dirname(file), machines);
};
