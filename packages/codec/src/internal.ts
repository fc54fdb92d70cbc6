/** `@gaios/codec/internal`: for the other packages of Gaios. It may change in any release. */
export { decodeArgument, decodeLoggedState } from './decode.ts';
export { Encoded } from './encoded.ts';
export { KeyBudget } from './key-budget.ts';
export { measurePinned } from './encode-pieces.ts';
export { LargeMap } from './large-map.ts';
export type { KeptEntries, Pinned } from './lazy.ts';
export { isProneToShortWrite, SHORT_WRITE_BYTES_MIN, showsShortWrite } from './short-writes.ts';
export { countExactFits } from './text.ts';
