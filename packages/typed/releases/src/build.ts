/** Gets the bytes of a release from a module, or from a file that was built before. */

import { readFile, realpath, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { GaiosError, printable } from '@gaios/sm-base';
import { bundle, shownPath } from './bundle.ts';
import { PACKED_BYTES_MAX, packRelease, unpackRelease } from './pack.ts';

export interface BuildOptions {
  readonly label?: string | undefined;
  /** Hears of each source file before it is read, also if the build then fails. */
  readonly onSource?: ((path: string) => void) | undefined;
}

export const isSource = (path: string): boolean => /\.[cm]?[jt]sx?$/.test(path);

/**
 * `module` is a path or a file URL. Any file that is not JavaScript or TypeScript is taken for a built release; `label`
 * replaces its label. None of the code runs, so only the loader finds the mistakes in its exports.
 * @throws GaiosError INVALID_RELEASE or RELEASE_DAMAGED
 */
export const buildRelease = async (
  module: URL | string,
  { label, onSource }: BuildOptions = {},
): Promise<Uint8Array> => {
  const { path, bytes } = await find(module, onSource);
  if (bytes === undefined) return packRelease({ ...(await bundle(path, onSource)), label });
  const parts = unpackRelease(bytes, printable(shownPath(path)));
  return label === undefined ? bytes : packRelease({ ...parts, label });
};

/** Reads the file if it is a built release. */
const find = async (
  module: URL | string,
  onSource: BuildOptions['onSource'],
): Promise<{ path: string; bytes?: Uint8Array }> => {
  let path = String(module);
  try {
    path = typeof module === 'string' && !path.startsWith('file:') ? resolve(path) : fileURLToPath(path);
    onSource?.(path);
    const file = await stat(path);
    if (!file.isFile()) throw new Error('it is not a file');
    if (isSource(path)) return { path: await realpath(path) };
    if (file.size > PACKED_BYTES_MAX) throw new Error('it is larger than a release can be');
    return { path, bytes: new Uint8Array(await readFile(path)) };
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    const why = code === 'ENOENT' ? 'there is no such file' : message;
    throw new GaiosError('INVALID_RELEASE', printable(`${path} cannot be read as a release: ${why}`), {
      cause,
    });
  }
};
