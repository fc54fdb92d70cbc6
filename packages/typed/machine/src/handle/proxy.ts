/** The object that stands for a typed machine, whose members a caller may not know. */

import { isProbe } from '../protocol/probes.ts';

/** A proxy, because a client has only the type of a machine. `has`: whether a name is known to be that of a member. */
export const withMembers = (
  known: object,
  has: (name: string) => boolean,
  call: (name: string, parameters: unknown[]) => unknown,
): object =>
  new Proxy(known, {
    get: (target, name): unknown =>
      typeof name === 'symbol' || name in target || (isProbe(name) && !has(name))
        ? Reflect.get(target, name)
        : (...parameters: unknown[]) => call(name, parameters),
  });

/**
 * A client does not know at first whether the class has a member `live`. Then `call` is the call of that member, which
 * fails if there is none, and the result serves both for `await` and for `for await`.
 */
export const callOrWatcher = (
  call: Promise<unknown>,
  watch: () => AsyncIterableIterator<unknown>,
): object => {
  let watcher: AsyncIterableIterator<unknown>;
  try {
    // Now, because the caller may change the argument afterwards.
    watcher = watch();
  } catch (error) {
    watcher = { next: () => Promise.reject(error), [Symbol.asyncIterator]: () => watcher };
  }
  call.catch(() => {});
  return Object.assign(call, {
    next: () => watcher.next(),
    return: () => watcher.return?.(),
    [Symbol.asyncIterator]: () => watcher,
  });
};
