/**
 * Encodes the messages that carry parts of files or of payloads. The generated code would copy the data four times and leave
 * 1 MiB of garbage for a part of 256 KiB: it doubles its buffer, moves the data to insert the length, and copies the
 * result. Here the data is copied once, into the final payload. The encoding is equivalent, since protobuf allows
 * fields in any order: the data comes last.
 */

import type { CheckpointMessageOf } from '@gaios/checkpoint';
import protobuf from 'protobufjs/minimal.js';
import { gaios } from '#proto';
import type { FlowMessageOf } from './node-messages/links.ts';
import { nodeRows } from './node-rows.ts';

/** The tags of these messages in `Payload`, and of their `data`, with the wire type 2 (length-delimited). */
const TAGS = { SendFile: (14 << 3) | 2, Fragment: (33 << 3) | 2 };
const DATA_TAG = (10 << 3) | 2;

export const encodeChunk = (
  message: CheckpointMessageOf<'SendFile'> | FlowMessageOf<'Fragment'>,
): Uint8Array => {
  const { kind, data } = message;
  const { data: _last, ...wire }: { readonly data?: unknown } =
    nodeRows[kind].codec.encode?.(message) ?? message;
  const head = gaios.v1[kind].encode(wire).uint32(DATA_TAG).uint32(data.length).finish();
  const length = head.length + data.length;
  const envelope = protobuf.Writer.create().uint32(TAGS[kind]).uint32(length).finish();
  return Buffer.concat([envelope, head, data]);
};
