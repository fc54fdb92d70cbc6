/** `union` and the like, which Node.js has from version 22. The native ones refuse a proxy as `this`. */

import type { Draft } from './draft.ts';

interface SetLike {
  readonly size: number;
  has(member: unknown): boolean;
  keys(): Iterator<unknown>;
}

type Operation = (draft: Draft, given: unknown[]) => unknown;

const isSmaller = (other: Partial<SetLike> | null | undefined, set: SetLike): other is SetLike =>
  typeof other?.size === 'number' &&
  other.size >= 0 &&
  other.size < set.size &&
  typeof other.has === 'function' &&
  typeof other.keys === 'function';

/**
 * Calls the native method on a copy. Where that would only look up the members of a smaller set, `withSmaller` does so
 * without the copy.
 */
const operation =
  (name: string, withSmaller?: (set: SetLike, members: Iterable<unknown>) => unknown): Operation =>
  (draft, given) => {
    const set = draft.visible as SetLike;
    const other = given[0] as SetLike;
    if (withSmaller !== undefined && isSmaller(other, set))
      return withSmaller(set, { [Symbol.iterator]: () => other.keys() });
    return Reflect.apply(Reflect.get(Set.prototype, name) as () => unknown, draft.shallowCopy(), given);
  };

const every = (members: Iterable<unknown>, holds: (member: unknown) => boolean): boolean => {
  for (const member of members) if (!holds(member)) return false;
  return true;
};

export const setOperations: Readonly<Record<string, Operation>> = {
  union: operation('union'),
  difference: operation('difference'),
  symmetricDifference: operation('symmetricDifference'),
  intersection: operation(
    'intersection',
    (set, members) => new Set([...members].filter((each) => set.has(each))),
  ),
  isSubsetOf: operation('isSubsetOf', () => false),
  isSupersetOf: operation('isSupersetOf', (set, members) => every(members, (each) => set.has(each))),
  isDisjointFrom: operation('isDisjointFrom', (set, members) => every(members, (each) => !set.has(each))),
};
