/** What a node does for a command with an idempotency key before it is in the log. */

import { answerTo, fingerprintOfCall, type Definition, type Idempotency } from '@gaios/machine';
import { whyNoIdempotencyKey, type Reply } from '@gaios/machine/caller';
import { GaiosError } from '@gaios/sm-base';
import type { HostedMachine } from './hosted-machine.ts';
import type { CallRequest, RequestOptions } from './requests.ts';

/** Undefined for a call without a key. @throws GaiosError INVALID_ARGUMENT, NOT_DECODABLE */
export const idempotencyOf = (request: CallRequest): Idempotency | undefined => {
  if (request.kind !== 'command' || request.idempotencyKey === undefined) return undefined;
  const { idempotencyKey, name, argument, fingerprint = fingerprintOfCall(name, argument) } = request;
  const why = whyNoIdempotencyKey(idempotencyKey);
  if (why !== undefined) throw new GaiosError('INVALID_ARGUMENT', why);
  return [idempotencyKey, fingerprint];
};

/** To ignore the key would let a repeat run again. @throws GaiosError NOT_DEPLOYED, INVALID_ARGUMENT */
export const checkTakesKeys = ({ replica, facts }: HostedMachine, { isStrict, name }: Definition): void => {
  if (isStrict) return;
  const isComing = replica.definition.isStrict;
  const detail = `${name} takes no idempotency key ${isComing ? 'until its strict version is in force' : 'because it is not a strict machine'}`;
  throw new GaiosError(isComing ? 'NOT_DEPLOYED' : 'INVALID_ARGUMENT', detail, { facts });
};

/** Whether the class has refused the name or the argument of a call. */
export const isRefusalOfClass = (error: unknown): error is GaiosError =>
  error instanceof GaiosError &&
  (error.code === 'UNKNOWN_NAME' || (error.code === 'INVALID_ARGUMENT' && 'name' in error.facts));

/**
 * A class may refuse what it took the first time: a date has passed since, or a release has renamed the command. The caller
 * of a repeat must not conclude that nothing has run. Rejects with `error` unless the key has an answer.
 */
export const firstAnswer = async (
  machine: HostedMachine,
  { name, caller }: CallRequest,
  idempotency: Idempotency,
  error: unknown,
  { guard, ...options }: RequestOptions,
): Promise<Reply> => {
  if (!isRefusalOfClass(error)) throw error;
  await guard?.(error);
  await machine.read(options);
  const reply = machine.peek((replica, at) =>
    replica.read(at, (store) => answerTo(store, { name, idempotency, caller })),
  );
  if (reply === undefined) throw error;
  return reply;
};
