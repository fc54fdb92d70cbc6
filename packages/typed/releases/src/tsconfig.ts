/** Finds the compiler's options for a file. */

import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The nearest one, as for the build. */
export const tsconfigOf = (file: string): string | undefined => {
  const folder = dirname(file);
  if (folder === file) return undefined;
  return (
    ['tsconfig.json', 'jsconfig.json'].map((name) => join(folder, name)).find(existsSync) ??
    tsconfigOf(folder)
  );
};
