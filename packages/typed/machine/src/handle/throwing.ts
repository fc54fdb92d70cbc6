/** `throwing`: a handle that throws each rejection as an error, so that no caller can take a refusal for a result. */

import {
  invalid,
  isRejection,
  LIVE,
  REJECTION_ERROR,
  RejectionError,
  type LiveOptions,
  type Rejection,
} from '@gaios/handles/internal';
import type { AnyMachine, Callable, StrictClass } from '../protocol/members.ts';
import { callOrWatcher, withMembers } from './proxy.ts';
import type { CallOptionsOf, Handle, LiveName, ViewsOf } from './types.ts';

/** The commands and views of a machine, each with its `arguments` and its `result`. */
type CallsOf<M> = {
  [
    K in keyof M as K extends '~event' | '~caller' | 'state' ? never : M[K] extends Callable ? K : never
  ]: M[K] extends Callable<infer Arguments, infer Result> ? { arguments: Arguments; result: Result } : never;
};

type ErrorFor<Result> =
  Result extends Rejection<infer Code, infer Details>
    ? RejectionError & { readonly code: Code; readonly details: Details }
    : never;

/**
 * The errors for all rejections that the handlers of a machine return, as a union. `RejectionErrorOf<Shop>['code']` gives
 * their codes. TypeScript cannot see the rejections that handlers throw, so those are not in the union.
 */
export type RejectionErrorOf<M> = M extends StrictClass
  ? RejectionErrorOf<M['prototype']>
  : { [K in keyof CallsOf<M>]: ErrorFor<CallsOf<M>[K]['result']> }[keyof CallsOf<M>];

/**
 * Whether `error` is a `RejectionError`. Name the machine, as in `isRejectionError<Shop>(error)`, and a test of `error.code`
 * gives `error.details` its type. The machine is only a type, and is not checked at run time.
 */
export const isRejectionError = <M extends AnyMachine | StrictClass = never>(
  error: unknown,
): error is [M] extends [never] ? RejectionError : RejectionErrorOf<M> =>
  typeof error === 'object' && error !== null && REJECTION_ERROR in error;

/** What `throwing` returns: a `Handle` whose results are never rejections. */
export type ThrowingHandle<M extends AnyMachine> = {
  readonly [K in keyof CallsOf<M>]: (
    ...parameters: [...CallsOf<M>[K]['arguments'], options?: CallOptionsOf<M[K & keyof M]>]
  ) => Promise<Exclude<CallsOf<M>[K]['result'], Rejection>>;
} & Pick<Handle<M>, 'watch'> & {
    /** Watches a view, like `live` of a `Handle`. A rejection ends the iteration with a `RejectionError`. */
    live<Name extends keyof ViewsOf<M> & LiveName<M> & string>(
      view: Name,
      ...parameters: [...ViewsOf<M>[Name]['arguments'], options?: LiveOptions]
    ): AsyncIterableIterator<Exclude<ViewsOf<M>[Name]['result'], Rejection>>;
  };

type Method = (...parameters: unknown[]) => unknown;

/**
 * Returns a handle that makes the same calls as `handle`, but throws each rejection as a `RejectionError`. It does so whether
 * the handler has returned the rejection or thrown it.
 *
 * ```ts
 * const bank = throwing(client.machine<Bank>(1));
 * const balance = await bank.book({ name: 'ann', cents: -500 }); // a number
 * ```
 * @throws GaiosError INVALID_ARGUMENT
 */
export const throwing = <M extends AnyMachine>(handle: Handle<M>): ThrowingHandle<M> => {
  if (!(LIVE in Object(handle))) throw invalid('throwing takes a handle that machine(…) has returned');
  const call = (name: string, parameters: unknown[]): unknown =>
    (Reflect.get(handle, name) as Method)(...parameters);
  const checked = (name: string, result: unknown): Promise<unknown> =>
    (result as Promise<unknown>).then((value) => {
      if (isRejection(value)) throw new RejectionError(name, value);
      return value;
    });
  const known = {
    watch: (...parameters: unknown[]) => call('watch', parameters),
    // The class may have a member named `live`, so the result is a promise, a watcher, or both.
    live: (...parameters: unknown[]): object => {
      const result = call('live', parameters) as object;
      if (!('next' in result)) return checked('live', result);
      const watcher = checkedWatcher(String(parameters[0]), result as AsyncIterableIterator<unknown>);
      return 'then' in result ? callOrWatcher(checked('live', result), () => watcher) : watcher;
    },
  };
  const has = (name: string): boolean => Reflect.get(handle, name) !== undefined;
  return withMembers(known, has, (name, parameters) =>
    checked(name, call(name, parameters)),
  ) as ThrowingHandle<M>;
};

/**
 * Wraps the watcher of a live view, so that a rejection is thrown. It is not a generator, because a generator's
 * `return` would wait for the next result.
 */
const checkedWatcher = (
  view: string,
  results: AsyncIterableIterator<unknown>,
): AsyncIterableIterator<unknown> => {
  const watcher: AsyncIterableIterator<unknown> = {
    next: async () => {
      const step = await results.next();
      if (!isRejection(step.value)) return step;
      await results.return?.();
      throw new RejectionError(view, step.value);
    },
    return: async () => (await results.return?.()) ?? { done: true, value: undefined },
    [Symbol.asyncIterator]: () => watcher,
  };
  return watcher;
};
