/** What clients and shards agree on: the operations, and their results. */

import protobuf from 'protobufjs';

const schema = `
  syntax = "proto3";
  message Write {
    string key = 1;
    optional string value = 2;
    optional uint64 if_version = 3;
    bool append = 4;
  }`;
const message = protobuf.parse(schema).root.lookupType('Write');

/**
 * An operation that sets a key, or deletes it if there is no `value`. With `ifVersion`, it takes effect only if the key
 * has that version.
 */
export interface Write {
  readonly key: string;
  readonly value?: string | undefined;
  readonly ifVersion?: number | undefined;
  /** Adds `value` to the end of the present one. It needs version 2 of the shard. */
  readonly append?: boolean | undefined;
}

export type Written =
  { readonly status: 'ok' | 'conflict'; readonly version: number } | { readonly status: 'invalid' };

/** The version counts the writes to the key. */
export interface Entry {
  readonly version: number;
  readonly value?: string;
}

/** LMDB throws for a long key, and a throw would stall the group. */
export const isKey = (key: unknown): key is string =>
  typeof key === 'string' && /^[^\p{Cc}\p{Cs}]{1,256}$/u.test(key);

export const encode = (write: Write): Uint8Array => message.encode(write).finish();

/** Reads an operation. Returns undefined if the bytes are not a valid one. */
export const decode = (bytes: Uint8Array): Write | undefined => {
  try {
    const write = message.toObject(message.decode(bytes), { longs: Number }) as Write;
    return isKey(write.key) ? write : undefined;
  } catch {
    return undefined;
  }
};
