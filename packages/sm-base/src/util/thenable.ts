/** Whether a machine returned a promise. Promises of other realms and libraries count, too. */
export const isThenable = (value: unknown): value is PromiseLike<unknown> =>
  typeof value === 'object' && value !== null && typeof (value as { then?: unknown }).then === 'function';

/** Calls `goOn` with the value: synchronously if it is a plain value, or after it resolves if it is a promise. */
export const andThen = <T, U>(value: T | Promise<T>, goOn: (value: T) => U | Promise<U>): U | Promise<U> =>
  isThenable(value) ? value.then(goOn) : goOn(value);
