/** How much the machine of a recipe holds. The limits decide what commands do, so they are part of its state. */

import { asResult, reject } from '@gaios/handles/internal';
import { integer, optional } from './schemas.ts';

export interface Usage {
  count: number;
  bytes: number;
}

export const MIB = 1024 * 1024;

/** A state has at most 2^24 objects, and an item with a timer needs four. */
export const countLimit = optional(integer(1, 4_000_000));
export const bytesLimit = optional(integer(1));

/** Rejects the command if `amount` is above the limit with this name. */
export const checkLimit = <Name extends string>(
  limits: Record<Name, number>,
  limit: Name,
  amount: number,
): void => {
  // oxlint-disable-next-line typescript/only-throw-error -- a strict handler may throw its rejection
  if (amount > limits[limit]) throw asResult(reject('FULL', { limit, max: limits[limit] }));
};

/** Adds to the usage, and rejects the command if that takes it beyond a limit. Shrinking works even above a limit. */
export const reserve = <Name extends string>(
  usage: Usage,
  { count, bytes }: Usage,
  limits: Record<Name, number>,
  [countMax, bytesMax]: readonly [Name, Name],
): void => {
  if (count > 0) checkLimit(limits, countMax, usage.count + count);
  if (bytes > 0) checkLimit(limits, bytesMax, usage.bytes + bytes);
  usage.count += count;
  usage.bytes += bytes;
};

/** Whether `reserve` would succeed. It may say no even so. */
export const hasRoom = (usage: Usage, { count, bytes }: Usage, countMax: number, bytesMax: number): boolean =>
  usage.count + count <= countMax && usage.bytes + bytes <= bytesMax;

export const free = (usage: Usage, bytes: number): void => {
  usage.count--;
  usage.bytes -= bytes;
};

export const changeLimits = <Limits extends object>(
  limits: Limits,
  changes: { readonly [Name in keyof Limits]?: number | undefined },
): void =>
  void Object.assign(
    limits,
    Object.fromEntries(Object.entries(changes).filter(([, max]) => max !== undefined)),
  );
