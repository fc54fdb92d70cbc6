/**
 * The value by which the log records that an operator has resolved a fork. The replicas' state then no longer follows
 * from the log, so nothing may be replayed across this value. Replicas of Gaios 0.9.0 and earlier ignore it.
 */

import type { ProposalRequest } from '@gaios/core';
import { AUDIT_SM_ID, decodeBatch } from '@gaios/sm-base';
import { encodeJson } from './encoding.ts';

const KEPT = Buffer.from(encodeJson({ kind: 'kept' }));

export const keptState = (): ProposalRequest => ({ smId: AUDIT_SM_ID, payload: Uint8Array.from(KEPT) });

/** Whether a chosen value has that record. Searching the bytes first spares decoding nearly all values. */
export const hasKeptState = (value: Uint8Array): boolean =>
  Buffer.from(value.buffer, value.byteOffset, value.length).includes(KEPT) &&
  decodeBatch(value).proposals.some(({ smId, payload }) => smId === AUDIT_SM_ID && KEPT.equals(payload));
