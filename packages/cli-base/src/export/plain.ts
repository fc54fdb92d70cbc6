/** Turns a machine's file in a checkpoint into one that has only the user's data. */

import { rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { nodeFiles, SNAPSHOT_PATH, withFile } from '@gaios/checkpoint';
import { jsonPieces, pathOf, verifiedPieces, type FoundCheckpoint } from '@gaios/backups/restore/internal';
import { checkAddonVersion } from '@gaios/storage-sqlite/internal';
import { CliError } from '../failure.ts';
import { loadHooks } from '../plugin.ts';
import Database from 'better-sqlite3';

/** Stands for the file `<groupIdx>.<format>`. */
export interface Written {
  readonly smId: number;
  readonly groupIdx: number;
  readonly format: 'json' | 'sqlite';
}

export const ownFormat = (smId: number): CliError =>
  new CliError(`machine ${smId} has its own format, so only \`gaios backup\` can copy its data`);

/** Writes the file into the folder. `isOurs`: the checkpoint may be used up. */
export const writePlain = async (
  checkpoint: FoundCheckpoint,
  smId: number,
  folder: string,
  { isOurs, signal }: { readonly isOurs: boolean; readonly signal: AbortSignal },
): Promise<Written> => {
  const [file, other] = checkpoint.manifest.files.filter((each) => each.smId === smId);
  if (file === undefined || other !== undefined || ![SNAPSHOT_PATH, 'state.db'].includes(file.path))
    throw ownFormat(smId);
  const format = file.path === SNAPSHOT_PATH ? 'json' : 'sqlite';
  const to = join(folder, `${checkpoint.groupIdx}.${format}`);
  const pieces = verifiedPieces(checkpoint, file, { signal, onBytes: () => {} });
  if (format === 'json') {
    const hooks = await loadHooks();
    if (hooks === undefined) throw ownFormat(smId);
    const state = await hooks.readState(copiesOf(pieces));
    await writeFile(to, jsonPieces(state), { signal });
  } else {
    const copy = `${to}-source`;
    await (isOurs ? rename(join(checkpoint.folder, pathOf(file)), copy) : writeFile(copy, pieces));
    rebuild(copy, to);
    await rm(copy);
  }
  await withFile(nodeFiles.open(to, 'read'), (written) => written.sync());
  return { smId, groupIdx: checkpoint.groupIdx, format };
};

/** The reader of a checkpoint reuses its buffer. */
async function* copiesOf(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const piece of pieces) yield new Uint8Array(piece);
}

/** A `SqliteStateMachine` has no header, and its user may have other tables with the prefix. */
const OWN_TABLES = `SELECT format('DROP TABLE "%w"', name) FROM sqlite_schema WHERE type = 'table' AND (name = 'gaios_machine'
  OR name GLOB 'gaios_*' AND EXISTS (SELECT 1 FROM sqlite_schema WHERE name = 'gaios_header'))`;

/** A dropped table stays in free pages, so the rest goes into a new file. Unlike VACUUM, VACUUM INTO keeps the row ids. */
const rebuild = (from: string, to: string): void => {
  checkAddonVersion();
  const database = new Database(from).unsafeMode();
  try {
    database.exec(`PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; PRAGMA foreign_keys = OFF;
      PRAGMA application_id = 0; PRAGMA user_version = 0`);
    for (const drop of database.prepare(OWN_TABLES).pluck().all()) database.exec(drop as string);
    database.prepare('VACUUM INTO ?').run(to);
  } finally {
    database.close();
  }
};
