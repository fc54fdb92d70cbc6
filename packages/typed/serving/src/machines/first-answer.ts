/** Answers a repeat under an idempotency key, although the node would refuse the command now. */

import { answerTo, type Idempotency } from '@gaios/machine';
import { type Reply } from '@gaios/handles/internal';
import { GaiosError } from '@gaios/sm-base';
import { andThen, notExecuted, timeLeft } from '@gaios/engine/internal';
import {
  type CallRequest,
  type Guard,
  type RequestOptions,
  isRefusalOfClass,
} from '@gaios/services/internal';
import type { LocalMachine } from './local-machine.ts';

/**
 * Calls `propose`, and answers from the table of keys if the command is refused. A repeat may meet a refusal that its first
 * attempt did not: the disk has filled up since, or a release has renamed the command. Its caller must not conclude that
 * nothing has run.
 */
export const withFirstAnswer = (
  machine: LocalMachine,
  { name, caller }: CallRequest,
  idempotency: Idempotency,
  { guard, ...options }: RequestOptions,
  propose: (guard: Guard | undefined) => Promise<Reply>,
): Promise<Reply> => {
  const { clock } = machine.shared;
  const left = timeLeft(clock, options);
  // Only a caller that the guard has admitted may learn the answer.
  let isAuthorized = guard === undefined;
  const refused = async (refusal: unknown): Promise<Reply> => {
    if (isRefusalOfClass(refusal)) {
      if (!isAuthorized) await guard?.(refusal as GaiosError);
      await machine.read(left());
    } else if (!isAuthorized || !(refusal instanceof GaiosError) || refusal.outcome !== 'not-executed')
      throw refusal;
    // After the other refusals, a barrier would add to the load, or wait for a quorum that is gone.
    else if (refusal.code === 'NO_SPACE') await machine.read(left()).catch(() => {});
    const reply = machine.peek((replica, at) => {
      machine.checkBound();
      return replica.read(at, (store) => answerTo(store, { name, idempotency, caller }, clock.wallMs()));
    });
    if (reply === undefined) throw refusal;
    return reply;
  };
  const notingGuard: Guard = (...checked) => {
    isAuthorized = false;
    return andThen(guard?.(...checked), () => void (isAuthorized = true));
  };
  try {
    return propose(guard && notingGuard).catch(refused);
  } catch (error) {
    return refused(notExecuted(error));
  }
};
