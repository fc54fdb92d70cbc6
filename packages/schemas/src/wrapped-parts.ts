/** Puts wrappers around the methods by which a library runs the parts of a schema. */

import { countPart } from './schema-memory.ts';

export type Fields = Record<PropertyKey, unknown>;
export type Method = (this: unknown, ...parameters: unknown[]) => unknown;

export const isFields = (value: unknown): value is Fields => typeof value === 'object' && value !== null;

export const wrap = (holder: Fields, name: string, around: (method: Method) => Method): void => {
  if (typeof holder[name] === 'function') Reflect.set(holder, name, around(holder[name] as Method));
};

export const passingTo =
  (observe: (result: unknown) => void) =>
  (method: Method): Method =>
    function (...parameters) {
      const result = method.apply(this, parameters);
      observe(result);
      return result;
    };

export const counted = (method: Method): Method =>
  function (input, context) {
    countPart();
    return method.call(this, input, context);
  };

export const handled = <T>(result: T): T => {
  if (result instanceof Promise) result.catch(() => {});
  return result;
};
