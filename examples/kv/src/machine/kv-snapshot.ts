/**
 * Encodes the entries for checkpoints: for each one the lengths of key and value, then both, in the order of creation.
 */

const HEAD_BYTES = 8;
/** Small entries are joined into pieces of about this size. */
const PIECE_BYTES = 64 * 1024;

// oxlint-disable-next-line typescript/require-await -- the callers need an async iterable
export async function* encodeEntries(
  entries: Iterable<readonly [key: Buffer, value: Buffer]>,
): AsyncGenerator<Uint8Array> {
  let pieces: Buffer[] = [];
  let bytes = 0;
  for (const [key, value] of entries) {
    const head = Buffer.alloc(HEAD_BYTES);
    head.writeUInt32BE(key.length, 0);
    head.writeUInt32BE(value.length, 4);
    pieces.push(head, key, value);
    bytes += HEAD_BYTES + key.length + value.length;
    if (bytes < PIECE_BYTES) continue;
    yield Buffer.concat(pieces);
    pieces = [];
    bytes = 0;
  }
  if (bytes > 0) yield Buffer.concat(pieces);
}

/** Keys and values are views of larger buffers. @throws RangeError if the bytes end within an entry */
export async function* decodeEntries(
  pieces: AsyncIterable<Uint8Array>,
): AsyncGenerator<readonly [key: Buffer, value: Buffer]> {
  let held: Buffer[] = [];
  let bytes = 0;
  // A large value arrives in many pieces. Join them only once, when the entry is complete.
  let wanted = HEAD_BYTES;
  for await (const piece of pieces) {
    held.push(Buffer.from(piece));
    bytes += piece.length;
    if (bytes < wanted) continue;
    let rest = Buffer.concat(held, bytes);
    for (wanted = sizeAt(rest); rest.length >= wanted; wanted = sizeAt(rest)) {
      const keyEnd = HEAD_BYTES + rest.readUInt32BE(0);
      yield [rest.subarray(HEAD_BYTES, keyEnd), rest.subarray(keyEnd, wanted)];
      rest = rest.subarray(wanted);
    }
    held = [rest];
    bytes = rest.length;
  }
  if (bytes > 0) throw new RangeError(`the checkpoint ends within an entry; ${bytes} bytes are left over`);
}

const sizeAt = (rest: Buffer): number =>
  rest.length < HEAD_BYTES ? HEAD_BYTES : HEAD_BYTES + rest.readUInt32BE(0) + rest.readUInt32BE(4);
