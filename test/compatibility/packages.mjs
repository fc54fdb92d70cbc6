import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** Returns the path of a file in a package of typed machines. Releases up to 0.12.0 have no folder packages/typed. */
export const inTypedPackage = (checkout, path) =>
  join(checkout, existsSync(join(checkout, 'packages/typed')) ? 'packages/typed' : 'packages', path);
