/** Runs the functions by which members derive their keys (docs/typed/keys.md). They run where a call enters, and never for an entry. */

import { decodeValue } from '@gaios/codec';
import { GaiosError } from '@gaios/sm-base';
import type { Definition } from '../replica/definition.ts';
import { reasonOf, synchronous } from '../replica/handlers.ts';
import { limitOf } from '../replica/limits.ts';
import type { Failure } from '../replica/rules.ts';
import { strictOf, type Store } from '../replica/store.ts';
import { versionRecords } from '../replica/versions.ts';
import { followLateWork } from './late-work.ts';

export interface KeyedCall {
  readonly name: string;
  /** The output of the schema. */
  readonly argument: Uint8Array;
  /** The encoded `Caller`. */
  readonly caller?: Uint8Array | undefined;
}

export interface KeyRunner {
  /**
   * Calls `body` at once or a little later, and fails if that takes too long. It sets the time limit within `around`, since
   * the limit skips the `finally` blocks within it.
   */
  limited(body: () => string, around: <T>(limited: () => T) => T): string | Promise<string>;
  failed(failure: Failure): void;
}

/** Undefined if the member has no key function. @throws GaiosError KEY_FAILED */
export const derivedKey = (
  { name: className, smId, keyFunctions }: Definition,
  { name, argument, caller }: KeyedCall,
  observer: KeyRunner,
): string | Promise<string> | undefined => {
  const keyFunction = keyFunctions.get(name);
  if (keyFunction === undefined) return undefined;
  const [value, at] = [decodeValue(argument), { caller: caller && decodeValue(caller) }];
  const run = (): string => {
    const key = synchronous(keyFunction.derive(value, at));
    if (typeof key === 'string') return key;
    throw new TypeError(`a key must be a string, not ${key === null ? 'null' : typeof key}`);
  };
  const failed = (cause: unknown): never => {
    const what = `the key function of ${className}.${name} failed`;
    observer.failed({ name, message: `${what}: ${reasonOf(cause)}`, cause });
    throw new GaiosError('KEY_FAILED', `${what}; see the node's log for the cause`, {
      facts: { smId, name },
      cause,
    });
  };
  try {
    if (keyFunction.callsNothing) return run();
    const key = observer.limited(run, (limited) =>
      followLateWork({ member: ['key function', className, name], observer }, limited),
    );
    return typeof key === 'string' ? key : key.catch(failed);
  } catch (cause) {
    return failed(cause);
  }
};

/** Whether a member has a key function in both versions, with different texts. */
export const haveOtherKeys = (one: Definition, other: Definition): boolean =>
  [...one.keyFunctions].some(([name, { text }]) => (other.keyFunctions.get(name)?.text ?? text) !== text);

/** Whether a release has changed a key function so recently that some group may have an answer from before. */
export const haveKeysJustChanged = (store: Store, nowMs: number): boolean => {
  const header = store.readHeader();
  const { version, release } = strictOf(header);
  const changedMs =
    release === undefined ? undefined : versionRecords(store).get(`${version}`)?.keysChangedMs;
  // Twice, since other groups may have switched later.
  return changedMs !== undefined && nowMs < changedMs + 2 * limitOf(header.limits, 'idempotencyTtlMs');
};
