/** Lets a machine refuse a value before it is proposed (`CHECK_VALUE`). */

import { CHECK_VALUE, GaiosError, printable, type Clock, type StateMachine } from '@gaios/sm-base';
import { isThenable } from '@gaios/sm-base/internal';
import { isOnThread, refusalOf } from '../api/machine-results.ts';
import { reasonOf } from '../util/errors.ts';
import { limited, type Limits } from '../util/with-timeout.ts';

/** A reason may quote the value, and must fit into an answer. */
const REASON_LENGTH_MAX = 1_000;

export interface ValueCheck extends Pick<Limits, 'timeoutMs' | 'signal'> {
  readonly groupIdx: number;
  readonly clock: Clock;
}

/**
 * Returns a promise only if the machine does, as one on a thread always does.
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
  // A check that may have ended its thread is not repeated, since it would end the thread of each replica.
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
