/** Builds the release that a command is given, and loads it, so that all its mistakes show at once. */

import { format, parse } from 'node:path';
import type { LoadRelease } from '@gaios/machine/internal';
import { ownRelease, warningsOf, type BuildOptions, type LabelledRelease } from '@gaios/releases/internal';
import { GaiosError } from '@gaios/sm-base';
import { nodeLoader } from '@gaios/plugin/internal';
import { usageError } from '@gaios/cli-base/calls/internal';
import { BUILT_SUFFIX, type BuiltRelease } from '@gaios/cli-base/tools/internal';

/** The file with the same name, but the ending of a built release. */
export const releaseBeside = (file: string): string => {
  const { dir, name } = parse(file);
  return format({ dir, name, ext: BUILT_SUFFIX });
};

export interface OpenedRelease extends LabelledRelease, Pick<BuiltRelease, 'warnings'> {
  /** The loader that has it. */
  readonly load: LoadRelease;
}

/** Returns all of a release. The cast is sound, because only `builtRelease` makes the release of a module. */
export const openedOf = (release: BuiltRelease): OpenedRelease => release as OpenedRelease;

/** Rejects with CliError `usage`. */
export const builtRelease = async (module: URL | string, options: BuildOptions): Promise<OpenedRelease> => {
  try {
    const load = nodeLoader();
    const release = await ownRelease(module, load, options);
    return { ...release, load, warnings: () => warningsOf(release) };
  } catch (error) {
    // Its message is printable, and has one line for each mistake.
    throw error instanceof GaiosError ? usageError(error.message, error) : error;
  }
};
