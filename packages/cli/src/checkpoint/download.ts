/** Receives one checkpoint from an admin port (`/checkpoint/fetch`), and compares each file with its hash. */

import { createHash } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { GaiosError } from '@gaios/sm-base';
import { MANIFEST_BYTES_MAX, nodeFiles as files, unsealManifest } from '@gaios/checkpoint';
import type { IdentifiedManifest, ManifestFile } from '@gaios/checkpoint';
import { manifestCodec } from '@gaios/proto';
import type { AdminClient } from '../admin-client.ts';
import { CliError } from '../failure.ts';
import { storeCheckpoint, type OnBytes } from './read.ts';
import { ahead, isLevel } from './select.ts';

export interface DownloadOptions {
  readonly groupIdx: number;
  readonly id: string;
  /** The new folder of the checkpoint. */
  readonly target: string;
  readonly signal: AbortSignal;
  /** How long the node may be silent, ms. */
  readonly timeoutMs: number;
  readonly onBytes: OnBytes;
}

/**
 * The names of the files come from the manifest, which `unsealManifest` refuses if one could leave the folder.
 * @throws CliError; GaiosError CHECKPOINT_DAMAGED, …_AHEAD, …_BAD_NAME, …_BAD_MANIFEST, …_TOO_LARGE; STORAGE_…
 */
export const downloadCheckpoint = async (
  client: AdminClient,
  options: DownloadOptions,
): Promise<IdentifiedManifest> => {
  const { groupIdx, id, target } = options;
  const response = await client.download('/checkpoint/fetch', { group: groupIdx, id }, options);
  try {
    const body = new Body(response, client.address);
    const pieces: Uint8Array[] = [];
    for await (const piece of body.take(manifestBytes(response, client.address))) pieces.push(piece);
    const received = unsealManifest(manifestCodec, Buffer.concat(pieces));
    const { manifest } = received;
    if (received.id !== id || manifest.groupIdx !== groupIdx)
      throw damaged(client, options, 'its manifest belongs to another checkpoint');
    if (!isLevel(manifest)) throw ahead({ groupIdx, id, manifest });
    const verified = async function* (file: ManifestFile): AsyncGenerator<Uint8Array> {
      const hash = createHash('sha256');
      for await (const piece of body.take(file.size)) {
        hash.update(piece);
        yield piece;
      }
      if (hash.digest('hex') !== file.sha256)
        throw damaged(client, options, `${file.path} of machine ${file.smId} does not match its hash`);
    };
    await storeCheckpoint(files, received, verified, target, options);
    return received;
  } finally {
    response.destroy();
  }
};

const manifestBytes = ({ headers }: IncomingMessage, address: string): number => {
  const bytes = Number(headers['gaios-manifest-bytes']);
  if (Number.isInteger(bytes) && bytes > 0 && bytes <= MANIFEST_BYTES_MAX) return bytes;
  throw new CliError(`${address} did not answer with a checkpoint`);
};

const damaged = ({ address }: AdminClient, { groupIdx, id }: DownloadOptions, why: string): GaiosError =>
  new GaiosError('CHECKPOINT_DAMAGED', `group ${groupIdx} from ${address}: ${why}`, {
    facts: { groupIdx, id },
  });

/** Cuts an answer into parts of known lengths. */
class Body {
  readonly #chunks: AsyncIterator<Buffer, undefined>;
  readonly #address: string;
  #rest: Uint8Array = new Uint8Array(0);

  constructor(response: AsyncIterable<Buffer, undefined>, address: string) {
    this.#chunks = response[Symbol.asyncIterator]();
    this.#address = address;
  }

  async *take(length: number): AsyncGenerator<Uint8Array> {
    for (let left = length; left > 0;) {
      if (this.#rest.length === 0) this.#rest = await this.#next();
      const piece = this.#rest.subarray(0, left);
      this.#rest = this.#rest.subarray(piece.length);
      left -= piece.length;
      yield piece;
    }
  }

  async #next(): Promise<Buffer> {
    const chunk = await this.#chunks.next().then(
      ({ value }) => value,
      () => undefined,
    );
    if (chunk !== undefined) return chunk;
    throw new CliError(`the connection to ${this.#address} ended before the checkpoint was complete`);
  }
}
