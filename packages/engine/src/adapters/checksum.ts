/** The chained checksum of a log: the CRC-32 of a value, continued from the checksum before it. */

import zlib from 'node:zlib';

export const chainChecksum = (checksum: number, value: Uint8Array): number => zlib.crc32(value, checksum);
