/** A repeat of a command that has run needs no room. So it gets its recorded reply even while the disk is full. */

import type { AttemptOptions, Reply } from '@gaios/handles/internal';
import type { GaiosError } from '@gaios/sm-base';

/** Rejects with `refusal`, unless `find` has a reply. `find` gets half of the time, so that the refusal reaches its caller. */
export const recordedOr = async (
  refusal: GaiosError,
  { timeoutMs, signal }: AttemptOptions,
  find: (options: AttemptOptions) => Promise<Reply | undefined>,
): Promise<Reply> => {
  const reply = await find({ timeoutMs: Math.ceil(timeoutMs / 2), signal }).catch(() => undefined);
  if (reply === undefined) throw refusal;
  return reply;
};
