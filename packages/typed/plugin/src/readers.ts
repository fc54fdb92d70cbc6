/** Finds the program of a reader, reader-main.ts. */

import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { readerStarter } from '@gaios/serving/internal';

/** Undefined in a bundle, where `import.meta` is the bundle's: the name is unknown there, or leads to no file. */
export const findReader = (): ReturnType<typeof readerStarter> | undefined => {
  let path: string;
  try {
    path = fileURLToPath(import.meta.resolve('#reader'));
  } catch {
    return undefined;
  }
  if (!existsSync(path)) return undefined;
  // Under the source condition, it is a few lines that first register a TypeScript loader.
  return readerStarter(path.endsWith('.mjs') ? ['--conditions=@gaios/source', path] : [path]);
};
