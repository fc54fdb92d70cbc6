/** Where a message goes. */

import { GaiosError } from '@gaios/sm-base';
import { groupOfKey, GROUPS_MAX, type MachineTarget, smIdOf } from '@gaios/handles/internal';

/** `member` is for messages. @throws GaiosError INVALID_ARGUMENT */
export const targetOf = (member: string, receiver: unknown, address: unknown = {}): MachineTarget => {
  const smId = smIdOf(receiver);
  const { name, groups } = receiver as { readonly name: string; readonly groups?: unknown };
  const { key, groupIdx, ...others } = { ...(address as { key?: unknown; groupIdx?: unknown }) };
  const isSpread = Number.isInteger(groups) && (groups as number) > 0;
  const isOne =
    typeof address === 'object' &&
    Object.keys(others).length === 0 &&
    (key === undefined || groupIdx === undefined);
  if (isOne && isSpread && typeof key === 'string')
    return { groupIdx: groupOfKey(key, groups as number), smId };
  const named = groupIdx ?? (isSpread ? undefined : 0);
  if (
    isOne &&
    key === undefined &&
    Number.isInteger(named) &&
    (named as number) >= 0 &&
    (named as number) < GROUPS_MAX
  )
    return { groupIdx: named as number, smId };
  const wanted = isSpread
    ? `{ key } with a string, since ${name} is spread over ${String(groups)} groups`
    : `{ groupIdx } or nothing; a key needs \`static groups\` in ${name}`;
  throw new GaiosError('INVALID_ARGUMENT', `after the payload, ${member}.send takes ${wanted}`);
};

type Class = { readonly prototype: object; readonly previous?: unknown };

/** Whether two classes are versions of one machine. Groups of different kinds may have different machines under one id. */
export const isSameMachine = (one: unknown, other: unknown): boolean =>
  one === other ||
  (smIdOf(one) === smIdOf(other) &&
    (descendsFrom(one as Class, other as Class) || descendsFrom(other as Class, one as Class)));

const descendsFrom = (later: Class, earlier: Class): boolean =>
  later === earlier ||
  Object.prototype.isPrototypeOf.call(earlier, later) ||
  (typeof later.previous === 'function' && descendsFrom(later.previous, earlier));
