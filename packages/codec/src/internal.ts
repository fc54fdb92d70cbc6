/** `@gaios/codec/internal`: for the other packages of Gaios. It may change in any release. */
export { decodeArgumentExcept, decodeExcept, decodeLoggedState } from './decoding/decode.ts';
export { encodeOwn, encodeParsed, encodeTree } from './encode.ts';
export { Encoded } from './encoded.ts';
export { KeyBudget } from './decoding/key-budget.ts';
export { measurePinned } from './encode-pieces.ts';
export { LargeMap } from './large-map.ts';
export { partsOf, type KeptEntries, type Pinned } from './lazy.ts';
export { countExactFits, WRITE_LOOP_MAX } from './text.ts';
export { INITIAL_BYTES } from './writer.ts';
export { OBSERVER } from './kinds.ts';
