/**
 * Refuses the map's calls for counters and expiry where they would do harm. They read and write keys under names of their own, so
 * they could bypass a guard of `get`, `set` or `delete` (docs/typed/recipes.md, "Guarding the map"). And a wrong agreed time could end their keys.
 */

import { decodeValue } from '@gaios/codec';
import type { Definition } from '@gaios/machine';
import { isOwnMember, type CallRule } from '@gaios/machine/internal';
import { GaiosError } from '@gaios/sm-base';
import { MAP_SM_ID } from '../shared/ids.ts';
import { COUNTERS_AND_EXPIRY } from '../shared/opt-in.ts';

/** Whether a member is one of these calls of the map. A user's class may have its own member of such a name. */
export const isCounterOrExpiry = (definition: Definition, name: string): boolean =>
  COUNTERS_AND_EXPIRY.has(name) && isOwnMember(definition.members.get(name));

/**
 * Refuses a call that would bypass a member which a subclass has replaced. It happens before the log, since the entries that
 * are there must replay as they ran. `argument` is the output of the schema.
 * @throws GaiosError FORBIDDEN
 */
export const refuseBypass: CallRule = (machine, definition, name, argument) => {
  if (!isCounterOrExpiry(definition, name)) return;
  const isReplaced = (member: string): boolean => !isOwnMember(definition.members.get(member));
  const deletes = (): boolean => {
    const { expiresAt = Infinity } = decodeValue(argument) as { readonly expiresAt?: number };
    return expiresAt <= machine.clock.wallMs();
  };
  const bypassed =
    COUNTERS_AND_EXPIRY.get(name)?.find(isReplaced) ??
    (isReplaced('delete') && deletes() ? 'delete' : undefined);
  if (bypassed === undefined) return;
  const detail = `${definition.name} overrides ${bypassed}, which ${name} would bypass. To offer ${name}, override it, too`;
  throw new GaiosError('FORBIDDEN', detail, { facts: { ...machine.facts, name }, outcome: 'not-executed' });
};

/** The share of its lifetime that a key may lose to an agreed time that is ahead. */
const LOST_SHARE_MAX = 1 / 10;

/**
 * Refuses a date that the agreed time would reach much too early, since the key would vanish while its call succeeds. A date
 * that has passed is meant to do that. `argument` is the output of the schema.
 * @throws GaiosError CLOCK_AHEAD
 */
export const refuseEarlyExpiry: CallRule = (machine, definition, name, argument) => {
  if (!COUNTERS_AND_EXPIRY.has(name)) return;
  // A subclass may have put a guard in front of the map's own member.
  if (definition.smId !== MAP_SM_ID && !isCounterOrExpiry(definition, name)) return;
  const { agreedTime, facts } = machine;
  const leadMs = Math.round(agreedTime.leadMs());
  if (leadMs === 0) return;
  const { expiresAt = Infinity } = Object(decodeValue(argument)) as { readonly expiresAt?: number };
  const lifetimeMs = expiresAt - agreedTime.presentMs();
  if (!(lifetimeMs > 0 && leadMs > lifetimeMs * LOST_SHARE_MAX)) return;
  const detail = `the agreed time of group ${facts.groupIdx} is ${Math.ceil(leadMs / 1_000)} s ahead of the clocks, so this key would expire too early. Use ttlMs in place of expiresAt, or stop the group's voters for that long`;
  throw new GaiosError('CLOCK_AHEAD', detail, { facts: { ...facts, name, leadMs }, outcome: 'not-executed' });
};
