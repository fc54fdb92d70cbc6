/**
 * The sessions of machines on bytes. They leave no entry in the log: a session is a client of the engine's request ids, and
 * its id tells the instance at which it was opened (docs/internals/machines.md, "Machines on bytes").
 */

import { hash } from 'node:crypto';
import type { Sequence } from '@gaios/machine/caller';
import type { Random, RequestId } from '@gaios/sm-base';

const INSTANCE_DIGITS = 12;
/** A random number of 40 bits. An id has two. */
const RANDOM_DIGITS = 10;
const OWNER_LENGTH = 16;
/** Keeps a client that invents a session from the request ids of the user's own code. */
const PREFIX = '~gaios~';

const hex = (value: number, digits: number): string =>
  value.toString(16).padStart(digits, '0').slice(-digits);

/** 32 hex digits, like the id of any session. */
export const newSessionId = (executedUpTo: number, random: Random): string =>
  hex(executedUpTo, INSTANCE_DIGITS) +
  hex(random.nextInteger(), RANDOM_DIGITS) +
  hex(random.nextInteger(), RANDOM_DIGITS);

/** The owner is a part of the id, so that a subject who learns the session of another one cannot get its results. */
export const requestIdOf = (
  { session: { id }, number }: Sequence,
  owner: string | undefined,
): RequestId & { readonly openedAt: number } => {
  const ofOwner = owner === undefined ? '' : hash('sha256', owner, 'base64url').slice(0, OWNER_LENGTH);
  const openedAt = Number.parseInt(id.slice(0, INSTANCE_DIGITS), 16);
  return { clientId: PREFIX + id + ofOwner, number, openedAt };
};
