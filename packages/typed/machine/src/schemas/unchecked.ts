import type { Schema } from '@gaios/schemas/internal';

/**
 * A schema that accepts everything: `this.command(unchecked<Order>(), …)`. A wrong argument reaches the handler, so use
 * it only if you trust all callers.
 */
export const unchecked = <T>(): Schema<T> => ({
  '~standard': { version: 1, vendor: 'gaios', validate: (value) => ({ value: value as T }) },
});
