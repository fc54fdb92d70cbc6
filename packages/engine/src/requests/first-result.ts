/**
 * When a proposal with a request id is refused, looks up whether an earlier attempt was executed, and if so answers
 * with that result. A retry may be refused although the first attempt was not, and its caller must not conclude that
 * nothing has run (docs/requests.md, "Request ids").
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

/**
 * Calls `propose`. If that throws or rejects with a refusal, and this replica has already executed the request, answers
 * from the first execution instead.
 */
export const withFirstResult = (
  group: Group,
  clock: Clock,
  request: Request,
  propose: () => Promise<ProposeResult>,
): Promise<ProposeResult> => {
  const left = timeLeft(clock, request.options);
  // Copy the request id and the options, because the caller may reuse these objects for its next request.
  const kept = { ...request, requestId: { ...request.requestId }, options: { ...request.options } };
  const refused = async (refusal: unknown): Promise<ProposeResult> => {
    if (!(refusal instanceof GaiosError) || refusal.outcome !== 'not-executed') throw refusal;
    // After NO_SPACE, catch up with a read barrier before the lookup. After other refusals, a barrier would add to the
    // load, or wait for a quorum that is gone.
    if (refusal.code === 'NO_SPACE') await group.read(left()).catch(() => {});
    return firstResult(group, kept, refusal);
  };
  try {
    return propose().catch(refused);
  } catch (error) {
    return refused(notExecuted(error));
  }
};

/**
 * Returns the remembered result of the request, or throws `refusal` if this replica has not executed it.
 * @throws GaiosError `refusal`, REQUEST_EXPIRED, RESULT_LOST
 */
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
  // Do not return a result that is lost or cannot be vouched for. The state of a stalled replica may differ from the
  // others, and `confirm` needs a new entry in the log.
  if (known.result === undefined || group.stall !== undefined || options.confirm !== undefined) {
    const detail = `the request was executed before, but this node cannot give its result now: ${refusal.message}`;
    throw new GaiosError('RESULT_LOST', detail, { ...details, outcome: 'executed' });
  }
  const result = decodeResult(known.result);
  if (context !== undefined) Reflect.set(context, 'result', result);
  return { instanceId: known.instanceId, batchIndex: known.batchIndex, result };
};
