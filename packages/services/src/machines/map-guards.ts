/**
 * The map's calls for counters and expiry read and write keys under names of their own. A guard of `get`, `set` or `delete`
 * must not be bypassed by them (docs/recipes.md, "Guarding the map").
 */

import { decodeValue } from '@gaios/codec';
import type { Definition } from '@gaios/machine';
import { isOwnMember } from '@gaios/machine/internal';
import { GaiosError } from '@gaios/sm-base';
import type { LocalMachine, SchemaCall } from './local-machine.ts';

export const MAP_SM_ID = 99_000_003;

/** The members whose work each of these calls does. With a date that has passed, a call also does that of `delete`. */
export const COUNTERS_AND_EXPIRY: ReadonlyMap<string, readonly string[]> = new Map([
  ['getKeyExpiry', ['get']],
  ['setWithExpiry', ['set']],
  ['setKeyExpiry', ['set']],
  ['incrementCount', ['set', 'get']],
]);

/** A user's class may have its own member of such a name. */
export const isCounterOrExpiry = (definition: Definition, name: string): boolean =>
  COUNTERS_AND_EXPIRY.has(name) && isOwnMember(definition.members.get(name));

/**
 * Refuses a call that would bypass a member which a subclass has replaced. It happens before the log, since the entries that
 * are there must replay as they ran. `argument` is the output of the schema.
 * @throws GaiosError FORBIDDEN
 */
export const refuseBypass = (
  { shared, facts }: LocalMachine,
  definition: Definition,
  { name, argument }: Pick<SchemaCall, 'name' | 'argument'>,
): void => {
  if (!isCounterOrExpiry(definition, name)) return;
  const isReplaced = (member: string): boolean => !isOwnMember(definition.members.get(member));
  const deletes = (): boolean => {
    const { expiresAt = Infinity } = decodeValue(argument) as { readonly expiresAt?: number };
    return expiresAt <= shared.clock.wallMs();
  };
  const bypassed =
    COUNTERS_AND_EXPIRY.get(name)?.find(isReplaced) ??
    (isReplaced('delete') && deletes() ? 'delete' : undefined);
  if (bypassed === undefined) return;
  const detail = `${definition.name} overrides ${bypassed}, which ${name} would bypass. To offer ${name}, override it, too`;
  throw new GaiosError('FORBIDDEN', detail, { facts: { ...facts, name }, outcome: 'not-executed' });
};
