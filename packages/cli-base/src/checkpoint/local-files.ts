/**
 * Reads the files of a checkpoint from the disk, if the node that sends them runs on this host. That saves the node reading
 * and encrypting them. Their hashes are checked as usual.
 */

import type { IncomingHttpHeaders } from 'node:http';
import { join, machineFolder, nodeFiles, piecesOf, type ManifestFile } from '@gaios/checkpoint';
import { folderIdOf } from '@gaios/backups/internal';

/** The node's answer, which has the same files in the same order. */
export interface Download {
  take(length: number): AsyncIterable<Uint8Array>;
}

/** A smaller checkpoint is in the buffers of the socket already. */
const LOCAL_BYTES_MIN = 4 * 2 ** 20;
const PIECE_BYTES = 2 ** 20;
/**
 * The node keeps the checkpoint only while its answer is open, and both sides close an answer that nobody reads. So this
 * much of it is read and dropped, once in this time.
 */
export const KEEP_ALIVE = { bytes: 4 * 2 ** 20, everyMs: 1_000 };

/** The folder that the headers of a download name, if this process sees that very folder at its path. */
export const localFolderOf = async (headers: IncomingHttpHeaders): Promise<string | undefined> => {
  const { 'gaios-folder': named, 'gaios-folder-id': id } = headers;
  if (
    typeof named !== 'string' ||
    id === undefined ||
    !(Number(headers['content-length']) >= LOCAL_BYTES_MIN)
  )
    return undefined;
  const folder = Buffer.from(named, 'base64').toString();
  return (await folderIdOf(folder)) === id ? folder : undefined;
};

export class LocalFiles {
  readonly #folder: string;
  readonly #download: Download;
  readonly #nowMs: () => number;
  /** The bytes that were read from the disk, and are still to come in the download. */
  #aheadBytes = 0;
  #keptAliveMs: number;

  constructor(folder: string, download: Download, nowMs: () => number = () => performance.now()) {
    this.#folder = folder;
    this.#download = download;
    this.#nowMs = nowMs;
    this.#keptAliveMs = nowMs();
  }

  /** As `OpenCheckpoint.read`. What cannot be read from the disk comes from the download. */
  async *read({
    smId,
    path,
    size,
  }: Pick<ManifestFile, 'smId' | 'path' | 'size'>): AsyncGenerator<Uint8Array> {
    let left = size;
    for await (const piece of readable(join(this.#folder, machineFolder(smId), path), size)) {
      left -= piece.length;
      this.#aheadBytes += piece.length;
      yield piece;
      if (this.#nowMs() - this.#keptAliveMs >= KEEP_ALIVE.everyMs) await this.#keepAlive();
    }
    if (left === 0) return;
    await this.#drop(this.#aheadBytes);
    yield* this.#download.take(left);
  }

  async #keepAlive(): Promise<void> {
    // A download that has failed matters only if the disk fails too, and then it fails again.
    await this.#drop(Math.min(this.#aheadBytes, KEEP_ALIVE.bytes)).catch(() => {});
    this.#keptAliveMs = this.#nowMs();
  }

  async #drop(bytes: number): Promise<void> {
    for await (const piece of this.#download.take(bytes)) this.#aheadBytes -= piece.length;
  }
}

/** The pieces of a file up to its first error. The user may lack the permission, or the node may have moved the folder. */
async function* readable(path: string, size: number): AsyncGenerator<Uint8Array> {
  const file = await nodeFiles.open(path, 'read').catch(() => undefined);
  if (file === undefined) return;
  try {
    yield* piecesOf(file, size, PIECE_BYTES);
  } catch {
    // The caller reads the rest from the download.
  } finally {
    await file.close().catch(() => {});
  }
}
