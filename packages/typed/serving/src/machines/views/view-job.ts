/** A view as the job of a reader, and its answer. */

import type { MachineReplica, ViewQuery } from '@gaios/machine';
import type { Reply } from '@gaios/handles/internal';
import { NO_OBSERVER } from '@gaios/machine/internal';
import { GaiosError, type Clock, type ErrorCode } from '@gaios/sm-base';
import { reasonOf } from '@gaios/engine/internal';

export interface ViewJob {
  /** That of a `SharedFile`. */
  readonly source: unknown;
  readonly query: ViewQuery;
}

interface Failure {
  readonly code: ErrorCode;
  readonly message: string;
  readonly facts: GaiosError['facts'];
  readonly cause: { readonly message: string; readonly stack: string } | undefined;
}

/** `tookMs` is measured as on the node, without the opening of the database and the loading of the release. */
export type ViewAnswer = { readonly tookMs: number } & (
  { readonly reply: Reply } | { readonly reply?: undefined; readonly failure: Failure }
);

/** Runs in the reader. */
export const answerViewJob = (
  { source, query }: ViewJob,
  view: (source: unknown, query: ViewQuery, observer: MachineReplica['observer']) => Reply,
  clock: Pick<Clock, 'monotonicMs'>,
): ViewAnswer => {
  let [beganMs, tookMs] = [0, 0];
  const handlerBegan = (): void => void (beganMs = clock.monotonicMs());
  const handlerEnded = (): void => void (tookMs = clock.monotonicMs() - beganMs);
  try {
    const reply = view(source, query, { ...NO_OBSERVER, handlerBegan, handlerEnded });
    return { reply, tookMs };
  } catch (error) {
    return { failure: failureOf(error), tookMs };
  }
};

/** @throws GaiosError as the view would on the node */
export const replyOf = (answer: ViewAnswer): Reply => {
  if (answer.reply !== undefined) return answer.reply;
  const { code, message, facts, cause } = answer.failure;
  throw new GaiosError(code, message, { facts, cause: cause && Object.assign(new Error(), cause) });
};

const failureOf = (error: unknown): Failure => {
  const { code, message, facts, cause } =
    error instanceof GaiosError
      ? error
      : new GaiosError('MACHINE_QUERY_FAILED', reasonOf(error), { cause: error });
  // Only these can be sent for certain.
  const plain = Object.entries(facts).filter(
    ([, value]) => Object(value) !== value && typeof value !== 'symbol',
  );
  return {
    code,
    message,
    facts: Object.fromEntries(plain),
    cause: cause instanceof Error ? { message: reasonOf(cause), stack: String(cause.stack) } : undefined,
  };
};
