/**
 * Checks what a state machine hands over for a checkpoint. It may be plain JavaScript, and a wrong shape would be stored
 * as garbage that matches its hash. Each check throws an error that says what was expected.
 */

import type { CheckpointFiles, Snapshot, StateMachine } from '@gaios/sm-base';

const has = (value: unknown, method: PropertyKey): boolean =>
  typeof value === 'object' && value !== null && typeof Reflect.get(value, method) === 'function';

/** Names the type and never the content, which belongs to the user. */
const typeOf = (value: unknown): string => {
  if (value === undefined || value === null || typeof value === 'number') return String(value);
  if (has(value, 'then')) return 'a promise';
  const type = typeof value === 'object' ? Object.prototype.toString.call(value).slice(8, -1) : typeof value;
  return `a value of type ${type}`;
};

const wrong = (expected: string, got: unknown): TypeError =>
  new TypeError(`${expected}, but got ${typeOf(got)}`);

/** Nobody waits for this result. If it is a promise that rejects, the process must not end. */
export const ignore = (result: unknown): void => void Promise.resolve(result).catch(() => {});

/** Releases the snapshot if it is refused, since it may keep old versions of the state alive. */
export const checkSnapshot = (snapshot: Snapshot): Snapshot => {
  const bytes: unknown = (snapshot as Partial<Snapshot> | undefined)?.bytes;
  const isPieces = has(bytes, Symbol.asyncIterator) || has(bytes, Symbol.iterator);
  if (isPieces && !ArrayBuffer.isView(bytes)) {
    return {
      bytes: bytes as Snapshot['bytes'],
      abort: () => ignore(snapshot.abort()),
      comparable: () => (has(snapshot, 'comparable') ? snapshot.comparable?.() : undefined),
    };
  }
  ignore(Promise.resolve(snapshot).then((refused) => refused.abort()));
  throw bytes === undefined
    ? wrong('beginSnapshot must return { bytes, abort } at once', snapshot)
    : wrong('`bytes` of a snapshot must be an iterable of Uint8Array', bytes);
};

/** Throws unless a piece of a snapshot is an array of bytes. `instanceof` would fail for arrays of another realm. */
export const checkPiece = (piece: Uint8Array): Uint8Array => {
  if (ArrayBuffer.isView(piece) && piece.BYTES_PER_ELEMENT === 1) return piece;
  throw wrong('each piece of a snapshot must be a Uint8Array or Buffer', piece);
};

/** Returns a copy with sorted names, which the state machine can no longer change. */
export const checkFiles = (state: CheckpointFiles | undefined): CheckpointFiles => {
  if (typeof state !== 'object' || state === null)
    throw wrong('getCheckpointState must return { directory, files }', state);
  const { directory, files, instanceId, immutable = [], comparable } = state;
  if (typeof directory !== 'string')
    throw wrong('`directory` of getCheckpointState must be a path', directory);
  if (!has(files, Symbol.iterator)) throw wrong('`files` of getCheckpointState must be an array', files);
  const names = [...files];
  for (const name of names) {
    if (typeof name !== 'string') throw wrong('each of `files` of getCheckpointState must be a path', name);
  }
  if (new Set(names).size < names.length)
    throw new TypeError('`files` of getCheckpointState names a file twice');
  if (!has(immutable, Symbol.iterator))
    throw wrong('`immutable` of getCheckpointState must be an array', immutable);
  const checked = {
    directory,
    files: names.toSorted(),
    immutable: [...immutable],
    comparable: comparable !== false,
  };
  return instanceId === undefined || instanceId === null
    ? checked
    : { ...checked, instanceId: checkInstanceId('`instanceId` of getCheckpointState', instanceId) };
};

/** The last instance that the state machine's own state contains. Nothing, and -1 as in phxpaxos, mean 0. */
export const instanceOf = (machine: StateMachine, groupIdx: number): number =>
  checkInstanceId('the result of getCheckpointInstanceId', machine.getCheckpointInstanceId(groupIdx) ?? 0);

/** Database drivers return large integers as bigints or digits. */
const checkInstanceId = (what: string, given: unknown): number => {
  const isDigits = typeof given === 'bigint' || (typeof given === 'string' && /^-?\d+$/.test(given));
  const instanceId = isDigits ? Number(given) : given;
  if (typeof instanceId === 'number' && Number.isSafeInteger(instanceId)) return Math.max(0, instanceId);
  throw wrong(`${what} must be an integer`, given);
};
