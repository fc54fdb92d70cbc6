/** The position of the last operation that a store contains, and the text as which the store keeps it. */

import { GaiosError } from '@gaios/sm-base';

export interface Position {
  readonly instanceId: number;
  /** Infinity: the whole instance. */
  readonly batchIndex: number;
}

export const endOf = (instanceId: number): Position => ({ instanceId, batchIndex: Infinity });

export const isAfter = (one: Position, other: Position): boolean =>
  one.instanceId === other.instanceId ? one.batchIndex > other.batchIndex : one.instanceId > other.instanceId;

/** The last instance that is known to be complete. */
export const completeUpTo = ({ instanceId, batchIndex }: Position): number =>
  batchIndex === Infinity ? instanceId : instanceId - 1;

export const encodePosition = ({ instanceId, batchIndex }: Position): string =>
  `${instanceId}:${batchIndex === Infinity ? 'end' : batchIndex}`;

/**
 * Parses the position that a store has kept. Returns undefined if the store has none.
 * @throws GaiosError INVALID_ARGUMENT
 */
export const decodePosition = (stored: unknown): Position | undefined => {
  if (stored === undefined || stored === null) return undefined;
  const match = typeof stored === 'string' ? /^(\d{1,15}):(\d{1,15}|end)$/.exec(stored) : null;
  if (match !== null)
    return { instanceId: Number(match[1]), batchIndex: match[2] === 'end' ? Infinity : Number(match[2]) };
  const detail = 'readPosition() must return the string that applyBatch() has stored last, or undefined';
  throw new GaiosError('INVALID_ARGUMENT', detail);
};
