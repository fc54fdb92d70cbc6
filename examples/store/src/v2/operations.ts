/** The operations of the second version, which have one more field. */

import protobuf from 'protobufjs';
import * as first from '../operations.ts';

const message = first.parseMessage().add(new protobuf.Field('append', 4, 'bool'));

export interface Operation extends first.Operation {
  /** Adds `value` to the end of the present one. It needs version 2 of the shard. */
  readonly append?: boolean | undefined;
}

export const encode = (operation: Operation): Uint8Array => message.encode(operation).finish();

export const decode = (bytes: Uint8Array): Operation | undefined => first.decode(bytes, message);
