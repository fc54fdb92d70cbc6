/**
 * Validates what users' state machines return. In JavaScript no compiler does that, and a result of the wrong shape
 * would cause trouble much later, or go unnoticed. Other forms than the documented one are accepted if they are
 * unambiguous.
 */

import {
  CHECK_VALUE,
  KEYED,
  CONTENTS,
  printable,
  RESERVED_SM_ID,
  type Slices,
  type StateMachine,
} from '@gaios/sm-base';
import {
  markThrown,
  isThenable,
  isTyped,
  STATIC_VERSION,
  whatIs,
  wrongAnswer,
  type Asked,
} from '@gaios/sm-base/internal';
import { reasonOf } from '../util/errors.ts';
import { asBuffer } from '@gaios/checkpoint/internal';
import { copyOfResult } from '../util/plain-copy.ts';
import { abandon } from './hooks.ts';

/**
 * Asks a machine for the last instance that its own stored state contains. No answer counts as 0, and so does -1, which
 * phxpaxos uses. Bigints and strings of digits are accepted, because database drivers return large integers that way.
 *
 * @throws GaiosError INVALID_ARGUMENT, and what the machine throws
 */
export const checkpointInstanceOf = (machine: StateMachine, groupIdx: number): number => {
  const answer: unknown = machine.getCheckpointInstanceId(groupIdx) ?? 0;
  const isDigits = typeof answer === 'bigint' || (typeof answer === 'string' && /^-?\d+$/.test(answer));
  const instanceId = isDigits ? Number(answer) : answer;
  if (Number.isSafeInteger(instanceId)) return Math.max(0, instanceId as number);
  abandon(answer);
  const got = typeof answer === 'number' ? String(answer) : whatIs(answer);
  throw wrongAnswer(
    { groupIdx, smId: machine.smId },
    'getCheckpointInstanceId',
    'an integer, 0 for none',
    got,
  );
};

const IS_PREFIX = Symbol('isPrefix');

export interface Failure {
  readonly error: unknown;
}

/**
 * Marks the results of a machine on a thread as partial: it has executed only as many operations of the batch as there
 * are results. With `failure`, the operation after them has thrown.
 */
export const asPrefix = (results: unknown[], failure?: Failure): unknown[] =>
  Object.assign(results, { [IS_PREFIX]: failure });

/** For partial results (`asPrefix`): returns what the next operation of the batch has thrown, if it has thrown. */
export const failureAfter = (results: readonly unknown[]): Failure | undefined =>
  (results as { [IS_PREFIX]?: Failure })[IS_PREFIX];

/**
 * The key of a method that only machines on worker threads have. It registers a callback, which is called if the thread
 * ends and the machine's state is lost with it.
 */
export const WATCH_LOSS: unique symbol = Symbol('watchLoss');

export const isOnThread = (machine: object | undefined): boolean =>
  machine !== undefined && WATCH_LOSS in machine;

export const watchLoss = (machine: object, onLoss: () => void): void =>
  (machine as { [WATCH_LOSS]?: (onLoss: () => void) => void })[WATCH_LOSS]?.(onLoss);

/**
 * Returns the result of an operation as a caller in this process gets it, which is normally a copy. Call this before
 * the machine runs again, and can change the result. Replies of typed machines are encoded, and results from a thread
 * are copies already, so neither is copied. Returns an `Uncopyable` if the caller must not get the result.
 */
export const resultForCaller = (machine: StateMachine | undefined, result: unknown): unknown => {
  if (typeof result !== 'object' || machine === undefined || machine.smId >= RESERVED_SM_ID) return result;
  return isTyped(machine) || isOnThread(machine) ? result : copyOfResult(result);
};

/**
 * Marks an error as thrown by a user's machine, so that the status hides its text, and returns the error. Typed
 * machines and machines on threads need no mark here: a typed machine wraps what the user's code throws, and the errors
 * of a thread are marked when they arrive. All their other errors have texts that Gaios has written.
 */
export const thrownBy = (machine: StateMachine | undefined, error: unknown): unknown =>
  machine === undefined || machine.smId >= RESERVED_SM_ID || isTyped(machine) || isOnThread(machine)
    ? error
    : markThrown(error);

/** The key of the method by which a `SqliteStateMachine` on a thread hashes the rows in the folder of a checkpoint. */
export const HASH_CHECKPOINT: unique symbol = Symbol('hashCheckpoint');

type HashCheckpoint = (directory: string, slices: Slices) => Promise<string>;

export const checkpointHasherOf = (machine: object): HashCheckpoint | undefined =>
  (machine as { [HASH_CHECKPOINT]?: HashCheckpoint })[HASH_CHECKPOINT];

/** The key under which a machine on a thread has the `static groups` of the user's class. */
export const STATIC_GROUPS: unique symbol = Symbol('staticGroups');

/**
 * Returns the number of groups over which a `StateMachine` spreads its keys: its `static groups`, or 0 if it has none.
 */
export const keyGroupsOf = (machine: StateMachine): number => {
  const { constructor } = Object.getPrototypeOf(machine) as object;
  const groups: unknown = Reflect.get(machine, STATIC_GROUPS) ?? Reflect.get(constructor, 'groups');
  return Number.isInteger(groups) ? Math.max(0, groups as number) : 0;
};

/**
 * The facts that the node reads from the class of a `StateMachine`. For a machine on a thread, the worker reads them.
 */
export interface Traits {
  readonly className: string;
  /** Set if the class declares its `version` wrongly, so that the version is ignored. The text explains the mistake. */
  readonly versionMistake: string | undefined;
  /** The source text of the class. */
  readonly source: string;
  /** The source text of its `stateHash`, if it has one. */
  readonly hashSource: string;
  /** The number of `migrations` of a `SqliteStateMachine`, or 0. */
  readonly migrations: number;
  /** Whether it is a `SqliteStateMachine`. On a thread, the hash of its rows takes the place of `stateHash`. */
  readonly hasRows: boolean;
  /** Whether the machine is marked with the symbol `KEYED`, as a `KeyedStateMachine` is. */
  readonly isKeyed: boolean;
}

/** The key under which a machine on a thread has the traits of the user's class. */
export const TRAITS: unique symbol = Symbol('traits');

export const traitsOf = (machine: StateMachine): Traits => {
  if (TRAITS in machine) return machine[TRAITS] as Traits;
  const migrations: unknown = CONTENTS in machine && Reflect.get(machine, 'migrations');
  return {
    className: classNameOf(machine),
    versionMistake: versionMistakeOf(machine),
    source: String((Object.getPrototypeOf(machine) as object).constructor),
    hashSource: String(Reflect.get(machine, 'stateHash') ?? ''),
    migrations: Array.isArray(migrations) ? migrations.length : 0,
    hasRows: CONTENTS in machine,
    isKeyed: isKeyedMachine(machine),
  };
};

export const isKeyedMachine = (machine: StateMachine): boolean =>
  machine[KEYED] === true || (TRAITS in machine && (machine[TRAITS] as Traits).isKeyed);

/** The name of the user's class, as printable text. It is empty for an anonymous class, and for an object without a class. */
export const classNameOf = (machine: StateMachine): string => {
  if (TRAITS in machine) return (machine[TRAITS] as Traits).className;
  // An object with `STATIC_VERSION` wraps a user's machine, as in the simulator. Its class name would be the wrapper's.
  if (STATIC_VERSION in machine) return '';
  const { constructor } = Object.getPrototypeOf(machine) as object;
  const name: unknown = constructor.name;
  return typeof name === 'string' && name !== 'Object' ? printable(name) : '';
};

/** Returns the machine's name for use in messages, such as "Stock (state machine 1)". */
export const classInWords = (machine: StateMachine): string => {
  const name = classNameOf(machine);
  return name === '' ? `state machine ${machine.smId}` : `${name} (state machine ${machine.smId})`;
};

const versionMistakeOf = (machine: StateMachine): string | undefined => {
  const { constructor } = Object.getPrototypeOf(machine) as object;
  const version: unknown = Reflect.get(constructor, 'version');
  if (version !== undefined && !(Number.isSafeInteger(version) && (version as number) >= 0))
    return `its \`static version\` must be an integer, not ${typeof version === 'number' ? version : whatIs(version)}`;
  const field: unknown = Object.getOwnPropertyDescriptor(machine, 'version')?.value;
  const lacksStatic = version === undefined && Number.isSafeInteger(field) && (field as number) > 1;
  return lacksStatic ? 'its field `version` is not `static`' : undefined;
};

/** @throws GaiosError INVALID_ARGUMENT */
export const checkResults = (results: unknown, count: number, asked: Asked): readonly unknown[] => {
  if (Array.isArray(results) && results.length === count) return results;
  if (Array.isArray(results) && results.length > 0 && IS_PREFIX in results) return results;
  const got = Array.isArray(results) ? `an array of ${results.length}` : whatIs(results);
  throw wrongAnswer(asked, 'executeBatch', `an array with one result for each operation, here ${count}`, got);
};

const reasonIn = (answer: unknown): string | undefined => {
  if (typeof answer === 'string' || answer instanceof Error) return reasonOf(answer);
  return answer === false ? 'its check has returned false' : undefined;
};

/**
 * Runs the machine's check of a value, and returns why the machine refuses the value, if it does. Never throws or
 * rejects.
 */
export const refusalOf = (
  machine: StateMachine,
  value: Uint8Array,
): string | undefined | Promise<string | undefined> => {
  try {
    const answer = machine[CHECK_VALUE]?.(asBuffer(value));
    return isThenable(answer) ? Promise.resolve(answer).then(reasonIn, reasonOf) : reasonIn(answer);
  } catch (error) {
    return reasonOf(error);
  }
};

/**
 * Validates the result of `stateHash`, which must be bytes or a string. A string is hashed as UTF-8 later.
 * @throws GaiosError INVALID_ARGUMENT
 */
export const checkStateHash = (hash: unknown, asked: Asked): Uint8Array | string => {
  if (typeof hash === 'string') return hash;
  if (ArrayBuffer.isView(hash)) return new Uint8Array(hash.buffer, hash.byteOffset, hash.byteLength);
  throw wrongAnswer(asked, 'stateHash', 'a Uint8Array', whatIs(hash));
};
