/**
 * Finds the checkpoints in a data folder, or in the folder of a backup. Both have a folder for each
 * group, with a folder for each checkpoint. Unlike `CheckpointStore.open`, this locks and changes nothing, so a node
 * may be running on the data folder.
 */

import { stat } from 'node:fs/promises';
import { GaiosError } from '@gaios/sm-base';
import {
  checkIsFile,
  DIFFERS,
  FORK_NOTE,
  isCheckpointId,
  join,
  machineFolder,
  MAKING,
  MANIFEST_BYTES_MAX,
  MANIFEST_NAME,
  nodeFiles as files,
  readFile,
  readForkNote,
  RECEIVING,
  unsealManifest,
  type IdentifiedManifest,
  type ManifestFile,
} from '@gaios/checkpoint';
import { manifestCodec } from '@gaios/proto';
import { CONTENTS_BYTES_MAX, CONTENTS_NAME, decodeContents, type Contents } from '../backups/contents.ts';
import { followed } from '../backups/target.ts';

export interface FoundCheckpoint extends IdentifiedManifest {
  readonly groupIdx: number;
  readonly folder: string;
  /** Modification time of the manifest, ms since 1970. */
  readonly madeMs: number;
  /** Files that are missing or have the wrong size. Their contents are not checked. */
  readonly problems: readonly Problem[];
  /** The node's state was later found to differ from that of the other nodes. */
  readonly differs: boolean;
}

/** A checkpoint that is not complete yet, or whose manifest cannot be read. */
export interface UnusableCheckpoint {
  readonly groupIdx: number;
  readonly name: string;
  readonly state: 'being made' | 'being received' | 'damaged';
  readonly why: string;
}

export interface Problem {
  /** Relative to the checkpoint's folder. */
  readonly path: string;
  readonly code: string;
  readonly why: string;
}

export interface FoundCheckpoints {
  /** By group, oldest first. */
  readonly checkpoints: readonly FoundCheckpoint[];
  readonly unusable: readonly UnusableCheckpoint[];
}

export interface Found extends FoundCheckpoints {
  /** Has a folder for each group. */
  readonly root: string;
  readonly isDataFolder: boolean;
  /** The groups that have a folder, even an empty one. */
  readonly groups: readonly number[];
  /** The list of a backup. Of a group for which it names a checkpoint, no other is found. */
  readonly contents: Contents | undefined;
}

/** Name of the folder with the checkpoints in a data folder. */
const CHECKPOINTS = 'checkpoints';
const GROUP = /^\d{1,5}$/;

export const pathOf = ({ smId, path }: ManifestFile): string => join(machineFolder(smId), path);

export const problemOf = (path: string, error: unknown): Problem => {
  const code = error instanceof GaiosError ? error.code : 'STORAGE_IO';
  return { path, code, why: error instanceof Error ? error.message : String(error) };
};

/** @throws GaiosError CHECKPOINT_NOT_FOUND if `folder` is no folder; STORAGE_IO; as `decodeContents` */
export const findCheckpoints = async (folder: string): Promise<Found> => {
  const inData = await followed(join(folder, CHECKPOINTS));
  const isDataFolder = (await files.stat(inData))?.kind === 'folder';
  const root = isDataFolder ? inData : await followed(folder);
  if ((await files.stat(root))?.kind !== 'folder') {
    throw new GaiosError('CHECKPOINT_NOT_FOUND', `${folder} is not a folder`, { facts: { folder } });
  }
  const names = await files.list(root);
  const contents = names.includes(CONTENTS_NAME)
    ? decodeContents(await readFile(files, join(root, CONTENTS_NAME), CONTENTS_BYTES_MAX))
    : undefined;
  const listed = new Map(contents?.groups.map(({ groupIdx, id }) => [groupIdx, id]));
  const groups = names
    .filter((name) => GROUP.test(name))
    .map(Number)
    .toSorted((a, b) => a - b);
  const found: FoundCheckpoints[] = [];
  for (const groupIdx of groups) found.push(await findGroup(root, groupIdx, listed.get(groupIdx)));
  const checkpoints = found.flatMap((each) => each.checkpoints);
  // A stream keeps the leftovers of a checkpoint that could not be copied, such as that of a group that was destroyed
  // meanwhile.
  const isLacking = (groupIdx: number): boolean =>
    contents !== undefined && listed.get(groupIdx) === undefined;
  const unusable = found.flatMap((each) => each.unusable).filter(({ groupIdx }) => !isLacking(groupIdx));
  return { root, isDataFolder, groups, contents, checkpoints, unusable };
};

/** With `id`, only that checkpoint. */
export const findGroup = async (root: string, groupIdx: number, id?: string): Promise<FoundCheckpoints> => {
  const checkpoints: FoundCheckpoint[] = [];
  const unusable: UnusableCheckpoint[] = [];
  const names = await files.list(join(root, String(groupIdx)));
  const notes = names.filter((name) => name.startsWith(DIFFERS));
  const note = names.includes(FORK_NOTE)
    ? await readForkNote(files, join(root, String(groupIdx)))
    : undefined;
  const stoppedAt = Math.max(0, ...notes.map((name) => Number(name.slice(DIFFERS.length))));
  const differsAt = note?.isSuspect === true ? Infinity : stoppedAt;
  for (const name of names.filter((each) => id === undefined || each === id)) {
    const found = await lookAt(root, groupIdx, name);
    if (found === undefined) continue;
    if ('manifest' in found) checkpoints.push({ ...found, differs: found.manifest.instanceId < differsAt });
    else unusable.push(found);
  }
  return { checkpoints, unusable };
};

const lookAt = async (
  root: string,
  groupIdx: number,
  name: string,
): Promise<Omit<FoundCheckpoint, 'differs'> | UnusableCheckpoint | undefined> => {
  if (name === MAKING) return { groupIdx, name, state: 'being made', why: 'it is not complete' };
  if (name === RECEIVING) return { groupIdx, name, state: 'being received', why: 'it is not complete' };
  if (!isCheckpointId(name)) return undefined;
  const folder = join(root, String(groupIdx), name);
  const path = join(folder, MANIFEST_NAME);
  try {
    const identified = unsealManifest(manifestCodec, await readFile(files, path, MANIFEST_BYTES_MAX));
    if (identified.id !== name || identified.manifest.groupIdx !== groupIdx) {
      throw new GaiosError('CHECKPOINT_DAMAGED', 'its manifest belongs to another checkpoint');
    }
    const { mtimeMs } = await stat(path);
    return {
      ...identified,
      groupIdx,
      folder,
      madeMs: mtimeMs,
      problems: await sizeProblems(folder, identified),
    };
  } catch (error) {
    // A running node has deleted the checkpoint in the meantime.
    if ((await files.stat(folder)) === undefined) return undefined;
    return { groupIdx, name, state: 'damaged', why: problemOf(MANIFEST_NAME, error).why };
  }
};

const sizeProblems = async (folder: string, { id, manifest }: IdentifiedManifest): Promise<Problem[]> => {
  const problems: Problem[] = [];
  for (const file of manifest.files) {
    await checkSize({ folder, id }, file).catch((error: unknown) =>
      problems.push(problemOf(pathOf(file), error)),
    );
  }
  return problems;
};

/** Rejects with CHECKPOINT_DAMAGED, CHECKPOINT_NOT_A_FILE, STORAGE_IO. */
export const checkSize = async (
  { folder, id }: Pick<FoundCheckpoint, 'folder' | 'id'>,
  { smId, path, size }: ManifestFile,
): Promise<void> => {
  const found = await checkIsFile(files, join(folder, machineFolder(smId)), path);
  if (found === size) return;
  throw new GaiosError('CHECKPOINT_DAMAGED', `it has ${found} bytes, not ${size}`, {
    facts: { id, smId, path },
  });
};
