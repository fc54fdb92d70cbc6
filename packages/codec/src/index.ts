/** `@gaios/codec`: JavaScript values as CBOR (RFC 8949) and back. README.md describes the format. */
export { decodeState, decodeValue } from './decode.ts';
export { encodeState, encodeValue } from './encode.ts';
export { VALUE_BYTES_MAX, VALUE_DEPTH_MAX } from './format.ts';
