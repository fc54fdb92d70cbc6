/** `gaios call --all-groups`: makes a call in each group of a machine, and prints how each has ended. */

import { jsonLine } from '../command.ts';
import { CliError, exitCodes, ProgramFailure } from '../failure.ts';
import type { CliIo } from '../io.ts';
import { table } from '../table.ts';

/** The body of an answer of the client port. */
export interface Answer {
  readonly result?: unknown;
  readonly rejection?: { readonly code: string; readonly details?: unknown };
}

type Ended = Answer & { readonly groupIdx: number; readonly error?: CliError };

/** Each call has a connection of its own. */
const CONCURRENCY = 32;

/** @throws an error with the exit code of the worst outcome */
export const callAllGroups = async (
  groups: number,
  call: (groupIdx: number) => Promise<Answer>,
  { json }: { readonly json?: true },
  io: CliIo,
): Promise<void> => {
  const all: Ended[] = [];
  let next = 0;
  const work = async (): Promise<void> => {
    for (let groupIdx = next++; groupIdx < groups; groupIdx = next++)
      try {
        all[groupIdx] = { groupIdx, ...(await call(groupIdx)) };
      } catch (error) {
        if (!(error instanceof CliError)) throw error;
        all[groupIdx] = { groupIdx, error };
      }
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, work));
  const rows = all.map((each) => [each.groupIdx, textOf(each)]);
  io.out(json ? jsonLine({ groups: all.map(asJson) }) : table(['GROUP', 'RESULT'], rows));
  const errors = all.flatMap(({ error }) => error ?? []);
  if (errors.length > 0) {
    if (!json) io.err(`error: the call failed in ${errors.length} of ${groups} groups\n`);
    throw new ProgramFailure(
      errors.some(({ exit }) => exit === 'unknown') ? exitCodes.unknown : exitCodes.failed,
    );
  }
  if (all.some(({ rejection }) => rejection !== undefined)) throw new CliError('', { exit: 'rejected' });
};

const asJson = ({ error, ...answer }: Ended): object => {
  if (error === undefined) return answer;
  const { code, message, facts, outcome } = error;
  return { ...answer, error: { code, message, facts, outcome } };
};

const textOf = ({ result, rejection, error }: Ended): string | undefined => {
  if (error !== undefined)
    return `error: ${error.code === undefined ? '' : `${error.code}: `}${error.message}`;
  if (rejection === undefined) return JSON.stringify(result);
  return `rejected: ${rejection.code} ${JSON.stringify(rejection.details) ?? ''}`;
};
