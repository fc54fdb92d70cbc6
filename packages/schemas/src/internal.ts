/** `@gaios/schemas/internal`: checks values with a user's schema, for the other packages of Gaios. */
export { encodedFieldOfHandler, markEncodedField } from './encoded-fields.ts';
export { heapLimitBytes, oldHeapBytes } from './heap.ts';
export type { Schema } from './schema.ts';
export { checkUnchanged } from './unchanged.ts';
export { validate } from './validate.ts';
export { isSynchronous } from './zod-promises.ts';
export { fingerprintOfCall } from './fingerprint.ts';
export { processHeap } from './heap-room.ts';
