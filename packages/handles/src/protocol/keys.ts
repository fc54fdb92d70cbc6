/** Maps keys to groups. Users' data is where this function put it, so it never changes. */

import { SLOTS_PER_GROUP } from '@gaios/sm-base/internal';

export const GROUPS_MAX = 65_536;

const POLYNOMIAL = 0xedb8_8320;
const utf8 = new TextEncoder();

/** The remainder of each byte. A derived key comes from a caller, who can make it as large as an argument. */
const REMAINDERS = Int32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? POLYNOMIAL : 0);
  return crc;
});

const withByte = (crc: number, byte: number): number =>
  (crc >>> 8) ^ (REMAINDERS[(crc ^ byte) & 0xff] as number);

/** Returns the group to which a key belongs: the CRC-32 (as in zlib) of the key's UTF-8, modulo `groups`. */
export const groupOfKey = (key: string, groups: number): number => {
  let [crc, at] = [-1, 0];
  // ASCII is its own UTF-8, and encoding a short key would take longer than all the rest.
  const ascii = typeof key === 'string' ? key.length : -1;
  for (; at < ascii && key.charCodeAt(at) < 0x80; at++) crc = withByte(crc, key.charCodeAt(at));
  if (at !== ascii)
    for (const bytes = utf8.encode(key); at < bytes.length; at++) crc = withByte(crc, bytes[at] as number);
  return (~crc >>> 0) % groups;
};

/** The slot of a key, for a class with this `static groups`. It begins in the group `slot % groups`. */
export const slotOfKey = (key: string, groups: number): number => groupOfKey(key, groups * SLOTS_PER_GROUP);

/** A key as `gaios top` shows it. The protocol of clients does not keep a lone surrogate. */
export const shortKey = (key: string): string => key.slice(0, 128).replace(/\p{Cs}/gu, '\uFFFD');
