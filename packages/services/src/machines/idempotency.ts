/** What a node does for a command with an idempotency key before it is in the log. */

import { answerTo, fingerprintOfCall, type Idempotency } from '@gaios/machine';
import { whyNoIdempotencyKey, type MachineRequest, type Reply } from '@gaios/handles/internal';
import { GaiosError } from '@gaios/sm-base';
import { andThen, notExecuted, timeLeft } from '@gaios/engine/internal';
import type { LocalMachine } from './local-machine.ts';
import type { CallRequest, Guard, RequestOptions } from './requests.ts';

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

/** Whether the class has refused the name, the argument or the key of a call. */
export const isRefusalOfClass = (error: unknown): boolean =>
  error instanceof GaiosError &&
  (error.code === 'UNKNOWN_NAME' ||
    error.code === 'WRONG_GROUP' ||
    error.code === 'KEY_FAILED' ||
    ((error.code === 'INVALID_ARGUMENT' || error.code === 'NOT_DEPLOYED') && 'name' in error.facts));

/**
 * Calls `propose`, and answers from the table of keys if the command is refused. A repeat may meet a refusal that its first
 * attempt did not: the disk has filled up since, or a release has renamed the command. Its caller must not conclude that
 * nothing has run.
 */
export const withFirstAnswer = (
  machine: LocalMachine,
  { name, caller }: CallRequest,
  idempotency: Idempotency,
  { guard, ...options }: RequestOptions,
  propose: (guard: Guard | undefined) => Promise<Reply>,
): Promise<Reply> => {
  const { clock } = machine.shared;
  const left = timeLeft(clock, options);
  // Only a caller that the guard has admitted may learn the answer.
  let isAuthorized = guard === undefined;
  const refused = async (refusal: unknown): Promise<Reply> => {
    if (isRefusalOfClass(refusal)) {
      if (!isAuthorized) await guard?.(refusal as GaiosError);
      await machine.read(left());
    } else if (!isAuthorized || !(refusal instanceof GaiosError) || refusal.outcome !== 'not-executed')
      throw refusal;
    // After the other refusals, a barrier would add to the load, or wait for a quorum that is gone.
    else if (refusal.code === 'NO_SPACE') await machine.read(left()).catch(() => {});
    const reply = machine.peek((replica, at) => {
      machine.checkBound();
      return replica.read(at, (store) => answerTo(store, { name, idempotency, caller }, clock.wallMs()));
    });
    if (reply === undefined) throw refusal;
    return reply;
  };
  const notingGuard: Guard = (...checked) => {
    isAuthorized = false;
    return andThen(guard?.(...checked), () => void (isAuthorized = true));
  };
  try {
    return propose(guard && notingGuard).catch(refused);
  } catch (error) {
    return refused(notExecuted(error));
  }
};
