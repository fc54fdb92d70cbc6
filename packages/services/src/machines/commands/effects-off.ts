/**
 * With `performEffects: false`, the queue recipe hands out no jobs, since those of a copy are production's. The node refuses
 * them, and not the recipe's callers, so that it holds for workers in any process and over HTTP.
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
