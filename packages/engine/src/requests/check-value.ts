/** Lets a machine refuse a value before it is proposed (`CHECK_VALUE`). */

import { CHECK_VALUE, GaiosError, printable, type Clock, type StateMachine } from '@gaios/sm-base';
import { isThenable } from '@gaios/sm-base/internal';
import { isOnThread, refusalOf } from '../api/machine-results.ts';
import { reasonOf } from '../util/errors.ts';
import { limited, type Limits } from '../util/with-timeout.ts';

/**
 * A machine's reason for a refusal is cut to this length, because it may quote the value, and must fit into an answer.
 */
const REASON_LENGTH_MAX = 1_000;

export interface ValueCheck extends Pick<Limits, 'timeoutMs' | 'signal'> {
  readonly groupIdx: number;
  readonly clock: Clock;
}

/**
 * Asks the machine whether it accepts the value, and throws or rejects if it does not. Returns a promise only if the
 * machine's check is asynchronous, as it always is for a machine on a thread.
 * @throws GaiosError INVALID_ARGUMENT
 */
export const checkValue = (
  machine: StateMachine,
  value: Uint8Array,
  { groupIdx, clock, timeoutMs, signal }: ValueCheck,
): Promise<void> | undefined => {
  const facts = { groupIdx, smId: machine.smId };
  const refuse = (why: string | undefined): undefined => {
    if (why === undefined) return undefined;
    const reason = printable(why.slice(0, REASON_LENGTH_MAX));
    const detail = `state machine ${machine.smId} has refused the value: ${reason}`;
    throw new GaiosError('INVALID_ARGUMENT', detail, { facts: { ...facts, reason } });
  };
  // If the check itself may have crashed the machine's thread, fail with MACHINE_QUERY_FAILED, so that the call is not
  // retried. A retry would crash the thread on each replica in turn.
  const threadFailed = (error: unknown): never => {
    if (error instanceof GaiosError && error.facts['culprit'] !== groupIdx) throw error;
    throw new GaiosError('MACHINE_QUERY_FAILED', reasonOf(error), { facts, cause: error });
  };
  const refusal = isOnThread(machine)
    ? (machine[CHECK_VALUE]!(value) as Promise<string | undefined>).catch(threadFailed)
    : refusalOf(machine, value);
  if (!isThenable(refusal)) return refuse(refusal);
  return limited(clock, refusal, { timeoutMs, signal, facts }).then(refuse);
};
