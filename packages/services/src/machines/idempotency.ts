/** What a node does for a command with an idempotency key before it is in the log. */

import { answerTo, fingerprintOfCall, type Idempotency } from '@gaios/machine';
import { whyNoIdempotencyKey, type MachineRequest, type Reply } from '@gaios/machine/caller';
import { GaiosError } from '@gaios/sm-base';
import type { LocalMachine } from './local-machine.ts';
import type { CallRequest, RequestOptions } from './requests.ts';

/**
 * The idempotency key and the fingerprint of a call, or undefined for a call without a key.
 * @throws GaiosError INVALID_ARGUMENT, NOT_DECODABLE
 */
export const idempotencyOf = (
  request: CallRequest | (MachineRequest<'route'> & { readonly fingerprint?: undefined }),
): Idempotency | undefined => {
  const isOfCommand = request.kind === 'command' || (request.kind === 'route' && request.of === 'command');
  if (!isOfCommand || request.idempotencyKey === undefined) return undefined;
  const { idempotencyKey, name, argument, fingerprint = fingerprintOfCall(name, argument) } = request;
  const why = whyNoIdempotencyKey(idempotencyKey);
  if (why !== undefined) throw new GaiosError('INVALID_ARGUMENT', why);
  return [idempotencyKey, fingerprint];
};

const isRefusalOfKey = ({ code }: GaiosError): boolean => code === 'WRONG_GROUP' || code === 'KEY_FAILED';

/** Whether the class has refused the name, the argument or the key of a call. */
export const isRefusalOfClass = (error: unknown): error is GaiosError =>
  error instanceof GaiosError &&
  (error.code === 'UNKNOWN_NAME' ||
    isRefusalOfKey(error) ||
    ((error.code === 'INVALID_ARGUMENT' || error.code === 'NOT_DEPLOYED') && 'name' in error.facts));

/**
 * A class may refuse what it took the first time: a date has passed since, or a release has renamed the command. The caller
 * of a repeat must not conclude that nothing has run. Rejects with `error` unless the key has an answer.
 */
export const firstAnswer = async (
  machine: LocalMachine,
  { name, caller }: CallRequest,
  idempotency: Idempotency,
  error: unknown,
  { guard, ...options }: RequestOptions,
): Promise<Reply> => {
  if (!isRefusalOfClass(error)) throw error;
  // A key is checked only once the guard has agreed.
  if (!isRefusalOfKey(error)) await guard?.(error);
  await machine.read(options);
  const reply = machine.peek((replica, at) =>
    replica.read(at, (store) => answerTo(store, { name, idempotency, caller })),
  );
  if (reply === undefined) throw error;
  return reply;
};
