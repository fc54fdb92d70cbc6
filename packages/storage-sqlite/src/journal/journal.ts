/**
 * The journal: commits in order of arrival, in two files that take turns. A commit is one write and one fdatasync,
 * however many groups it covers. Its contents move into a segment and the index later, many commits at a time
 * (engine/flush.ts); then the file is overwritten from its start. So everything is written twice, but the write that
 * callers wait for always goes to blocks that are already allocated and written, where a sync is 1.3 times as fast.
 * While commits are large, a buffer is written directly into a segment and stays there (file.ts).
 *
 * Commits are numbered without gaps, and the tables record up to which commit they are complete (`foldedCommit`). An
 * opening takes every intact frame after that, from whichever file, and their numbers must be consecutive. On a slow
 * disk, several commits may be in flight at once, so each frame records up to which commit everything was durable when
 * the frame was written. A frame that is missing before another one was damaged after its acknowledgement, unless the
 * two were in flight together. The very last frames may be torn or missing; the witness (folder/marker.ts) tells
 * whether an acknowledged one was lost.
 */

import { closeSync, openSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { damaged } from '../base/errors.ts';
import { exists, openAll, syncPath, writeFully } from '../folder/files.ts';
import { FrameFile, JournalFile } from './file.ts';
import type { FileOptions, JournalBytes } from './file.ts';
import { frameAlignment, frameAt, saltBytes } from './frame.ts';
import type { Frame } from './frame.ts';
import { JournalBuffer } from './buffer.ts';
import type { SegmentLocation } from './buffer.ts';
import type { Segments } from './segments.ts';
import { isShortage } from '../base/shortage.ts';
import type { EngineSizes } from '../base/sizes.ts';
import { DirectWriter } from './direct-io.ts';
import { FILE_MODE } from '../folder/privacy.ts';

export interface JournalOptions {
  /** Size at which a buffer is full in any case, bytes. */
  readonly bytesMax: number;
  readonly sizes: EngineSizes;
  /** No file can grow beyond this, bytes. For tests of a full disk. */
  readonly fileBytesMax?: number | undefined;
}

/** Weight of one commit in the moving average of commit sizes. */
const meanShare = 1 / 8;

export class Journal {
  readonly #segments: Segments;
  readonly #files: readonly [JournalFile, JournalFile];
  readonly #buffers: readonly [JournalBuffer, JournalBuffer];
  readonly #bytesMax: number;
  readonly #sizes: EngineSizes;
  readonly #fileOptions: FileOptions;
  readonly #directWriter: DirectWriter;
  #active: 0 | 1 = 0;
  /** Set while the present buffer is written directly into a segment. */
  #direct: { readonly location: SegmentLocation; readonly file: FrameFile } | undefined;
  /** Number of commits in the present buffer. */
  #commits = 0;
  /** Moving average of the size of a commit. */
  #meanBytes = 0;

  /** Empties both files. Their contents must be in segments and the index, durably. */
  constructor(
    paths: readonly [string, string],
    segments: Segments,
    { bytesMax, sizes, fileBytesMax = Infinity }: JournalOptions,
  ) {
    this.#segments = segments;
    this.#bytesMax = bytesMax;
    this.#sizes = sizes;
    this.#fileOptions = { descriptors: sizes.commitsAtOnceMax, fileBytesMax };
    this.#directWriter = new DirectWriter(fileBytesMax);
    const opener = (path: string) => (): JournalFile => new JournalFile(path, this.#fileOptions);
    const [first, second] = paths;
    this.#files = openAll<[JournalFile, JournalFile]>([opener(first), opener(second)], (file) =>
      file.close(),
    );
    this.#buffers = [new JournalBuffer(sizes.memoryBytes), new JournalBuffer(sizes.memoryBytes)];
  }

  /** The descriptor whose sync makes this frame durable. Call it right after appending the frame. */
  descriptorOf({ commit }: Frame): number {
    const { descriptors } = this.#file;
    return descriptors[commit % descriptors.length]!;
  }

  /** The buffer in which the next frame is to be encoded. */
  get buffer(): JournalBuffer {
    return this.#buffers[this.#active];
  }

  /** Where the present buffer stands in the segments, if it is written there directly. */
  get location(): SegmentLocation | undefined {
    return this.#direct?.location;
  }

  /** How full the buffer is if it contains something of `groups` groups. At 1 or more it is time to turn. */
  fillWith(groups: number): number {
    const { bufferBytesMin, bufferBytesPerGroup, bufferCommitsMin, directBytesMin } = this.#sizes;
    const { length, fileLength } = this.buffer;
    if (this.#direct !== undefined) {
      // Syncs of small commits take longer in a segment. The wide margin avoids switching whenever the size of commits
      // varies.
      const isMisplaced = fileLength > 0 && this.#meanBytes < directBytesMin / 4;
      return isMisplaced ? 1 : fileLength / this.#bytesMax;
    }
    const bufferBytes = Math.max(bufferBytesMin, groups * bufferBytesPerGroup);
    // Large commits do not wait for the count, because the turn is what sends them directly to a segment.
    const byCommits = this.#meanBytes < directBytesMin ? this.#commits / bufferCommitsMin : Infinity;
    return Math.max(Math.min(length / bufferBytes, byCommits), fileLength / this.#bytesMax);
  }

  /** Whether the journal must turn, even if it has to wait for the flush. */
  get isFull(): boolean {
    return this.buffer.fileLength >= this.#bytesMax;
  }

  /**
   * `usesDirectIo`: bypasses the page cache if possible, and then waits for the disk. Only for buffers with a
   * `location`.
   */
  append(frame: Frame, usesDirectIo = false): void {
    this.#file.append(frame, usesDirectIo ? this.#directWriter : undefined);
    this.#commits++;
    this.#meanBytes += (frame.length - this.#meanBytes) * meanShare;
  }

  /**
   * Continues with the other buffer. The contents of that buffer must be in segments and the index, durably, and no
   * commit may be in flight. While commits are large, the new buffer is written at `behind`, which nothing else uses.
   */
  turn(behind: SegmentLocation): void {
    this.#closeDirect();
    this.#active = this.#active === 0 ? 1 : 0;
    this.#commits = 0;
    if (this.#meanBytes >= this.#sizes.directBytesMin) this.#openDirect(behind);
    this.buffer.restart(this.#direct !== undefined);
    this.#files[this.#active].restart(this.#bytesMax);
  }

  /** Empties both files, whose contents must be in segments and the index, durably. `sync` makes that durable. */
  empty(sync: (descriptor: number) => void): void {
    for (const file of this.#files) {
      file.empty();
      sync(file.descriptors[0]!);
    }
  }

  close(): void {
    for (const file of this.#files) file.close();
    this.#closeDirect();
  }

  /** During a shortage the buffer goes to the journal's own file, which is open. */
  #openDirect(location: SegmentLocation): void {
    try {
      const path = this.#segments.make(location.segment);
      this.#direct = { location, file: new FrameFile(path, location.position, this.#fileOptions) };
    } catch (error) {
      if (!isShortage(error)) throw error;
    }
  }

  #closeDirect(): void {
    this.#direct?.file.close();
    this.#direct = undefined;
    this.#directWriter.close();
  }

  get #file(): FrameFile {
    return this.#direct?.file ?? this.#files[this.#active];
  }
}

/** Call it before the first opening that uses the files. */
export function createJournalFiles(paths: readonly [string, string], durable: boolean): void {
  for (const path of paths) closeSync(openSync(path, 'a', FILE_MODE));
  if (durable) for (const path of [...paths, dirname(paths[0])]) syncPath(path);
}

/**
 * Makes durable what was read from the journal. It has to be written again first: after a failed sync, the kernel may
 * keep the pages in memory and consider them written, so that no later sync writes them.
 */
export function secureJournal(files: readonly JournalBytes[], sync: (descriptor: number) => void): void {
  for (const { path, position, bytes } of files) {
    const descriptor = openSync(path, 'r+');
    try {
      writeFully(descriptor, { bytes, at: 0, length: bytes.length }, position);
      sync(descriptor);
    } finally {
      closeSync(descriptor);
    }
  }
}

export interface JournalBounds {
  /** Empty if no opening has used the journal yet. */
  readonly salt: Buffer;
  readonly foldedCommit: number;
  /** Everything up to this commit was durable, according to the marker (folder/marker.ts). */
  readonly acknowledged: number;
}

/**
 * Returns the frames that are not in the tables yet, in order. Throws STORAGE_DAMAGED if a frame is missing that was
 * durable according to a later frame or the witness. A frame with damaged values counts as present if it was durable.
 * Otherwise it may be torn, and nothing from there on was acknowledged.
 */
export function readJournal(
  paths: readonly [string, string],
  tails: readonly JournalBytes[],
  { salt, foldedCommit, acknowledged }: JournalBounds,
): { readonly frames: readonly Frame[]; readonly files: readonly JournalBytes[] } {
  if (salt.length === 0) return { frames: [], files: [] };
  const own = paths.map((path) => {
    if (!exists(path)) throw damaged('a file of the journal is missing', { path });
    return { path, position: 0, bytes: readFileSync(path) };
  });
  const files = [...own, ...tails];
  const found = files.flatMap(({ bytes }) => [...framesOf(bytes, salt, foldedCommit)]);
  const durable = found.reduce((most, frame) => Math.max(most, frame.durable), acknowledged);
  const frames: Frame[] = [];
  let expected = foldedCommit + 1;
  for (const frame of found.toSorted((a, b) => a.commit - b.commit)) {
    const { commit, valuesWhole } = frame;
    // A frame that was being copied into a segment appears twice. The copy, which may be torn, comes second.
    if (commit === expected - 1) continue;
    if (commit !== expected || (!valuesWhole && commit > durable)) {
      if (expected <= durable)
        throw damaged('commits are missing in the journal', { expected, found: commit });
      break;
    }
    frames.push(frame);
    expected++;
  }
  return {
    frames,
    files: files.filter(({ bytes }) => frames.some(({ slice }) => slice.bytes === bytes)),
  };
}

/**
 * Yields the frames after commit `behind`. The length of an older frame cannot be trusted to skip it, because newer
 * frames may have overwritten its end.
 */
function* framesOf(bytes: Buffer, salt: Buffer, behind: number): Generator<Frame> {
  for (let at = 0; ;) {
    at = bytes.indexOf(salt, at);
    if (at < 0) return;
    const frame = at % frameAlignment === 0 ? frameAt(bytes, at, salt) : undefined;
    const counts = frame !== undefined && frame.commit > behind;
    if (counts) yield frame;
    at += counts ? frame.length : saltBytes;
  }
}
