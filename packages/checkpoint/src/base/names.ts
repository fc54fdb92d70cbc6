/**
 * Names of files and folders. File names come from state machines and from the network, so they are validated: a path
 * must be relative, normalized, and within its folder. Names that are invalid on one operating system (`\` on Windows)
 * are refused on all, because checkpoints are sent between nodes.
 */

import { GaiosError } from '@gaios/sm-base';
import { NAME_BYTES_MAX, PATH_BYTES_MAX, PATH_DEPTH_MAX } from './limits.ts';

const encoder = new TextEncoder();
const bytesOf = (text: string): number => encoder.encode(text).length;

/** Matches control characters, including NUL, and lone surrogates, which operating systems encode differently. */
const UNPRINTABLE = /[\p{Cc}\p{Cs}]/u;

const whyNot = (path: string): string | undefined => {
  if (path === '') return 'is empty';
  if (UNPRINTABLE.test(path)) return 'has a NUL or another control character';
  if (path.includes('\\')) return 'has a backslash';
  if (path.startsWith('/') || /^[a-zA-Z]:/.test(path)) return 'is absolute';
  if (bytesOf(path) > PATH_BYTES_MAX) return `is longer than ${PATH_BYTES_MAX} bytes`;
  const names = path.split('/');
  if (names.length > PATH_DEPTH_MAX) return `is deeper than ${PATH_DEPTH_MAX} folders`;
  if (names.some((name) => name === '' || name === '.' || name === '..')) return 'is not normalised';
  if (names.some((name) => bytesOf(name) > NAME_BYTES_MAX))
    return `has a name longer than ${NAME_BYTES_MAX} bytes`;
  return undefined;
};

/** @throws GaiosError CHECKPOINT_BAD_NAME */
export const checkPath = (path: string): void => {
  const why = whyNot(path);
  if (why === undefined) return;
  throw new GaiosError('CHECKPOINT_BAD_NAME', `the file name ${why}`, {
    facts: { path: path.slice(0, 200), why },
  });
};

export const join = (...names: readonly string[]): string => names.join('/');

/** The parent folder of a path: `a` for `a/b`. */
export const parentOf = (path: string): string => {
  const slash = path.lastIndexOf('/');
  if (slash < 0) return '.';
  return slash === 0 ? '/' : path.slice(0, slash);
};

/** All folders of a relative path, outermost first: `a` and `a/b` for `a/b/c`. */
export const foldersWithin = (path: string): string[] => {
  const names = path.split('/').slice(0, -1);
  return names.map((_name, at) => names.slice(0, at + 1).join('/'));
};

const INSTANCE_DIGITS = 15;
const HASH_DIGITS = 16;

/**
 * Returns the id of a checkpoint. It consists of the instance, so that folders sort by instance, and a hash of the
 * manifest. Checkpoints with the same content have the same id on all nodes, so a transfer can continue with another
 * sender.
 */
export const checkpointId = (instanceId: number, manifestSha256: string): string =>
  `${String(instanceId).padStart(INSTANCE_DIGITS, '0')}-${manifestSha256.slice(0, HASH_DIGITS)}`;

export const isCheckpointId = (name: string): boolean => /^\d{15}-[0-9a-f]{16}$/.test(name);

export const machineFolder = (smId: number): string => `sm-${smId}`;

/** The framework's state is stored like the files of a state machine with the id 0. */
export const FRAMEWORK_SM_ID = 0;
export const FRAMEWORK_PATH = 'framework';
export const MANIFEST_NAME = 'manifest';

export const MAKING = '.making';
export const RECEIVING = '.receiving';
export const PROGRESS = 'progress';
/**
 * The prefix of the empty folder `differs-<instance>`, which records the instance at which this replica was found to
 * differ from the others.
 */
export const DIFFERS = 'differs-';
/**
 * The prefix that the folder of a damaged checkpoint gets. The checkpoint may be the only copy of some data, so it is
 * kept until a later checkpoint is known to be intact.
 */
export const DAMAGED = 'damaged-';
/**
 * The prefix of a folder that holds the checkpoints of another cluster, or of another incarnation of a group. The name
 * continues with the history id of the first group in the folder.
 */
export const FOREIGN = 'set-aside-gid-';
/**
 * Whether this is the name of a folder with checkpoints that were set aside. The whole name must match, since an
 * operator may have put a copy with a similar name beside such a folder.
 */
export const isForeignFolder = (name: string): boolean => /^set-aside-gid-\d+(-outvoted-\d+)?$/.test(name);
/**
 * The prefix that a checkpoint's folder gets before it is removed, so that a half-deleted folder never has the name of
 * a complete checkpoint.
 */
export const GONE = '.gone-';
