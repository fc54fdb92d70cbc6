/** Asks a node where a typed machine runs. */

import type { AnswerOf } from '@gaios/operations/internal';
import { CliError } from '../failure.ts';
import type { AdminClient, GetOptions } from './client.ts';

/** Finds a machine and its groups. */
export const locate = async (
  client: AdminClient,
  options: GetOptions,
): Promise<AnswerOf<'/machine/find'>> => {
  const answer = await client.get('/machine/find', { ...options, also: [404] });
  const { error } = answer as { readonly error?: { code: string; message: string } };
  if (error === undefined) return answer;
  throw new CliError(error.message, { code: error.code });
};
