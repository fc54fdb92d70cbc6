/** The rules by which a node refuses calls of the map and the queue, before the log. */

import type { CallRule, CallRules } from '@gaios/machine/internal';
import { GaiosError } from '@gaios/sm-base';
import { isCounterOrExpiry, refuseBypass, refuseEarlyExpiry } from './machines/map-guards.ts';
import { QUEUE_SM_ID } from './shared/ids.ts';

/**
 * Refuses to hand out jobs under `performEffects: false`, since the jobs of a copy belong to production. The node refuses
 * them, and not the recipe's callers, so that this holds for workers in any process and over HTTP. `take` is the only command
 * by which a worker gets a job, or gets in line for one. Subclasses of the recipe keep its smId.
 * @throws GaiosError EFFECTS_OFF
 */
const refuseJobsOnCopy: CallRule = (machine, { smId }, name) => {
  if (smId === QUEUE_SM_ID && name === 'take' && !machine.performsEffects)
    throw new GaiosError('EFFECTS_OFF', undefined, { facts: { ...machine.facts }, outcome: 'not-executed' });
};

export const recipeCallRules: CallRules = {
  checkCall: refuseBypass,
  checkCommand: (machine, definition, name, argument) => {
    refuseJobsOnCopy(machine, definition, name, argument);
    refuseEarlyExpiry(machine, definition, name, argument);
  },
  needsOptIn: isCounterOrExpiry,
};
