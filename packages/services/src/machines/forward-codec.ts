/**
 * Requests of handles, their answers and their errors as the bodies of messages between nodes. Clients use another form;
 * packages/handles/src/protocol/service.ts says why.
 */

import { decodeValue, encodeValue } from '@gaios/codec';
import { isKeyed, needsBound } from '@gaios/handles/internal';
import { FORWARDED_ANSWER_BYTES_MAX, FORWARDED_REQUEST_BYTES_MAX } from '@gaios/proto';
import { GaiosError, type ErrorCode, type Outcome } from '@gaios/sm-base';
import { reasonOf } from '@gaios/engine/internal';
import { hasConditions, fieldsOf, type Fields } from '@gaios/sm-base/internal';
import { requestRows } from './requests.ts';
import type { NodeKind, NodeRequest, PeerHandler, PeerRequest } from './requests.ts';

const KEYED_COMMAND = 'keyedCommand';
const VERSIONED_COMMAND = 'versionedCommand';
const CONDITIONAL_COMMAND = 'conditionalCommand';
const BOUNDED_VIEW = 'boundedView';
/** The kinds that exist only on the wire, with those that they stand for. */
const ALIASES: ReadonlyMap<unknown, NodeKind> = new Map([
  [KEYED_COMMAND, 'command'],
  [VERSIONED_COMMAND, 'command'],
  [CONDITIONAL_COMMAND, 'command'],
  [BOUNDED_VIEW, 'view'],
]);

/** Tells a peer that the caller of the command with this id has left. */
export interface Cancellation {
  readonly kind: 'cancel';
  readonly id: number;
}

/** A request between nodes. With `mayCancel`, a `Cancellation` may follow. */
export type Forwarded = (NodeRequest & { readonly mayCancel?: boolean }) | PeerRequest | Cancellation;

/** @throws GaiosError VALUE_TOO_LARGE */
export const encodeRequest = (request: Forwarded): Uint8Array =>
  encodeValue(asSent(request), { name: 'request', bytesMax: FORWARDED_REQUEST_BYTES_MAX });

/** On the wire, a topic takes the place of the kind, and every request has an `smId`. */
const asSent = (request: Forwarded): object => {
  if (request.kind === 'cancel') return request;
  if (request.kind === 'peer') return { kind: request.topic, smId: 0, ...request.body };
  if (needsBound(request)) return { ...request, kind: BOUNDED_VIEW };
  if (request.kind === 'command' && hasConditions(request)) return { ...request, kind: CONDITIONAL_COMMAND };
  if (request.kind === 'command' && (request.minVersion ?? 1) > 1)
    return { ...request, kind: VERSIONED_COMMAND };
  return isKeyed(request) ? { ...request, kind: KEYED_COMMAND } : request;
};

/** @throws GaiosError VALUE_TOO_LARGE */
export const encodeAnswer = (answer: unknown): Uint8Array =>
  encodeValue(answer, { name: 'answer', exact: true, bytesMax: FORWARDED_ANSWER_BYTES_MAX });

/** The last release has the same words, and nothing else tells its refusal of a later kind from that of an argument. */
export const NOT_UNDERSTOOD = 'the node that runs the group does not understand the request';

/** @throws GaiosError NOT_DECODABLE, INVALID_ARGUMENT */
export const decodeRequest = (bytes: Uint8Array, handlers?: ReadonlyMap<string, PeerHandler>): Forwarded => {
  const sent = fieldsOf(decodeValue(bytes));
  if (sent['kind'] === 'cancel' && typeof sent['id'] === 'number') return { kind: 'cancel', id: sent['id'] };
  const fields = ALIASES.has(sent['kind']) ? { ...sent, kind: ALIASES.get(sent['kind']) } : sent;
  const { kind, groupIdx, smId } = fields;
  if (typeof kind === 'string' && Number.isInteger(groupIdx) && Number.isInteger(smId)) {
    if (Object.hasOwn(requestRows, kind) && requestRows[kind as NodeKind].accepts(fields))
      return fields as unknown as NodeRequest;
    if (handlers?.get(kind)?.accepts(fields) === true)
      return { kind: 'peer', topic: kind, groupIdx: groupIdx as number, body: fields };
  }
  throw new GaiosError('INVALID_ARGUMENT', NOT_UNDERSTOOD);
};

interface SentError {
  /** Absent: it was no `GaiosError`. */
  readonly code?: ErrorCode;
  readonly message: string;
  readonly outcome?: Outcome | undefined;
  readonly facts?: Fields;
  /** The message of the cause. */
  readonly cause?: string | undefined;
}

/** A machine may throw anything. */
const MESSAGE_LENGTH_MAX = 4_096;

const messageOf = (error: unknown): string => reasonOf(error).slice(0, MESSAGE_LENGTH_MAX);

export const encodeError = (error: unknown): Uint8Array => {
  const message = messageOf(error);
  if (!(error instanceof GaiosError)) return encodeValue({ message });
  const { code, outcome, facts } = error;
  const cause = error.cause === undefined ? undefined : messageOf(error.cause);
  const sent: SentError = { code, message, outcome, cause };
  try {
    return encodeValue({ ...sent, facts });
  } catch {
    return encodeValue(sent);
  }
};

/** @throws GaiosError NOT_DECODABLE */
export const decodeError = (bytes: Uint8Array): Error => {
  const { code, message, outcome, facts = {}, cause } = fieldsOf(decodeValue(bytes)) as unknown as SentError;
  if (code === undefined) return new Error(message);
  return new GaiosError(code, message, {
    facts,
    ...(outcome === undefined ? {} : { outcome }),
    ...(cause === undefined ? {} : { cause: new Error(cause) }),
  });
};
