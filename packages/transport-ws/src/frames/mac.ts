/**
 * The HMAC-SHA256 of a frame. `createHmac` prepares the key again for each frame, which takes longer than to hash a small
 * frame. So a small frame gets the two hashes of RFC 2104 directly, with padded keys that are made once.
 */

import { createHmac, hash, type KeyObject } from 'node:crypto';

const blockBytes = 64;
const digestBytes = 32;
/** Beyond this size, the key's share of the time is too small to be worth a copy of the frame. */
const copiedBytesMax = 8 * 1024;

interface PaddedKeys {
  readonly inner: Uint8Array;
  readonly outer: Uint8Array;
}

const paddedKeys = new WeakMap<KeyObject, PaddedKeys>();
const innerInput = new Uint8Array(blockBytes + copiedBytesMax);
const outerInput = new Uint8Array(blockBytes + digestBytes);

/** The digest comes as a string, since a buffer from `hash` would have memory of its own, outside the pool. */
function sha256(bytes: Uint8Array): Buffer {
  return Buffer.from(hash('sha256', bytes, 'binary'), 'binary');
}

function pad(key: KeyObject): PaddedKeys {
  const bytes = key.export();
  const block = new Uint8Array(blockBytes);
  block.set(bytes.length > blockBytes ? sha256(bytes) : bytes);
  const padded = { inner: block.map((byte) => byte ^ 0x36), outer: block.map((byte) => byte ^ 0x5c) };
  paddedKeys.set(key, padded);
  return padded;
}

export function mac(key: KeyObject, header: Uint8Array, prefix: Uint8Array, body: Uint8Array): Buffer {
  const bodyAt = blockBytes + header.length + prefix.length;
  const end = bodyAt + body.length;
  if (end > innerInput.length)
    return createHmac('sha256', key).update(header).update(prefix).update(body).digest();
  const { inner, outer } = paddedKeys.get(key) ?? pad(key);
  innerInput.set(inner);
  innerInput.set(header, blockBytes);
  innerInput.set(prefix, blockBytes + header.length);
  innerInput.set(body, bodyAt);
  outerInput.set(outer);
  outerInput.set(sha256(innerInput.subarray(0, end)), blockBytes);
  return sha256(outerInput);
}
