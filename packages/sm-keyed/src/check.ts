/** Checks the shape of calls, and an operation against the class's schema before it gets into the log. */

import { decodeArgument } from '@gaios/codec';
import { checkUnchanged, type Schema } from '@gaios/schemas/internal';
import type { KeyedValue, Tagged } from '@gaios/sm-base';

export const KEY_LENGTH_MAX = 1_024;

export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;

/**
 * Why a call is invalid, if it is. This also runs for each value in the log, so the rules must never change. A lone
 * surrogate is refused, because a key would not keep it on its way through a URL or the cursor of a page.
 */
export const whyInvalid = (call: unknown, field: 'operation' | 'query'): string | undefined => {
  if (!isObject(call) || typeof call['key'] !== 'string')
    return 'a call of a KeyedStateMachine needs a key. Use the handle of keyed(smId, key), or the parameter key';
  const { key, [field]: body } = call;
  if (key === '' || key.length > KEY_LENGTH_MAX || /\p{Cs}/u.test(key))
    return `a key must be well-formed text of 1 to ${KEY_LENGTH_MAX} characters`;
  if (isObject(body) && typeof body['type'] === 'string') return undefined;
  return `the ${field} must be an object with a string in its field "type"`;
};

/** Returns or throws the reason for which a value is refused. */
export const checkValue = (
  value: Uint8Array,
  schema: Schema | undefined,
): string | undefined | Promise<string | undefined> => {
  const call = decodeArgument(value);
  const why = whyInvalid(call, 'operation');
  if (why !== undefined || schema === undefined) return why;
  const { operation } = call as KeyedValue<Tagged>;
  return checkUnchanged('operation', schema, operation, value.length);
};
