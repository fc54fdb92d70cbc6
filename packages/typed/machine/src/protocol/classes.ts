/** What a caller can tell from the class of a machine, without an object of it. */

import { GaiosError } from '@gaios/sm-base';
import { GROUPS_MAX } from '@gaios/handles/internal';

/** The key of the method by which a strict machine makes its rules. It is called once the object is constructed in full. */
export const STRICT: unique symbol = Symbol.for('gaios.strict');

/**
 * The `static groups` of a strict class; 0 if it has none. In any other class, that name is the user's own.
 * @throws GaiosError INVALID_ARGUMENT
 */
export const staticGroupsOf = (machineClass: unknown): number => {
  const { name, prototype, groups } = (machineClass ?? {}) as {
    readonly name: string;
    readonly prototype?: object;
    readonly groups?: unknown;
  };
  if (groups === undefined || prototype === undefined || !(STRICT in prototype)) return 0;
  if (Number.isInteger(groups) && (groups as number) >= 1 && (groups as number) <= GROUPS_MAX)
    return groups as number;
  throw new GaiosError('INVALID_ARGUMENT', `${name}.groups must be an integer from 1 to ${GROUPS_MAX}`);
};
