/**
 * The marker file beside the database. It distinguishes a wiped database from a new one, and it is the witness of what
 * was acknowledged. A journal whose last commit is damaged or cut off looks like one that ends before that commit, so
 * the number of the last durable commit is also recorded here.
 *
 * The witness is written a moment after a commit and not fsynced, so that no commit waits for it. It is never ahead of
 * what is durable. It may lag by `lagMsMax` after a crash of the process, and by whatever the kernel had not written
 * back yet (some 30 seconds) after a power failure. The loss of a commit that the witness includes is always noticed.
 * For later commits, gaps in their numbers reveal every loss except one at the very end of the journal. Only a second
 * fsync per commit could distinguish such a loss from a commit that was never acknowledged.
 *
 * Layout: three sectors of 512 bytes, so that no write ever touches two of them. The first has a line of text with its
 * checksum. The other two are slots that are written in turn, so that one survives a torn write of the other.
 */

import { closeSync, fsyncSync, openSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { clearTimeout, setTimeout } from 'node:timers';
import zlib from 'node:zlib';
import type { GaiosError } from '@gaios/sm-base';
import { checkFormat, damaged } from '../base/errors.ts';
import { formatVersion } from '../base/format.ts';
import { exists, replaceFile, writeFully } from './files.ts';

const sectorBytes = 512;
/** The commit as float64, then its checksum. */
const slotBytes = 12;

export interface MarkerFacts {
  readonly nodeId: number;
  readonly storageId: string;
}

export interface MarkerContent extends MarkerFacts {
  /** The highest commit recorded by the witness. */
  readonly commit: number;
}

/**
 * Reads the marker file, or returns undefined if there is none. Throws STORAGE_NEWER_FORMAT, STORAGE_OLDER_FORMAT or
 * STORAGE_DAMAGED.
 */
export function readMarker(path: string): MarkerContent | undefined {
  if (!exists(path)) return undefined;
  const bytes = readFileSync(path);
  const line = bytes.subarray(0, sectorBytes).toString('latin1').split('\n')[0] ?? '';
  const format = Number(/^gaios-storage format=(\d+) /.exec(line)?.[1]);
  // With a flipped bit in the number, the checksum is still that of the line with the present format.
  const [, own = '', sum] = /^gaios-storage format=\d+( .* )(\w{8})$/.exec(line) ?? [];
  if (sumOf(`gaios-storage format=${formatVersion}${own}`) !== sum) checkFormat(format);
  const [, nodeId, storageId] =
    /^gaios-storage format=\d+ node=(\d+) storage=([0-9a-f]{32}) /.exec(line) ?? [];
  if (
    nodeId === undefined ||
    storageId === undefined ||
    line !== lineOf({ nodeId: Number(nodeId), storageId })
  ) {
    throw lostMarker(path, 'damaged');
  }
  const commits = [1, 2]
    .map((slot) => readSlot(bytes, slot, storageId))
    .filter((commit) => commit !== undefined);
  if (commits.length === 0) throw lostMarker(path, 'damaged');
  return { nodeId: Number(nodeId), storageId, commit: Math.max(...commits) };
}

export function lostMarker(path: string, how: 'damaged' | 'missing'): GaiosError {
  const remedy =
    'If `gaios disk check NODE` says that the other nodes can do without this folder, start the node with an empty one. Otherwise run `gaios disk mend-marker`';
  return damaged(`the marker file ${path} is ${how}. ${remedy}`, { path, folder: dirname(path) });
}

/** Creates the marker durably, including its name. The database must be durable already. */
export function createMarker(path: string, facts: MarkerFacts, commit: number): void {
  const bytes = Buffer.alloc(3 * sectorBytes);
  bytes.set(Buffer.from(`${lineOf(facts)}\n`, 'latin1'));
  for (const slot of [1, 2]) writeSlot(bytes, slot * sectorBytes, commit, facts.storageId);
  // Replaced atomically: a partial marker would not say whose folder it is, and the folder would be refused.
  replaceFile(path, bytes, true);
}

/** A commit is recorded within this time, ms. Recording each one at once would double the CPU time of small ones. */
const lagMsMax = 10;

/** The open marker file, for recording commits. Pass only commits that are durable. */
export class Witness {
  readonly #descriptor: number;
  readonly #storageId: string;
  readonly #failed: (error: unknown) => void;
  readonly #bytes = Buffer.alloc(slotBytes);
  #commit = 0;
  #timer: NodeJS.Timeout | undefined;

  /** `failed` is called if the delayed write of `recordSoon` fails. */
  constructor(path: string, storageId: string, failed: (error: unknown) => void) {
    this.#descriptor = openSync(path, 'r+');
    this.#storageId = storageId;
    this.#failed = failed;
  }

  record(commit: number): void {
    this.#commit = commit;
    this.#write();
  }

  recordSoon(commit: number): void {
    this.#commit = commit;
    this.#timer ??= setTimeout(this.#onTimer, lagMsMax).unref();
  }

  sync(): void {
    fsyncSync(this.#descriptor);
  }

  close(): void {
    clearTimeout(this.#timer);
    closeSync(this.#descriptor);
  }

  readonly #onTimer = (): void => {
    this.#timer = undefined;
    try {
      this.#write();
    } catch (error) {
      this.#failed(error);
    }
  };

  #write(): void {
    writeSlot(this.#bytes, 0, this.#commit, this.#storageId);
    const slot = { bytes: this.#bytes, at: 0, length: slotBytes };
    writeFully(this.#descriptor, slot, (1 + (this.#commit % 2)) * sectorBytes);
  }
}

function lineOf({ nodeId, storageId }: MarkerFacts): string {
  const text = `gaios-storage format=${formatVersion} node=${nodeId} storage=${storageId} `;
  return text + sumOf(text);
}

function sumOf(text: string): string {
  return zlib.crc32(text).toString(16).padStart(8, '0');
}

function writeSlot(bytes: Buffer, at: number, commit: number, storageId: string): void {
  bytes.writeDoubleLE(commit, at);
  bytes.writeUInt32LE(zlib.crc32(storageId, zlib.crc32(bytes.subarray(at, at + 8))), at + 8);
}

function readSlot(bytes: Buffer, slot: number, storageId: string): number | undefined {
  const at = slot * sectorBytes;
  if (bytes.length < at + slotBytes) return undefined;
  const expected = Buffer.alloc(slotBytes);
  const commit = bytes.readDoubleLE(at);
  writeSlot(expected, 0, commit, storageId);
  return expected.equals(bytes.subarray(at, at + slotBytes)) ? commit : undefined;
}
