/** The request ids that the callers of handles choose themselves (docs/internals/machines.md, "Request ids and fences"). */

import { hash } from 'node:crypto';
import { invalid } from '@gaios/handles/internal';
import { checkRequestId, type RequestId } from '@gaios/sm-base';
import { SESSION_PREFIX } from '@gaios/engine/internal';
import type { CallRequest } from '../machines/requests.ts';

const SUBJECT_PREFIX = '~subject~';

/**
 * The id under which a group remembers the request. Each subject has ids of its own, so that it can neither get the results of
 * another, nor use up its numbers.
 * @throws GaiosError INVALID_ARGUMENT
 */
export const storedIdOf = ({ requestId, sequence, owner }: CallRequest<'command'>): RequestId | undefined => {
  if (requestId === undefined) return undefined;
  checkRequestId(requestId);
  const { clientId, number } = requestId;
  if (sequence !== undefined) throw invalid('a command has either a session or a requestId');
  const prefix = [SESSION_PREFIX, SUBJECT_PREFIX].find((each) => clientId.startsWith(each));
  if (prefix !== undefined)
    throw invalid(`a clientId must not begin with ${prefix}, which Gaios uses itself`);
  if (owner === undefined) return { clientId, number };
  return {
    clientId: SUBJECT_PREFIX + hash('sha256', JSON.stringify([owner, clientId]), 'base64url'),
    number,
  };
};
