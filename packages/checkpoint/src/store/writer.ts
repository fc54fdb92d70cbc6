/**
 * Writes a checkpoint into the side folder `.making`, and adds it to the store when it is complete and durable. After a
 * failure, only the side folder is left, which `abort` or the next start removes.
 */

import { createHash } from 'node:crypto';
import { GaiosError, type FileSystem, type OpenFile } from '@gaios/sm-base';
import { COPY_BYTES, FRAMEWORK_BYTES_MAX } from '../base/limits.ts';
import { checkRoom, gathered, makeDurableFolder, piecesOf, withFile, writeFile } from '../base/file-io.ts';
import { sealManifest, type Manifest, type ManifestFile, type ManifestMachine } from './manifest.ts';
import {
  checkPath,
  foldersWithin,
  FRAMEWORK_PATH,
  FRAMEWORK_SM_ID,
  join,
  machineFolder,
  MAKING,
  MANIFEST_NAME,
  parentOf,
} from '../base/names.ts';
import type { CheckpointStore } from './store.ts';
import { isOfDisk, readManifest, type StoredCheckpoint } from './stored.ts';

/** The contents of a manifest that are not derived from the files. */
export interface CheckpointFacts {
  readonly gid: number;
  readonly instanceId: number;
  readonly checksum: number;
  readonly configuration: Uint8Array;
}

export interface WriterOptions {
  /**
   * Limits the rate: called after each write with its size; the next write waits for the promise. Default: no limit.
   */
  readonly pace?: (bytes: number) => Promise<void>;
  /**
   * A file is synced each time this many bytes were written, so that a sync of the log never waits behind a gigabyte of
   * unsynced data. Default 16 MiB.
   */
  readonly syncEveryBytes?: number;
}

export interface InternalWriterOptions extends WriterOptions {
  /**
   * `finish` waits for this promise before it adds the checkpoint to the store. If the promise rejects, the checkpoint
   * fails.
   */
  readonly ready?: Promise<void>;
}

/** A file of an earlier checkpoint. */
interface Recorded {
  readonly file: ManifestFile;
  readonly path: string;
  readonly isSuspect: boolean;
}

const SYNC_EVERY_BYTES = 16 * 1024 * 1024;
const UNCHECKED_BYTES = 64 * 1024;

export class CheckpointWriter {
  readonly #store: CheckpointStore;
  readonly #groupIdx: number;
  readonly #side: string;
  readonly #options: InternalWriterOptions;
  readonly #folders = new Set<string>();
  readonly #machines: ManifestMachine[] = [];
  readonly #written: ManifestFile[] = [];
  #recorded: Promise<ReadonlyMap<string, readonly Recorded[]>> | undefined;
  #bytesWritten = 0;
  #aborted = false;
  #finished = false;
  #removing: Promise<void> | undefined;

  private constructor(store: CheckpointStore, groupIdx: number, options: WriterOptions) {
    this.#store = store;
    this.#groupIdx = groupIdx;
    this.#side = join(store.groupFolder(groupIdx), MAKING);
    this.#options = options;
  }

  /**
   * Creates a writer with an empty side folder. A group can have one writer at a time. Rejects with STORAGE_IO,
   * STORAGE_FULL.
   */
  static async begin(
    store: CheckpointStore,
    groupIdx: number,
    options: WriterOptions = {},
  ): Promise<CheckpointWriter> {
    const writer = new CheckpointWriter(store, groupIdx, options);
    await makeDurableFolder(store.files, store.groupFolder(groupIdx));
    await store.files.remove(writer.#side);
    await store.files.makeFolder(writer.#side);
    return writer;
  }

  get files(): FileSystem {
    return this.#store.files;
  }

  get bytesWritten(): number {
    return this.#bytesWritten;
  }

  addMachine(smId: number, instanceId: number): void {
    this.#machines.push({ smId, instanceId });
  }

  /**
   * Adds the file with the framework's state. Rejects with CHECKPOINT_TOO_LARGE if the state is too large to be read
   * again, since the log would otherwise be deleted for an unusable checkpoint.
   */
  async addFramework(pieces: Iterable<Uint8Array>): Promise<void> {
    await this.addFile(FRAMEWORK_SM_ID, FRAMEWORK_PATH, readable(pieces));
  }

  /**
   * Writes a file. The memory of a piece may be reused once the next piece is requested. Rejects with the error that
   * `pieces` throws, or with CHECKPOINT_BAD_NAME, STORAGE_IO, STORAGE_FULL or ABORTED. If `cloneTo` succeeds in creating
   * the file, the pieces are not read. Resolves with the file's entry in the manifest.
   */
  async addFile(
    smId: number,
    path: string,
    pieces: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
    cloneTo?: (path: string) => Promise<boolean>,
  ): Promise<ManifestFile> {
    const target = await this.#place(smId, path);
    const isCloned = cloneTo !== undefined && (await cloneTo(target));
    const file = await this.#store.files.open(target, isCloned ? 'update' : 'create');
    try {
      const { size, sha256 } = await (isCloned ? this.#measure(file) : this.#fill(file, pieces));
      await file.sync();
      const added = { smId, path, size, sha256 };
      this.#written.push(added);
      return added;
    } finally {
      await file.close().catch(() => {});
    }
  }

  /** Reads a file that was added. The reader may keep or change the pieces. */
  async *read({ smId, path, size }: ManifestFile): AsyncGenerator<Uint8Array> {
    const file = await this.#store.files.open(join(this.#side, join(machineFolder(smId), path)), 'read');
    try {
      for await (const piece of piecesOf(file, size)) yield new Uint8Array(piece);
    } finally {
      await file.close().catch(() => {});
    }
  }

  /**
   * Adds an immutable file by making a hard link to it. Resolves with false if the file system cannot link it. If an
   * earlier checkpoint links to the very same file, its recorded hash is reused. An equal name and size would not prove
   * that the files are the same, since the stores of two replicas use the same names. Rejects with CHECKPOINT_DAMAGED
   * (`facts.smId`) if the file has changed after all.
   */
  async linkFile(smId: number, path: string, source: string): Promise<boolean> {
    const { files } = this.#store;
    const target = await this.#place(smId, path);
    if ((await files.link?.(source, target)) !== true) return false;
    let known: Recorded | undefined;
    for (const each of (await (this.#recorded ??= this.#readRecorded())).get(`${smId}/${path}`) ?? [])
      if (known === undefined && (await files.isSameFile?.(each.path, target)) === true) known = each;
    const { size, sha256 } = await withFile(files.open(target, 'read'), async (file) => {
      // Sync the file, because the machine's store may not have done so, and because the new link changes the file's
      // metadata.
      await file.sync();
      return known?.isSuspect === false && (await file.size()) === known.file.size
        ? known.file
        : this.#measure(file);
    });
    if (known !== undefined && known.file.sha256 !== sha256) {
      const detail = `${path} of machine ${smId} is listed as immutable, and no longer matches its hash`;
      throw new GaiosError('CHECKPOINT_DAMAGED', detail, { facts: { groupIdx: this.#groupIdx, smId, path } });
    }
    this.#written.push({ smId, path, size, sha256 });
    return true;
  }

  /**
   * Returns the files of the earlier checkpoints, by machine and path. In each list, the files of damaged checkpoints
   * come first.
   */
  async #readRecorded(): Promise<ReadonlyMap<string, readonly Recorded[]>> {
    const store = this.#store;
    const recorded = new Map<string, Recorded[]>();
    const add = (folder: string, manifest: Manifest | undefined, isSuspect: boolean): void => {
      for (const file of manifest?.files ?? []) {
        const [key, path] = [`${file.smId}/${file.path}`, store.pathOf({ folder }, file)];
        recorded.set(key, [{ file, path, isSuspect }, ...(recorded.get(key) ?? [])]);
      }
    };
    for (const { folder, manifest } of store.list(this.#groupIdx)) add(folder, manifest, false);
    for (const folder of store.damaged(this.#groupIdx)) {
      const found = await readManifest(store, folder).catch((error: unknown) => {
        if (isOfDisk(error)) throw error;
      });
      add(folder, found?.manifest, true);
    }
    return recorded;
  }

  /** Makes the folders of a file, and returns its path. */
  async #place(smId: number, path: string): Promise<string> {
    checkPath(path);
    const relative = join(machineFolder(smId), path);
    for (const folder of foldersWithin(relative)) this.#folders.add(folder);
    await this.#store.files.makeFolder(join(this.#side, parentOf(relative)));
    return join(this.#side, relative);
  }

  /**
   * Makes everything durable and adds the checkpoint to the store. Rejects with CHECKPOINT_BAD_MANIFEST,
   * CHECKPOINT_TOO_LARGE, STORAGE_IO, STORAGE_FULL or ABORTED.
   */
  async finish(facts: CheckpointFacts): Promise<StoredCheckpoint> {
    const { files, codec } = this.#store;
    const identified = sealManifest(codec, this.#manifest(facts));
    await writeFile(files, join(this.#side, MANIFEST_NAME), identified.sealed);
    for (const folder of [...this.#folders].toSorted().toReversed())
      await files.syncFolder(join(this.#side, folder));
    await files.syncFolder(this.#side);
    await this.#options.ready;
    if (this.#aborted) throw new GaiosError('ABORTED');
    this.#finished = true;
    const pin = await this.#store.adopt(this.#groupIdx, this.#side, identified);
    pin.release();
    return pin.checkpoint;
  }

  /** Stops writing and removes the side folder. Can be called repeatedly. Has no effect after `finish`. */
  async abort(): Promise<void> {
    if (this.#finished) return;
    this.#aborted = true;
    // Run the removals one after another, so that none is still running when this call resolves. The next writer uses
    // the same folder.
    const remove = (): Promise<void> => this.#store.files.remove(this.#side);
    this.#removing = this.#removing?.then(remove, remove) ?? remove();
    await this.#removing;
  }

  #manifest({ gid, instanceId, checksum, configuration }: CheckpointFacts): Manifest {
    const bySm = (a: { readonly smId: number }, b: { readonly smId: number }): number => a.smId - b.smId;
    const written = this.#written.toSorted(bySm);
    return {
      groupIdx: this.#groupIdx,
      gid,
      instanceId,
      checksum,
      configuration,
      machines: this.#machines.toSorted(bySm),
      files: written,
      bytesTotal: written.reduce((sum, { size }) => sum + size, 0),
    };
  }

  async #measure(file: OpenFile): Promise<{ readonly size: number; readonly sha256: string }> {
    const hash = createHash('sha256');
    const size = await file.size();
    for await (const piece of piecesOf(file, size)) {
      if (this.#aborted) throw new GaiosError('ABORTED');
      hash.update(piece);
      this.#bytesWritten += piece.length;
    }
    return { size, sha256: hash.digest('hex') };
  }

  async #fill(
    file: OpenFile,
    pieces: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  ): Promise<{ readonly size: number; readonly sha256: string }> {
    const hash = createHash('sha256');
    const { syncEveryBytes = SYNC_EVERY_BYTES } = this.#options;
    let size = 0;
    let unsynced = 0;
    const write = async (bytes: Uint8Array): Promise<void> => {
      // Skip the check of free space for a small checkpoint, and let the required space grow with its size. Such a
      // checkpoint lets a node with a nearly full disk delete its log.
      const total = this.#bytesWritten + bytes.length;
      if (total > UNCHECKED_BYTES)
        await checkRoom(
          this.#store.files,
          this.#side,
          Math.max(bytes.length, Math.min(total, syncEveryBytes)),
        );
      const writing = file.write(bytes, size);
      hash.update(bytes);
      await writing;
      size += bytes.length;
      this.#bytesWritten += bytes.length;
      unsynced += bytes.length;
      if (unsynced >= syncEveryBytes) {
        await file.sync();
        unsynced = 0;
      }
      await this.#options.pace?.(bytes.length);
    };
    // Small pieces are combined, since a system call for each of them would dominate the time.
    for await (const piece of gathered(pieces, COPY_BYTES)) {
      if (this.#aborted) throw new GaiosError('ABORTED');
      await write(piece);
    }
    // Check the file's size now, because the log that this checkpoint covers is deleted before anybody reads the file
    // again.
    const stored = await file.size();
    if (stored !== size) {
      const facts = { size, stored };
      throw new GaiosError('STORAGE_IO', `a file has ${stored} of the ${size} bytes that were written`, {
        facts,
      });
    }
    return { size, sha256: hash.digest('hex') };
  }
}

function* readable(pieces: Iterable<Uint8Array>): Generator<Uint8Array> {
  let bytes = 0;
  for (const piece of pieces) {
    bytes += piece.length;
    if (bytes > FRAMEWORK_BYTES_MAX) {
      const facts = { bytes, bytesMax: FRAMEWORK_BYTES_MAX };
      throw new GaiosError('CHECKPOINT_TOO_LARGE', "the framework's state is too large", { facts });
    }
    yield piece;
  }
}
