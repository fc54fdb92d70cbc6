/** `@gaios/codec`: JavaScript values as CBOR (RFC 8949) and back. README.md describes the format. */
export { decodeArgument, decodeState, decodeValue } from './decoding/decode.ts';
export { PieceDecoder, type Reading } from './decoding/decode-pieces.ts';
export { encodePooled, encodeState, encodeValue } from './encode.ts';
export { encodeInPieces, measureState, type MeasuredState } from './encode-pieces.ts';
export type { Inspector } from './encoder.ts';
export { ENTRIES_MAX, VALUE_BYTES_MAX, VALUE_DEPTH_MAX, type Container } from './format.ts';
export { kindOf } from './kinds.ts';
export { LazyArray, LazyBytes } from './lazy.ts';
export { pathOf, stepOf } from './path.ts';
export { dateOfText, textOfDate } from './date-text.ts';
