/** Finds what would keep a checkpoint from being loaded although its files match their hashes, and mends indexes. */

import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { access, constants, stat } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { join, machineFolder } from '@gaios/checkpoint';
import { damagedFile, type Examined } from '../api/examination.ts';
import { pathOf, type FoundCheckpoint } from '../replay/find.ts';
import { copyCheckpoint, verify } from '../replay/read.ts';
import type { RestorePorts } from './ports.ts';

export interface Workplace {
  readonly ports: RestorePorts;
  /** Returns a new, private folder. */
  readonly scratch: () => string;
  readonly signal: AbortSignal;
}

/** SQLite cannot open a database in a folder that it may not write to, so such a checkpoint is copied first. */
export const examine = async (checkpoint: FoundCheckpoint, place: Workplace): Promise<Examined> => {
  const databases = checkpoint.manifest.files.filter(({ path }) => path === 'state.db');
  const isWritable = await Promise.all(
    databases.map(({ smId }) => access(join(checkpoint.folder, machineFolder(smId)), constants.W_OK)),
  ).then(
    () => true,
    () => false,
  );
  const { folder, manifest } = isWritable ? checkpoint : await copyOf(checkpoint, place);
  return place.ports.examine(folder, manifest, place.signal);
};

const copyOf = async (
  checkpoint: FoundCheckpoint,
  { scratch, signal }: Workplace,
): Promise<FoundCheckpoint> => {
  const folder = scratch();
  await copyCheckpoint(checkpoint, folder, { signal, onBytes: () => {} });
  return { ...checkpoint, folder };
};

export interface LoadableOptions extends Workplace {
  /** Given if damaged indexes may be built anew from their tables. */
  readonly onRebuilt?: ((path: string, why: string) => void) | undefined;
  /** The checkpoint loads, but has a value that cannot be decoded. It may be the only copy of all the others. */
  readonly onUndecodable?: ((path: string, why: string) => void) | undefined;
}

/** Returns the checkpoint, or a copy with rebuilt indexes. @throws GaiosError CHECKPOINT_DAMAGED, STORAGE_… */
export const loadable = async (
  given: FoundCheckpoint,
  options: LoadableOptions,
): Promise<FoundCheckpoint> => {
  const rebuilt = new Set<string>();
  for (let checkpoint = given; ;) {
    const { damage = checkpoint.problems[0], undecodable } =
      checkpoint.problems.length > 0 ? {} : await examine(checkpoint, options);
    if (undecodable !== undefined)
      options.onUndecodable?.(`${given.groupIdx}/${given.id}/${undecodable.path}`, undecodable.why);
    if (damage === undefined) return checkpoint;
    const [changed] = await verify(checkpoint, { signal: options.signal, onBytes: () => {} });
    const { path, why } = changed ?? damage;
    const mayHelp = changed === undefined && path.endsWith('/state.db') && !rebuilt.has(path);
    if (!mayHelp || options.onRebuilt === undefined) {
      const advice = mayHelp ? '. If there is none, try `gaios checkpoint import --rebuild-indexes`' : '';
      throw damagedFile(given, { path, why: `${why}. Use another backup${advice}` });
    }
    if (checkpoint === given) checkpoint = await copyOf(given, options);
    await options.ports.rebuildIndexes(join(checkpoint.folder, path));
    checkpoint = await rehashed(checkpoint, path);
    rebuilt.add(path);
    options.onRebuilt(`${given.groupIdx}/${given.id}/${path}`, why);
  }
};

/**
 * Returns the checkpoint with the present size and hash of the file `changed`. Use it only to read the files, since the
 * id and the sealed manifest stay those of the original.
 */
const rehashed = async (checkpoint: FoundCheckpoint, changed: string): Promise<FoundCheckpoint> => {
  const [path, hash] = [join(checkpoint.folder, changed), createHash('sha256')];
  await pipeline(createReadStream(path), hash);
  const now = { size: (await stat(path)).size, sha256: hash.digest('hex') };
  const files = checkpoint.manifest.files.map((file) =>
    pathOf(file) === changed ? { ...file, ...now } : file,
  );
  return { ...checkpoint, manifest: { ...checkpoint.manifest, files } };
};
