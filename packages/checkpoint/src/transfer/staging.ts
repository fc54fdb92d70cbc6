/**
 * The side folder of a checkpoint that is being received. Data arrives in the order of the manifest, so a single
 * position describes what is already there. This position is saved from time to time, once everything before it is
 * durable, and a transfer continues from it after a restart. Each file is verified with its hash when it is complete.
 */

import { createHash, type Hash } from 'node:crypto';
import zlib from 'node:zlib';
import { GaiosError, type OpenFile } from '@gaios/sm-base';
import { MANIFEST_BYTES_MAX } from '../base/limits.ts';
import { checkIsFile, checkRoom, makeDurableFolder, piecesOf, readFile, writeFile } from '../base/file-io.ts';
import {
  unsealManifest,
  type IdentifiedManifest,
  type Manifest,
  type ManifestFile,
} from '../store/manifest.ts';
import {
  foldersWithin,
  join,
  machineFolder,
  MANIFEST_NAME,
  parentOf,
  PROGRESS,
  RECEIVING,
} from '../base/names.ts';
import type { CheckpointStore, Pin } from '../store/store.ts';

/** The progress of a transfer. It covers all files before `fileIdx`, and the first `offset` bytes of that file. */
export interface Position {
  readonly fileIdx: number;
  readonly offset: number;
}

/**
 * The size of the progress file. It has `fileIdx` (f64), `offset` (f64) and the CRC-32 of both (u32), all
 * little-endian.
 */
const PROGRESS_BYTES = 20;

const encodeProgress = ({ fileIdx, offset }: Position): Uint8Array => {
  const bytes = new Uint8Array(PROGRESS_BYTES);
  const view = new DataView(bytes.buffer);
  view.setFloat64(0, fileIdx, true);
  view.setFloat64(8, offset, true);
  view.setUint32(16, zlib.crc32(bytes.subarray(0, 16)), true);
  return bytes;
};

const decodeProgress = (bytes: Uint8Array, { files }: Manifest): Position | undefined => {
  if (bytes.length !== PROGRESS_BYTES) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  if (view.getUint32(16, true) !== zlib.crc32(bytes.subarray(0, 16))) return undefined;
  const [fileIdx, offset] = [view.getFloat64(0, true), view.getFloat64(8, true)];
  if (!Number.isSafeInteger(fileIdx) || fileIdx < 0 || fileIdx > files.length) return undefined;
  if (!Number.isSafeInteger(offset) || offset < 0 || offset > (files[fileIdx]?.size ?? 0)) return undefined;
  return { fileIdx, offset };
};

export class ReceivingFolder implements IdentifiedManifest {
  readonly id: string;
  readonly manifest: Manifest;
  readonly sealed: Uint8Array;
  readonly #store: CheckpointStore;
  readonly #groupIdx: number;
  readonly #side: string;
  #fileIdx = 0;
  #offset = 0;
  #bytesDone = 0;
  #file: OpenFile | undefined;
  #hash: Hash = createHash('sha256');
  /** Folders with new names that are not durable yet. */
  readonly #unsynced = new Set<string>();
  /** The background sync that `markMeanwhile` has started, while it runs. The promise never rejects. */
  #marking: Promise<void> | undefined;
  #markError: Error | undefined;

  private constructor(store: CheckpointStore, groupIdx: number, identified: IdentifiedManifest) {
    this.#store = store;
    this.#groupIdx = groupIdx;
    this.#side = sideOf(store, groupIdx);
    this.id = identified.id;
    this.manifest = identified.manifest;
    this.sealed = identified.sealed;
  }

  /** Opens what an earlier process has received. If that is unusable, removes it and returns undefined. */
  static async resume(store: CheckpointStore, groupIdx: number): Promise<ReceivingFolder | undefined> {
    const side = sideOf(store, groupIdx);
    await store.cleared(groupIdx);
    if ((await store.files.stat(side)) === undefined) return undefined;
    try {
      const sealed = await readFile(store.files, join(side, MANIFEST_NAME), MANIFEST_BYTES_MAX);
      const folder = new ReceivingFolder(store, groupIdx, unsealManifest(store.codec, sealed));
      const progress = await readFile(store.files, join(side, PROGRESS), PROGRESS_BYTES);
      const position = decodeProgress(progress, folder.manifest);
      if (position !== undefined && folder.manifest.groupIdx === groupIdx) {
        await folder.#goTo(position);
        return folder;
      }
    } catch {
      // Whatever the error is, the transfer can start from the beginning.
    }
    await store.files.remove(side);
    return undefined;
  }

  /** Creates an empty folder in place of an existing one. Rejects with STORAGE_IO, STORAGE_FULL. */
  static async begin(
    store: CheckpointStore,
    groupIdx: number,
    identified: IdentifiedManifest,
  ): Promise<ReceivingFolder> {
    const folder = new ReceivingFolder(store, groupIdx, identified);
    const { files } = store;
    await store.cleared(groupIdx);
    await makeDurableFolder(files, store.groupFolder(groupIdx));
    await files.remove(folder.#side);
    await checkRoom(files, store.groupFolder(groupIdx), identified.manifest.bytesTotal);
    await files.makeFolder(folder.#side);
    await writeFile(files, join(folder.#side, MANIFEST_NAME), identified.sealed);
    await folder.#skipEmpty();
    await folder.mark();
    await files.syncFolder(store.groupFolder(groupIdx));
    return folder;
  }

  get position(): Position {
    return { fileIdx: this.#fileIdx, offset: this.#offset };
  }

  get bytesDone(): number {
    return this.#bytesDone;
  }

  get isWhole(): boolean {
    return this.#fileIdx === this.manifest.files.length;
  }

  /**
   * Appends to the current file. Rejects with CHECKPOINT_BAD_CHUNK if the file becomes too long, with
   * CHECKPOINT_DAMAGED if it is now complete and does not match its hash, and with STORAGE_IO, STORAGE_FULL.
   */
  async append(bytes: Uint8Array): Promise<void> {
    const file = this.#next;
    if (file === undefined || this.#offset + bytes.length > file.size) {
      throw new GaiosError('CHECKPOINT_BAD_CHUNK', 'a chunk exceeds its file', {
        facts: { ...this.position },
      });
    }
    this.#checkMark();
    this.#file ??= await this.#create(file);
    const writing = this.#file.write(bytes, this.#offset);
    this.#hash.update(bytes);
    await writing;
    this.#offset += bytes.length;
    this.#bytesDone += bytes.length;
    if (this.#offset < file.size) return;
    await this.#closeFile(file);
    await this.#skipEmpty();
  }

  /** Makes everything so far durable and saves the position. */
  async mark(): Promise<void> {
    await this.#marking;
    this.#checkMark();
    await this.#mark();
  }

  /**
   * Does the same as `mark` in the background, so that the transfer does not wait for a sync of 32 MiB. Returns false
   * if the previous background sync is not finished yet. If the sync fails, the next call of `append` or `mark` throws
   * its error.
   */
  markMeanwhile(): boolean {
    if (this.#marking !== undefined) return false;
    this.#marking = this.#mark()
      .catch((error: unknown) => {
        this.#markError = error instanceof Error ? error : new Error(String(error));
      })
      .then(() => void (this.#marking = undefined));
    return true;
  }

  /** Adds the complete checkpoint to the store. */
  async adopt(): Promise<Pin> {
    if (!this.isWhole) throw new GaiosError('CHECKPOINT_DAMAGED', 'the checkpoint is incomplete');
    await this.mark();
    const { files } = this.#store;
    await files.remove(join(this.#side, PROGRESS));
    await files.syncFolder(this.#side);
    const { id, manifest, sealed } = this;
    return this.#store.adopt(this.#groupIdx, this.#side, { id, manifest, sealed });
  }

  /** Closes the folder without removing it, so that another transfer can continue it. */
  async close(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    await this.#marking;
    await file?.close().catch(() => {});
  }

  async remove(): Promise<void> {
    await this.close();
    await this.#store.files.remove(this.#side);
  }

  #checkMark(): void {
    if (this.#markError !== undefined) throw this.#markError;
  }

  /** Syncs everything that was written before this call, and then saves that position in the progress file. */
  async #mark(): Promise<void> {
    const { files } = this.#store;
    await checkRoom(files, this.#side, this.manifest.bytesTotal - this.#bytesDone);
    const { position } = this;
    const unsynced = [...this.#unsynced].toSorted().toReversed();
    this.#unsynced.clear();
    await this.#file?.sync();
    for (const folder of unsynced) {
      await files.syncFolder(folder === '' ? this.#side : join(this.#side, folder));
    }
    const next = join(this.#side, `${PROGRESS}.next`);
    await files.remove(next);
    await writeFile(files, next, encodeProgress(position));
    await files.rename(next, join(this.#side, PROGRESS));
    await files.syncFolder(this.#side);
  }

  async #create(file: ManifestFile): Promise<OpenFile> {
    const relative = join(machineFolder(file.smId), file.path);
    const path = join(this.#side, relative);
    for (const folder of ['', ...foldersWithin(relative)]) this.#unsynced.add(folder);
    await this.#store.files.makeFolder(parentOf(path));
    // Remove the file first, since an earlier attempt may have left it.
    await this.#store.files.remove(path);
    return this.#store.files.open(path, 'create');
  }

  async #closeFile(file: ManifestFile): Promise<void> {
    const open = this.#file;
    // Wait for a background sync, which may still be using this file.
    await this.#marking;
    await open?.sync();
    this.#file = undefined;
    await open?.close();
    const sha256 = this.#hash.digest('hex');
    this.#hash = createHash('sha256');
    this.#fileIdx++;
    this.#offset = 0;
    if (sha256 === file.sha256) return;
    const { smId, path } = file;
    throw new GaiosError('CHECKPOINT_DAMAGED', `${path} does not match its hash`, {
      facts: { smId, path },
    });
  }

  /** Creates empty files, for which no chunk is sent. */
  async #skipEmpty(): Promise<void> {
    for (let file = this.#next; file?.size === 0; file = this.#next) {
      this.#file = await this.#create(file);
      await this.#closeFile(file);
    }
  }

  get #next(): ManifestFile | undefined {
    return this.manifest.files[this.#fileIdx];
  }

  /** Continues at a saved position. Rejects if files are missing or too short. */
  async #goTo({ fileIdx, offset }: Position): Promise<void> {
    const { files } = this.#store;
    for (const file of this.manifest.files.slice(0, fileIdx)) {
      const size = await checkIsFile(files, join(this.#side, machineFolder(file.smId)), file.path);
      if (size !== file.size) throw new GaiosError('CHECKPOINT_DAMAGED');
      this.#bytesDone += size;
    }
    this.#fileIdx = fileIdx;
    const file = this.#next;
    if (offset === 0 || file === undefined) return this.#skipEmpty();
    const size = await checkIsFile(files, join(this.#side, machineFolder(file.smId)), file.path);
    if (size < offset) throw new GaiosError('CHECKPOINT_DAMAGED');
    this.#file = await files.open(this.#store.pathOf({ folder: this.#side }, file), 'update');
    await this.#file.truncate(offset);
    for await (const piece of piecesOf(this.#file, offset)) this.#hash.update(piece);
    this.#offset = offset;
    this.#bytesDone += offset;
  }
}

const sideOf = (store: CheckpointStore, groupIdx: number): string =>
  join(store.groupFolder(groupIdx), RECEIVING);
