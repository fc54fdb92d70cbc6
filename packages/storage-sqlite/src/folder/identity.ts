/**
 * Detects copied and moved data folders, since a copy must not vote (docs/recovery.md). The identity file
 * (`gaios.place`) records which file the database is: its inode, time of birth and kind of file system. If these
 * differ, the folder may be an older copy that lacks later promises, or one of several copies. So it counts as a lost
 * disk.
 *
 * The device number is not compared, because it may change whenever the machine starts; all nodes would then lose their
 * disks at once. Copies below the file system go unnoticed: a snapshot of the volume, or a clone of the machine.
 *
 * The identity file also records whether the last process closed the store in order, and which disk this one replaced.
 */

import { readFileSync, statfsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import zlib from 'node:zlib';
import { exists, replaceFile } from './files.ts';

/** Distinguishes a file from its copies. */
export interface FileMark {
  readonly inode: string;
  /** Nanoseconds since 1970; 0 if the system does not tell. */
  readonly born: string;
  /** The kind of file system, as numbered by `statfs`. Only Linux keeps these numbers from release to release. */
  readonly fileSystem: number;
}

/** A disk that was given up in this folder. */
export interface ReplacedDisk {
  readonly storageId: string;
  readonly why: string;
  /** Subfolder of the data folder. */
  readonly keptIn: string;
}

export interface FolderIdentity {
  /** Empty if there is no database yet. */
  readonly storageId: string;
  readonly mark: FileMark;
  /** The last process's boot and last commit if it closed the store in order; else 0. */
  readonly closedBoot: number;
  readonly closedCommit: number;
  readonly replaced?: ReplacedDisk;
  /** The disk whose files are being moved aside. */
  readonly leaving?: ReplacedDisk;
  /** The subfolder from which an adopted disk is being moved back. */
  readonly returning?: string;
}

export const noMark: FileMark = { inode: '0', born: '0', fileSystem: 0 };

export function measure(path: string): FileMark {
  const { ino, birthtimeNs } = statSync(path, { bigint: true });
  const born = tellsBirths() ? birthtimeNs : 0n;
  return { inode: `${ino}`, born: `${born}`, fileSystem: statfsSync(path).type };
}

/**
 * Without `statx` (Linux before 4.11, or a container that forbids it), Node reports the time of the last change as the
 * time of birth. Every folder would then seem to have moved after a crash. A process in `/proc` has no time of birth
 * but does have a time of change, which reveals such a system.
 */
function tellsBirths(): boolean {
  const own = statSync('/proc/self', { bigint: true, throwIfNoEntry: false });
  return own === undefined || own.birthtimeNs === 0n;
}

/** Undefined if the file is missing or damaged. Then the folder is assumed to be in its place. */
export function readFolderIdentity(path: string): FolderIdentity | undefined {
  if (!exists(path)) return undefined;
  const [sum = '', text = ''] = readFileSync(path, 'utf8').split('\n');
  if (sum !== sumOf(text)) return undefined;
  return JSON.parse(text) as FolderIdentity;
}

export function writeFolderIdentity(path: string, recorded: FolderIdentity, durable: boolean): void {
  const text = JSON.stringify(recorded);
  replaceFile(path, `${sumOf(text)}\n${text}\n`, durable);
}

/** Explains why the database is not the recorded file; undefined if it is. */
export function whyMoved(recorded: FolderIdentity, now: FileMark): string | undefined {
  const { mark } = recorded;
  const names = { inode: 'inode', born: 'time of birth', fileSystem: 'file system' } as const;
  const compared: (keyof FileMark)[] = ['inode'];
  if (mark.born !== '0' && now.born !== '0') compared.push('born');
  if (process.platform === 'linux') compared.push('fileSystem');
  const differing = compared.filter((each) => mark[each] !== now[each]);
  if (recorded.storageId === '' || differing.length === 0) return undefined;
  const parts = differing.map((each) => `${names[each]} ${now[each]} was ${mark[each]}`);
  return `the database is no longer the same file: ${parts.join(', ')}`;
}

export const emptyFolderIdentity: FolderIdentity = {
  storageId: '',
  mark: noMark,
  closedBoot: 0,
  closedCommit: 0,
};

/** A subfolder name that is not taken. */
export function asideName(folder: string, storageId: string): string {
  for (let number = 1; ; number++) {
    const name = `set-aside-${storageId.slice(0, 8)}-${number}`;
    if (!exists(join(folder, name))) return name;
  }
}

function sumOf(text: string): string {
  return zlib.crc32(text).toString(16).padStart(8, '0');
}
