/** Builds the release that a command is given, and loads it, so that all its mistakes show at once. */

import { dirname, format, parse, resolve } from 'node:path';
import type { LoadRelease } from '@gaios/machine/internal';
import { ownRelease, type BuildOptions, type LabelledRelease } from '@gaios/releases/internal';
import { GaiosError } from '@gaios/sm-base';
import { nodeLoader } from 'gaios/internal';
import { usageError } from '../failure.ts';

/** A command that is given a file with this ending serves or replays that release, and nothing else. */
export const BUILT_SUFFIX = '.release';

/** The file with the same name, but the ending of a built release. */
export const releaseBeside = (file: string): string => {
  const { dir, name } = parse(file);
  return format({ dir, name, ext: BUILT_SUFFIX });
};

export interface BuiltRelease extends LabelledRelease {
  /** The loader that has it. */
  readonly load: LoadRelease;
}

/** Rejects with CliError `usage`. */
export const builtRelease = async (module: URL | string, options: BuildOptions): Promise<BuiltRelease> => {
  try {
    const load = nodeLoader();
    return { ...(await ownRelease(module, load, options)), load };
  } catch (error) {
    // Its message is printable, and has one line for each mistake.
    throw error instanceof GaiosError ? usageError(error.message, error) : error;
  }
};

/** What the export `machines` of the module in `file` names. Older modules may use that name for something else. */
export const releaseNamedBy = (machines: unknown, file: string): URL | string | undefined => {
  if (machines instanceof URL) return machines;
  if (typeof machines !== 'string') return undefined;
  return machines.startsWith('file:') ? machines : resolve(dirname(file), machines);
};
