/**
 * Checks what state machines return. JavaScript has no compiler to do so, and a wrong shape would show much later, or
 * never. What has only one meaning is accepted.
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
 * The last instance that a machine's own state contains. Nothing, and -1 as in phxpaxos, mean 0. Database drivers return
 * large integers as bigints or digits.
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

/** What the operation after these results has thrown, if it has. */
export const failureAfter = (results: readonly unknown[]): Failure | undefined =>
  (results as { [IS_PREFIX]?: Failure })[IS_PREFIX];

/** The key of the method by which a machine on a thread says that it has lost its state, because that thread has ended. */
export const WATCH_LOSS: unique symbol = Symbol('watchLoss');

export const isOnThread = (machine: object | undefined): boolean =>
  machine !== undefined && WATCH_LOSS in machine;

export const watchLoss = (machine: object, onLoss: () => void): void =>
  (machine as { [WATCH_LOSS]?: (onLoss: () => void) => void })[WATCH_LOSS]?.(onLoss);

/**
 * What a caller in this process gets of a result. Call it before the machine runs again. The replies of a typed machine are
 * encoded, and results from a thread are copies already. Returns an `Uncopyable` if the caller must not get the result.
 */
export const resultForCaller = (machine: StateMachine | undefined, result: unknown): unknown => {
  if (typeof result !== 'object' || machine === undefined || machine.smId >= RESERVED_SM_ID) return result;
  return isTyped(machine) || isOnThread(machine) ? result : copyOfResult(result);
};

/**
 * Notes that a machine has thrown an error, so that the status hides its text. A typed machine wraps what the user's code
 * throws, and the errors of a thread are noted when they arrive. All their other errors are in Gaios's own words.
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

/** The number of groups over which the keys of a machine on bytes are spread: its `static groups`, or 0. */
export const keyGroupsOf = (machine: StateMachine): number => {
  const { constructor } = Object.getPrototypeOf(machine) as object;
  const groups: unknown = Reflect.get(machine, STATIC_GROUPS) ?? Reflect.get(constructor, 'groups');
  return Number.isInteger(groups) ? Math.max(0, groups as number) : 0;
};

/** What the node reads from the class of a machine on bytes. For a machine on a thread, the worker reads it. */
export interface Traits {
  readonly className: string;
  /** Why a `version` that the class has does not count. */
  readonly versionMistake: string | undefined;
  /** The source text of the class. */
  readonly source: string;
  /** The source text of its `stateHash`, if it has one. */
  readonly hashSource: string;
  /** The number of `migrations` of a `SqliteStateMachine`, or 0. */
  readonly migrations: number;
  /** Whether it is a `SqliteStateMachine`. On a thread, the hash of its rows takes the place of `stateHash`. */
  readonly hasRows: boolean;
  /** Whether it has `KEYED`. */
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
  // Any other object that stands for a user's machine, as in the simulator, would give the name of its own class.
  if (STATIC_VERSION in machine) return '';
  const { constructor } = Object.getPrototypeOf(machine) as object;
  const name: unknown = constructor.name;
  return typeof name === 'string' && name !== 'Object' ? printable(name) : '';
};

/** For messages: "Stock (state machine 1)". */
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

/** Why a machine refuses a value, if it does. Neither throws nor rejects. */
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

/** Text is hashed as UTF-8. @throws GaiosError INVALID_ARGUMENT */
export const checkStateHash = (hash: unknown, asked: Asked): Uint8Array | string => {
  if (typeof hash === 'string') return hash;
  if (ArrayBuffer.isView(hash)) return new Uint8Array(hash.buffer, hash.byteOffset, hash.byteLength);
  throw wrongAnswer(asked, 'stateHash', 'a Uint8Array', whatIs(hash));
};
