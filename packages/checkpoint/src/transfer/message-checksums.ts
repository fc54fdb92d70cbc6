/** Checksums for the messages of a transfer. They cover the header fields as well as the data. */

import zlib from 'node:zlib';
import type { CheckpointMessageOf } from './messages.ts';

type SendFile = CheckpointMessageOf<'SendFile'>;
type BlockHashes = CheckpointMessageOf<'BlockHashes'>;

const FLAGS = { begin: 1, ing: 2, end: 3 } as const;

/**
 * Continues a CRC over more bytes. Empty arrays are skipped, because zlib's `crc32` restarts at the initial value if it
 * gets an empty buffer without memory.
 */
const continued = (crc: number, bytes: Uint8Array): number =>
  bytes.length === 0 ? crc : zlib.crc32(bytes, crc);

const crcOf = (numbers: readonly number[], ...parts: readonly Uint8Array[]): number => {
  const header = new Float64Array(numbers);
  let crc = zlib.crc32(new Uint8Array(header.buffer));
  for (const part of parts) crc = continued(crc, part);
  return crc;
};

export const chunkCrc = (chunk: Omit<SendFile, 'crc'>): number => {
  const { transfer, seq, flag, fileIdx, offset, length, kept, encoding, data } = chunk;
  const numbers = [transfer, seq, FLAGS[flag], fileIdx, offset, length, kept.length];
  return crcOf([...numbers, encoding === 'deflate' ? 1 : 0, data.length], kept, data);
};

export const hashesCrc = ({ transfer, fileIdx, block, hashes }: Omit<BlockHashes, 'crc'>): number =>
  crcOf([transfer, fileIdx, block, hashes.length], hashes);
