/** What the failures of calls mean to the recipes. */

import { CallError, isRejection, type Rejection } from '@gaios/handles/internal';
import { GaiosError } from '@gaios/sm-base';

export const failure = (...given: ConstructorParameters<typeof GaiosError>): CallError =>
  new CallError(new GaiosError(...given), 'not-executed');

export const hasCode = (error: unknown, ...codes: GaiosError['code'][]): error is CallError =>
  error instanceof CallError && codes.includes(error.code);

/** Whether a call has failed for a reason that passes by itself. A stall and a missing version need an operator. */
export const isOutage = (error: unknown): boolean =>
  error instanceof CallError &&
  (error.retryable || error.outcome === 'unknown') &&
  !hasCode(error, 'CLOSED', 'GROUP_STALLED', 'NOT_DEPLOYED', 'UNKNOWN_NAME', 'FORBIDDEN', 'UNAUTHENTICATED');

/** A watcher has missed events. */
export const isGap = (error: unknown): boolean => hasCode(error, 'COMPACTED', 'FOREIGN_SESSION');

/** A claim or a wait has ended without a fault of its caller, who has to begin anew. Users never see it. */
export class Interrupted extends Error {}

/** @throws CallError MACHINE_FULL */
export const unlessFull = <T>(result: T): Exclude<T, Rejection> => {
  if (!isRejection(result)) return result as Exclude<T, Rejection>;
  if (result.code !== 'FULL') throw new Interrupted(result.code);
  const facts = result.details as { readonly limit: string; readonly max: number };
  const { limit, max } = facts;
  const detail = `the limit ${limit} of ${max.toLocaleString('en-US')} is reached; remove something, or raise it with setLimits({ ${limit} })`;
  throw failure('MACHINE_FULL', detail, { facts });
};

export const ignore = (): void => {};

/** Repeats a command that removes a page at a time, and adds up their counts. After the first, no failure is `not-executed`. */
export const inSteps = async (step: () => Promise<{ count: number; hasMore: boolean }>): Promise<number> => {
  for (let total = 0; ;) {
    const { count, hasMore } = await step().catch((error: unknown) =>
      Promise.reject(total === 0 ? error : new CallError(error, 'unknown')),
    );
    total += count;
    if (!hasMore) return total;
  }
};
