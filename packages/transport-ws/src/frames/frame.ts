/**
 * The frame around each payload. One binary WebSocket message is one frame:
 *
 *   0   version (1)
 *   1   type: 1 payload, 2 urgent payload, 3 chunk of a payload
 *   2   sequence number, 6 bytes: 0, 1, 2 … per connection and direction. It reveals replayed, lost and reordered
 *       frames. 2^48 frames outlast any connection.
 *   8   CRC-32 over bytes 0 … 7 and the body, against accidents
 *   12  with a shared secret and without TLS, which is only for peers of wire version 1:
 *       the first 16 bytes of HMAC-SHA256 over bytes 0 … 11 and the body, with a
 *       key for this connection and direction (handshake.ts)
 *   …   body
 *
 * All numbers are big-endian. Every frame is authenticated and not only the handshake, because it costs little: 3 to 4
 * µs for a small frame and 150 µs for 256 KiB (Node 20, one slow core), and a turn sends one frame to a peer. With TLS
 * there is no MAC, because TLS has its own. Unauthenticated loopback connections have only the CRC.
 */

import { createHmac, timingSafeEqual, type KeyObject } from 'node:crypto';
import zlib from 'node:zlib';

export const frameVersion = 1;

export const frameTypes = { payload: 1, urgent: 2, chunk: 3 } as const;

/** Bytes 0 … 11. */
export const plainHeaderBytes = 12;
/** 128 bits. Forging a MAC takes 2^127 tries on average, and each failure ends the connection. */
const macBytes = 16;
const crcAt = 8;
const sequenceAt = 2;
const sequenceBytes = 6;

/** Upper limit for everything in a frame but the body, bytes. */
export const frameOverheadBytesMax = 64;

export interface FrameFields {
  readonly type: number;
  readonly sequence: number;
  /** Default: the present version. */
  readonly version?: number;
  /** Sent between header and body, and authenticated like the body. */
  readonly prefix?: Uint8Array | undefined;
  readonly body: Uint8Array;
  readonly key?: KeyObject | undefined;
}

/** Everything before the body: header and prefix. It is separate so that a large body need not be copied. */
export function sealHeader(fields: FrameFields): Buffer {
  const header = Buffer.allocUnsafe(headerBytes(fields.key) + (fields.prefix?.length ?? 0));
  writeHeader(header, fields);
  return header;
}

/** A whole frame. The fields are not checked, so that tests can make invalid frames. */
export function sealFrame(fields: FrameFields): Buffer {
  const bodyAt = headerBytes(fields.key) + (fields.prefix?.length ?? 0);
  const frame = Buffer.allocUnsafe(bodyAt + fields.body.length);
  writeHeader(frame, fields);
  frame.set(fields.body, bodyAt);
  return frame;
}

function headerBytes(key: KeyObject | undefined): number {
  return plainHeaderBytes + (key ? macBytes : 0);
}

function writeHeader(frame: Buffer, fields: FrameFields): void {
  const { type, sequence, version = frameVersion, prefix, body, key } = fields;
  frame[0] = version;
  frame[1] = type;
  frame.writeUIntBE(sequence, sequenceAt, sequenceBytes);
  let checksum = startChecksum(frame);
  if (prefix) {
    frame.set(prefix, headerBytes(key));
    checksum = continued(prefix, checksum);
  }
  frame.writeUInt32BE(continued(body, checksum), crcAt);
  if (key) frame.set(macOf(key, frame, body, prefix), plainHeaderBytes);
}

/** Unused HMACs, by key. They are made in batches, since making one takes several times as long with cold CPU caches. */
const spareHmacs = new WeakMap<KeyObject, ReturnType<typeof createHmac>[]>();
const HMAC_BATCH = 16;

function newHmac(key: KeyObject): ReturnType<typeof createHmac> {
  const spare = spareHmacs.get(key)?.pop();
  if (spare !== undefined) return spare;
  spareHmacs.set(
    key,
    Array.from({ length: HMAC_BATCH }, () => createHmac('sha256', key)),
  );
  return newHmac(key);
}

/** The truncated HMAC-SHA256 of the plain header of `frame`, the prefix and the body. */
function macOf(key: KeyObject, frame: Uint8Array, body: Uint8Array, prefix?: Uint8Array): Buffer {
  const hmac = newHmac(key).update(frame.subarray(0, plainHeaderBytes));
  if (prefix) hmac.update(prefix);
  // The digest comes as a string, since its buffer would have memory of its own, outside the pool.
  return Buffer.from(hmac.update(body).digest('binary').slice(0, macBytes), 'binary');
}

/** zlib treats an empty buffer without memory as a request to start anew. */
function continued(bytes: Uint8Array, checksum: number): number {
  return bytes.length === 0 ? checksum : zlib.crc32(bytes, checksum);
}

const start = Buffer.alloc(crcAt);

/** The CRC of bytes 0 … 7. They are copied one by one, because a view for each frame costs more, as does `copy`. */
function startChecksum(frame: Buffer): number {
  for (let at = 0; at < crcAt; at++) start[at] = frame[at]!;
  return zlib.crc32(start);
}

/** `websocket`: the message violates the WebSocket protocol or the limits set for it. */
export type FrameFault =
  'truncated' | 'version' | 'crc' | 'mac' | 'sequence' | 'type' | 'size' | 'chunk' | 'websocket';

export type OpenedFrame =
  | { readonly ok: true; readonly type: number; readonly body: Buffer }
  | { readonly ok: false; readonly fault: FrameFault };

/** Opens the frames of one connection and direction. */
export class FrameOpener {
  readonly #key: KeyObject | undefined;
  readonly #headerBytes: number;
  #sequence = 0;

  constructor(key?: KeyObject) {
    this.#key = key;
    this.#headerBytes = headerBytes(key);
  }

  /** `rest` is a second fragment in its own memory, so that a large body need not be copied. The body is a view. */
  open(begin: Buffer, rest?: Buffer): OpenedFrame {
    const isApart = rest !== undefined && begin.length === this.#headerBytes;
    const frame = rest === undefined || isApart ? begin : Buffer.concat([begin, rest]);
    if (frame.length < this.#headerBytes) return { ok: false, fault: 'truncated' };
    if (frame[0] !== frameVersion) return { ok: false, fault: 'version' };
    const body = isApart ? rest : frame.subarray(this.#headerBytes);
    if (continued(body, startChecksum(frame)) !== frame.readUInt32BE(crcAt))
      return { ok: false, fault: 'crc' };
    if (this.#key && !this.#authentic(this.#key, frame, body)) return { ok: false, fault: 'mac' };
    if (frame.readUIntBE(sequenceAt, sequenceBytes) !== this.#sequence)
      return { ok: false, fault: 'sequence' };
    this.#sequence++;
    return { ok: true, type: frame[1]!, body };
  }

  #authentic(key: KeyObject, frame: Buffer, body: Buffer): boolean {
    const expected = macOf(key, frame, body);
    return timingSafeEqual(expected, frame.subarray(plainHeaderBytes, this.#headerBytes));
  }
}
