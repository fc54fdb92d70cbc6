/**
 * Answers a refused proposal from the table of request ids. A repeat may meet a refusal that its first attempt did not, and
 * its caller must not conclude that nothing has run (docs/requests.md, "Request ids").
 */

import { GaiosError, type Clock, type RequestId, type SMCtx } from '@gaios/sm-base';
import type { ProposeOptions, ProposeResult, ReadOptions } from '../api/types.ts';
import type { Executor } from '../execution/executor.ts';
import { decodeResult } from '../execution/result-bytes.ts';
import { notExecuted } from '../util/errors.ts';
import { timeLeft } from '../util/with-timeout.ts';

interface Group {
  readonly groupIdx: number;
  readonly executor: Pick<Executor, 'findRequest'>;
  readonly stall: GaiosError | undefined;
  read(options: ReadOptions): Promise<unknown>;
}

interface Request {
  readonly requestId: RequestId;
  readonly smId: number;
  readonly context: SMCtx | undefined;
  readonly options: ProposeOptions & { readonly timeoutMs: number };
}

/** Calls `propose`, which may also throw. A refusal stands only if this replica has not executed the request. */
export const withFirstResult = (
  group: Group,
  clock: Clock,
  request: Request,
  propose: () => Promise<ProposeResult>,
): Promise<ProposeResult> => {
  const left = timeLeft(clock, request.options);
  // The caller may use the same objects for its next request.
  const kept = { ...request, requestId: { ...request.requestId }, options: { ...request.options } };
  const refused = async (refusal: unknown): Promise<ProposeResult> => {
    if (!(refusal instanceof GaiosError) || refusal.outcome !== 'not-executed') throw refusal;
    // After the other refusals, a barrier would add to the load, or wait for a quorum that is gone.
    if (refusal.code === 'NO_SPACE') await group.read(left()).catch(() => {});
    return firstResult(group, kept, refusal);
  };
  try {
    return propose().catch(refused);
  } catch (error) {
    return refused(notExecuted(error));
  }
};

/** @throws GaiosError `refusal`, REQUEST_EXPIRED, RESULT_LOST */
const firstResult = (
  group: Group,
  { requestId, smId, context, options }: Request,
  refusal: GaiosError,
): ProposeResult => {
  const known = group.executor.findRequest(requestId);
  const details = { facts: { groupIdx: group.groupIdx }, cause: refusal };
  if (known === 'expired')
    throw new GaiosError('REQUEST_EXPIRED', undefined, { ...details, outcome: 'unknown' });
  if (known?.smId !== smId) throw refusal;
  // A stalled replica may differ from the others, and a confirmation needs an entry in the log.
  if (known.result === undefined || group.stall !== undefined || options.confirm !== undefined) {
    const detail = `the request was executed before, but this node cannot give its result now: ${refusal.message}`;
    throw new GaiosError('RESULT_LOST', detail, { ...details, outcome: 'executed' });
  }
  const result = decodeResult(known.result);
  if (context !== undefined) Reflect.set(context, 'result', result);
  return { instanceId: known.instanceId, batchIndex: known.batchIndex, result };
};
