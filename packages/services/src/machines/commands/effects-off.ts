/**
 * Refuses to hand out the jobs of the queue recipe under `performEffects: false`, since the jobs of a copy belong to
 * production. The node refuses them, and not the recipe's callers, so that this holds for workers in any process and
 * over HTTP.
 */

import { GaiosError } from '@gaios/sm-base';
import type { LocalMachine } from '../local-machine.ts';

/** The only command by which a worker gets a job, or gets in line for one. Subclasses of the recipe keep its smId. */
const TAKE = { smId: 99_000_002, name: 'take' };

/** @throws GaiosError EFFECTS_OFF */
export const refuseJobsOnCopy = ({ shared, replica, facts }: LocalMachine, command: string): void => {
  if (!shared.options.performEffects && replica.smId === TAKE.smId && command === TAKE.name)
    throw new GaiosError('EFFECTS_OFF', undefined, { facts, outcome: 'not-executed' });
};
