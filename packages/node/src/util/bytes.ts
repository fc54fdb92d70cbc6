/** Byte arrays that several parts of the runtime share. */

export const NO_BYTES = new Uint8Array(0);
