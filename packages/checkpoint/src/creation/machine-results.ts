/**
 * Validates what a state machine returns for a checkpoint. The machine may be written in plain JavaScript, and a value
 * of the wrong shape would be stored as garbage that still matches its hash. Each check throws an error that says what
 * was expected.
 */

import type { CheckpointFiles, Snapshot, StateMachine } from '@gaios/sm-base';

const has = (value: unknown, method: PropertyKey): boolean =>
  typeof value === 'object' && value !== null && typeof Reflect.get(value, method) === 'function';

/** Describes the type of a value for an error message. It leaves out the content, which is the user's data. */
const typeOf = (value: unknown): string => {
  if (value === undefined || value === null || typeof value === 'number') return String(value);
  if (has(value, 'then')) return 'a promise';
  const type = typeof value === 'object' ? Object.prototype.toString.call(value).slice(8, -1) : typeof value;
  return `a value of type ${type}`;
};

const wrong = (expected: string, got: unknown): TypeError =>
  new TypeError(`${expected}, but got ${typeOf(got)}`);

/**
 * Discards a result that nobody awaits. If the result is a promise, its rejection is caught, so that it does not end
 * the process.
 */
export const ignore = (result: unknown): void => void Promise.resolve(result).catch(() => {});

/**
 * Validates the result of `beginSnapshot`. An invalid snapshot is aborted before the error is thrown, since it may keep
 * old versions of the state in memory.
 */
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

/**
 * Validates the result of `getCheckpointState`. Returns a copy with sorted file names, which the state machine cannot
 * change afterwards.
 */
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

/**
 * Returns the last instance that the state machine's own state contains. If the machine returns nothing, or -1 as in
 * phxpaxos, the result is 0.
 */
export const instanceOf = (machine: StateMachine, groupIdx: number): number =>
  checkInstanceId('the result of getCheckpointInstanceId', machine.getCheckpointInstanceId(groupIdx) ?? 0);

/**
 * Converts a machine's instance id to a number, or throws. It also accepts a bigint or a string of digits, since
 * database drivers return large integers in these forms.
 */
const checkInstanceId = (what: string, given: unknown): number => {
  const isDigits = typeof given === 'bigint' || (typeof given === 'string' && /^-?\d+$/.test(given));
  const instanceId = isDigits ? Number(given) : given;
  if (typeof instanceId === 'number' && Number.isSafeInteger(instanceId)) return Math.max(0, instanceId);
  throw wrong(`${what} must be an integer`, given);
};
