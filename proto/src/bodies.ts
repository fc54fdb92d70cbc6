/**
 * Writes a message as the one field of its envelope (`Payload` or `GroupMessage`) that is set. The generated code would
 * look for the properties of all kinds, in objects of many shapes.
 */

import protobuf from 'protobufjs/minimal.js';
import { gaios } from '#proto';

interface Encoder {
  readonly encode: (wire: object, writer?: protobuf.Writer) => protobuf.Writer;
}

export interface Body<Kind extends string> {
  /** The property of the envelope that has a message of this kind. */
  readonly body: Uncapitalize<Kind>;
  /** Writes a message that its codec has converted. */
  readonly write: (wire: object, writer: protobuf.Writer) => protobuf.Writer;
}

/** Reads the first tag of an encoded message, so that the field numbers are defined only in the schema. */
export const firstTag = (encoded: protobuf.Writer): number =>
  protobuf.Reader.create(encoded.finish()).uint32();

export const bodyOf = <Kind extends keyof typeof gaios.v1>(envelope: Encoder, kind: Kind): Body<Kind> => {
  const body = `${kind.charAt(0).toLowerCase()}${kind.slice(1)}` as Uncapitalize<Kind>;
  const { encode } = gaios.v1[kind] as Encoder;
  // Found at the first use, since finding all tags would compile every encoder during the import.
  let tag = 0;
  const findTag = (): number => (tag = firstTag(envelope.encode({ [body]: {} })));
  return { body, write: (wire, writer) => encode(wire, writer.uint32(tag || findTag()).fork()).ldelim() };
};
