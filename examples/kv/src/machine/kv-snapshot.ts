/**
 * Encodes the state for checkpoints, as records: the lengths of key and value, then both. The highest byte of the first
 * length is the kind of the record. A state without deadlines has only records of kind 0, as in the first release.
 */

export type SnapshotRecord =
  | { readonly kind: 'value'; readonly key: Buffer; readonly value: Buffer }
  | { readonly kind: 'deadline'; readonly key: Buffer; readonly atMs: number }
  | { readonly kind: 'clock'; readonly atMs: number };

/** The first release takes the other kinds for keys of gigabytes, and so refuses the snapshot as incomplete. */
const KINDS = { value: 0, deadline: 0xff, clock: 0xfe } as const;

const HEAD_BYTES = 8;
/** Small entries are joined into pieces of about this size. */
const PIECE_BYTES = 64 * 1024;

// oxlint-disable-next-line typescript/require-await -- the callers need an async iterable
export async function* encodeEntries(records: Iterable<SnapshotRecord>): AsyncGenerator<Uint8Array> {
  let pieces: Buffer[] = [];
  let bytes = 0;
  for (const record of records) {
    const key = record.kind === 'clock' ? Buffer.alloc(0) : record.key;
    const value = record.kind === 'value' ? record.value : Buffer.from(String(record.atMs));
    const head = Buffer.alloc(HEAD_BYTES);
    head[0] = KINDS[record.kind];
    head.writeUIntBE(key.length, 1, 3);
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

/** Keys and values are views of larger buffers. @throws RangeError if a record is incomplete or of an unknown kind */
export async function* decodeEntries(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<SnapshotRecord> {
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
      const keyEnd = HEAD_BYTES + rest.readUIntBE(1, 3);
      yield recordOf(rest[0], rest.subarray(HEAD_BYTES, keyEnd), rest.subarray(keyEnd, wanted));
      rest = rest.subarray(wanted);
    }
    held = [rest];
    bytes = rest.length;
  }
  if (bytes > 0) throw new RangeError(`the checkpoint ends within an entry; ${bytes} bytes are left over`);
}

const sizeAt = (rest: Buffer): number =>
  rest.length < HEAD_BYTES ? HEAD_BYTES : HEAD_BYTES + rest.readUIntBE(1, 3) + rest.readUInt32BE(4);

const recordOf = (kind: number | undefined, key: Buffer, value: Buffer): SnapshotRecord => {
  if (kind === KINDS.value) return { kind: 'value', key, value };
  if (kind === KINDS.deadline) return { kind: 'deadline', key, atMs: Number(value.toString()) };
  if (kind === KINDS.clock) return { kind: 'clock', atMs: Number(value.toString()) };
  throw new RangeError(`the checkpoint has a record of kind ${kind}, which needs a later version`);
};
