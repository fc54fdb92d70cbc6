/** A backup as one stream: a tar archive of the files that it would have in a folder. */

import { pipeline, Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { checkPath, join, privateFiles } from '@gaios/checkpoint';
import { GaiosError } from '@gaios/sm-base';
import { reasonOf } from '@gaios/engine/internal';
import { folderWriter } from './folder-writer.ts';
import type { BackupWriter } from './ports.ts';
import { fileOf } from '../adapters/sparse-entry.ts';
import { libraries, loadLibraries } from '../adapters/lazy-libraries.ts';

const ZEROS = new Uint8Array(64 * 1024);
const BLOCK_BYTES = 512;

/**
 * Passes to `send` what `write` puts. A stream cannot take a file back, so one whose source has failed is filled up with
 * zeros. A later file of the same name replaces it, as always in tar, and the list of groups names no other.
 */
export const writeTar = async <T>(
  send: (bytes: Uint8Array) => Promise<void>,
  write: (writer: BackupWriter) => Promise<T>,
): Promise<T> => {
  const { createTarPacker } = libraries.loaded ?? (await loadLibraries());
  const { readable, controller } = createTarPacker();
  const sent = readable.pipeTo(new WritableStream({ write: send }));
  // The packer passes a failure on to whoever writes next.
  const settled = sent.catch(() => {});
  let open: { readonly body: WritableStreamDefaultWriter<Uint8Array>; left: number } | undefined;
  const closeEntry = async (): Promise<void> => {
    if (open === undefined) return;
    for (; open.left > 0; open.left -= ZEROS.length) await open.body.write(ZEROS.subarray(0, open.left));
    await open.body.close();
    open = undefined;
  };
  try {
    const result = await write({
      put: async (name, size, pieces) => {
        await closeEntry();
        open = { body: controller.add({ name, size, type: 'file', mode: 0o600 }).getWriter(), left: size };
        for await (const piece of pieces) {
          // Copied, because the source may read the next piece into the same buffer.
          await open.body.write(new Uint8Array(piece));
          open.left -= piece.length;
        }
        await closeEntry();
      },
      discard: closeEntry,
    });
    controller.finalize();
    await sent;
    return result;
  } catch (error) {
    controller.error(error);
    await settled;
    throw error;
  }
};

/**
 * Unpacks an archive into a new folder, and returns the folder of the backup in it. Also takes what people make of a
 * backup's folder with `tar czf`.
 * @throws GaiosError CHECKPOINT_DAMAGED, CHECKPOINT_BAD_NAME, STORAGE_…, and the GaiosErrors of `input`
 */
export const readTar = async (input: AsyncIterable<Uint8Array>, folder: string): Promise<string> => {
  const writer = folderWriter(folder);
  const archive = new Archive(input);
  await privateFiles.makeFolder(folder);
  try {
    const { createTarDecoder } = libraries.loaded ?? (await loadLibraries());
    const bytes = ReadableStream.from(archive.pieces());
    for await (const { header, body } of bytes.pipeThrough(createTarDecoder({ strict: true }))) {
      const file = fileOf(header, body);
      const name = file.name.replace(/^(\.?\/)+/, '');
      // macOS adds a file `._name` for the attributes of each.
      if (header.type !== 'file' || /^\._[^/]*$/.test(name)) await body.cancel();
      else {
        checkPath(name);
        await writer.discard(name);
        await writer.put(name, file.size, file.pieces);
      }
    }
  } catch (error) {
    throw error instanceof GaiosError ? error : cutOff(reasonOf(error));
  }
  if (!archive.hasEnd) throw cutOff('its end is missing');
  return backupIn(folder);
};

/** An archive of a folder has that folder, and perhaps those above it, in each name. */
const backupIn = async (folder: string): Promise<string> => {
  const [only, ...others] = (await privateFiles.list(folder)).filter((name) => !name.startsWith('._'));
  if (only === undefined || others.length > 0) return folder;
  const inner = join(folder, only);
  if ((await privateFiles.stat(inner))?.kind !== 'folder') return folder;
  const isGroup = (await privateFiles.list(inner)).some((name) => /^\d{15}-/.test(name));
  return isGroup ? folder : backupIn(inner);
};

const cutOff = (why: string): GaiosError =>
  new GaiosError('CHECKPOINT_DAMAGED', `the archive of the backup was cut off, or is damaged: ${why}`);

/** The bytes of an archive. The decoder would take one that ends between two files for a whole one. */
class Archive {
  readonly #input: AsyncIterable<Uint8Array>;
  #tail: Uint8Array = new Uint8Array(0);

  constructor(input: AsyncIterable<Uint8Array>) {
    this.#input = input;
  }

  /** An archive ends with two blocks of zeros. */
  get hasEnd(): boolean {
    return this.#tail.length === 2 * BLOCK_BYTES && this.#tail.every((byte) => byte === 0);
  }

  async *pieces(): AsyncGenerator<Uint8Array> {
    let { head, all } = await peek(this.#input);
    if (head.length === 0) throw new GaiosError('CHECKPOINT_DAMAGED', 'the archive of the backup is empty');
    if (head[0] === 0x1f && head[1] === 0x8b) ({ head, all } = await peek(gunzipped(all)));
    if (head.toString('latin1', 257, 262) !== 'ustar') {
      const detail =
        'the backup is not a tar archive: it is damaged, or was compressed or encrypted by another program';
      throw new GaiosError('CHECKPOINT_DAMAGED', detail);
    }
    for await (const piece of all) {
      this.#tail = Buffer.concat([this.#tail, piece.subarray(-2 * BLOCK_BYTES)]).subarray(-2 * BLOCK_BYTES);
      yield piece;
    }
  }
}

/** Whoever reads the result gets the errors. */
const gunzipped = (input: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> =>
  pipeline(Readable.from(input), createGunzip(), () => {});

/** The first block, and all bytes including it. */
export const peek = async (
  input: AsyncIterable<Uint8Array>,
): Promise<{ readonly head: Buffer; readonly all: AsyncIterable<Uint8Array> }> => {
  const rest = input[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  while (head.length < BLOCK_BYTES) {
    const next = await rest.next();
    if (next.done === true) break;
    head = Buffer.concat([head, next.value]);
  }
  const all = async function* (): AsyncGenerator<Uint8Array> {
    yield head;
    yield* { [Symbol.asyncIterator]: () => rest };
  };
  return { head, all: all() };
};
