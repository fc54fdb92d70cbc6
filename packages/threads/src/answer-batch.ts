/** Runs a batch of queries in a worker, as if each had come in a message of its own. */

import { afterPromises } from '@gaios/engine/internal';
import type { StateMachine } from '@gaios/sm-base';
import { isThenable, whileReadable } from '@gaios/sm-base/internal';
import { packedError } from './channel.ts';
import { toBytes } from './answer-bytes.ts';
import type { Answer } from './answer-ring.ts';
import type { QueryBatch } from './messages.ts';

/** Passes each answer to `send` as soon as it is known. Resolves when all have been sent. */
export const answerBatch = async (
  machine: StateMachine,
  { firstId, queries, contexts }: QueryBatch,
  send: (answer: Answer) => void,
): Promise<void> => {
  const unfinished: Promise<void>[] = [];
  for (const [index, query] of queries.entries()) {
    const id = (firstId + index) | 0;
    const succeed = (result: unknown): void => send({ id, isError: false, bytes: toBytes(result) });
    const fail = (error: unknown): void => send({ id, isError: true, bytes: packedError(error) });
    try {
      const result = whileReadable(machine, () => machine.query?.(query, contexts[index]!));
      if (!isThenable(result)) succeed(result);
      else {
        unfinished.push(Promise.resolve(result).then(succeed).catch(fail));
        // An `async` query that waits for nothing is answered before the next one can block the worker.
        await new Promise<void>(afterPromises);
      }
    } catch (error) {
      fail(error);
    }
  }
  await Promise.all(unfinished);
};
