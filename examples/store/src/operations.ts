/** What clients and shards agree on: keys, operations, queries, and their results. */

import protobuf from 'protobufjs';

const schema = `
  syntax = "proto3";
  message Operation {
    string key = 1;
    optional string value = 2;
    optional uint64 if_version = 3;
    optional string rename_to = 5;
    RequestId arrival = 6;
    Finish finish = 7;
  }
  message RequestId {
    string from = 1;
    uint64 version = 2;
  }
  message Finish {
    uint64 version = 1;
    bool has_arrived = 2;
  }`;

export const parseMessage = (): protobuf.Type => protobuf.parse(schema).root.lookupType('Operation');
const message = parseMessage();

/** Names one rename for good: the old key, and the version that the rename gave it. */
export interface RequestId {
  readonly from: string;
  readonly version: number;
}

/** With only `key` and `value`, it sets the key. With only `key`, it deletes the key. */
export interface Operation {
  readonly key: string;
  readonly value?: string | undefined;
  /** It takes effect only if the key has this version. */
  readonly ifVersion?: number | undefined;
  /** Begins to rename the key. */
  readonly renameTo?: string | undefined;
  /** The second step of a rename: sets the new key, unless that has a value. */
  readonly arrival?: RequestId | undefined;
  /** The last step of a rename: deletes the old key, or keeps it. */
  readonly finish?: { readonly version: number; readonly hasArrived: boolean } | undefined;
}

/** `busy`: the key is being renamed. */
export type Written =
  { readonly status: 'ok' | 'conflict' | 'busy'; readonly version: number } | { readonly status: 'invalid' };

/** The version counts the changes of the key. */
export interface Entry {
  readonly version: number;
  readonly value?: string;
  readonly renamingTo?: string;
}

/** Each bucket numbers its changes from 1. `kept` ends a rename whose new key had a value. */
export interface Change {
  readonly number: number;
  readonly kind: 'set' | 'deleted' | 'renaming' | 'renamed' | 'kept';
  readonly key: string;
  readonly version: number;
}

/**
 * A key gives its `Entry`. `last` gives the number of a bucket's last change, and `changes` some of those after a number.
 * `renames` gives some keys that are being renamed.
 */
export type Query =
  | string
  | { readonly kind: 'last'; readonly bucket: string }
  | { readonly kind: 'changes'; readonly bucket: string; readonly after: number }
  | { readonly kind: 'renames' };

/** Several rows must fit into a page of a slot. */
export const VALUE_LENGTH_MAX = 65_536;

/** LMDB throws for a long key, and a throw would stall the group. A key begins with its bucket, so not with a slash. */
export const isKey = (key: unknown): key is string =>
  typeof key === 'string' && /^(?!\/)[^\p{Cc}\p{Cs}]{1,256}$/u.test(key);

/** The key of a handle. So `photos/cat.jpg` and `photos/dog.jpg` are in the same slot, and stay together. */
export const bucketOf = (key: string): string => key.split('/', 1)[0] as string;

export const encode = (operation: Operation): Uint8Array => message.encode(operation).finish();

/** Reads an operation. Returns undefined if the bytes are not a valid one. */
export const decode = (bytes: Uint8Array, type = message): Operation | undefined => {
  try {
    const operation = type.toObject(type.decode(bytes), { longs: Number }) as Operation;
    const { key, value = '', renameTo = key, arrival } = operation;
    const keys = arrival ? [key, renameTo, arrival.from] : [key, renameTo];
    const hasVersion = (arrival?.version ?? 0) > 0 || arrival === undefined;
    return keys.every(isKey) && hasVersion && value.length <= VALUE_LENGTH_MAX ? operation : undefined;
  } catch {
    return undefined;
  }
};
