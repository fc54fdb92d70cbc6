/**
 * Encodes `SendFile` messages, which carry parts of files. The generated code would copy the data four times and leave
 * 1 MiB of garbage for a part of 256 KiB: it doubles its buffer, moves the data to insert the length, and copies the
 * result. Here the data is copied once, into the final payload. The encoding is equivalent, since protobuf allows
 * fields in any order: the data comes last.
 */

import type { CheckpointMessageOf } from '@gaios/checkpoint';
import protobuf from 'protobufjs/minimal.js';
import { gaios } from '#proto';
import { nodeRows } from './node-rows.ts';

/** The tags of `Payload.send_file` and `SendFile.data` in the schema, with the wire type 2 (length-delimited). */
const SEND_FILE_TAG = (14 << 3) | 2;
const DATA_TAG = (10 << 3) | 2;

export const encodeChunk = (message: CheckpointMessageOf<'SendFile'>): Uint8Array => {
  const { data } = message;
  const { codec } = nodeRows.SendFile;
  const { data: _last, ...wire }: gaios.v1.SendFile.$Properties = codec.encode?.(message) ?? message;
  const head = gaios.v1.SendFile.encode(wire).uint32(DATA_TAG).uint32(data.length).finish();
  const length = head.length + data.length;
  const envelope = protobuf.Writer.create().uint32(SEND_FILE_TAG).uint32(length).finish();
  return Buffer.concat([envelope, head, data]);
};
