/**
 * Builds a small frame together with its WebSocket header (RFC 6455, section 5.2), so that the socket gets one buffer.
 * `ws.send` passes the header and the data as two writes, which Node.js has to queue and to join again.
 */

import { Buffer } from 'node:buffer';
import { frameBytesOf, writeFrame, type FrameFields } from './frame.ts';

/** The first byte of a message that is binary, and is not split into fragments. */
const wholeBinary = 0x82;
const maskedFlag = 0x80;
const maskBytes = 4;
/** This value in place of a length says that the length follows in two bytes. */
const lengthFollows = 126;

/**
 * Returns the whole WebSocket message for a frame of less than 64 KiB. The side that has dialled must mask its messages.
 * It uses a mask of zeros, which leaves the bytes as they are (dial.ts). The message is built in `memory`, if that is
 * given and large enough.
 */
export function sealMessage(fields: FrameFields, isMasked: boolean, memory?: Buffer): Buffer {
  const length = frameBytesOf(fields);
  const maskAt = length < lengthFollows ? 2 : 4;
  const frameAt = isMasked ? maskAt + maskBytes : maskAt;
  const size = frameAt + length;
  const message =
    memory !== undefined && size <= memory.length ? memory.subarray(0, size) : Buffer.allocUnsafe(size);
  message[0] = wholeBinary;
  message[1] = Math.min(length, lengthFollows) | (isMasked ? maskedFlag : 0);
  if (length >= lengthFollows) message.writeUInt16BE(length, 2);
  if (isMasked) message.writeUInt32BE(0, maskAt);
  writeFrame(message, frameAt, fields);
  return message;
}
