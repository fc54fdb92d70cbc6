/** What a node does for a command with an idempotency key before it is in the log. */

import { whyNoIdempotencyKey, type MachineRequest, type Idempotency } from '@gaios/handles/internal';
import { fingerprintOfCall } from '@gaios/schemas/internal';
import { GaiosError } from '@gaios/sm-base';
import type { CallRequest } from './requests.ts';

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
