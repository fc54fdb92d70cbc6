/**
 * Warns when the option `threads` is turned on or off for a node that has a log. On a thread, a machine gets its values as
 * Buffers, and elsewhere as plain Uint8Arrays. Programs rely on either kind, and their logs must replay as they did.
 */

import { existsSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Logger } from '@gaios/sm-base';

/** This empty file is in the data folder while the node runs with threads. */
const MARK = 'on-threads';

const ADVICE =
  '`execute` gets a Buffer on a thread, and a plain Uint8Array elsewhere. If your code calls value.toString() or ' +
  'value.slice(), this replica will differ from the others: use Buffer.from(value) instead (docs/threads.md)';

export const warnOfSwitch = async (
  dataDir: string,
  { hasThreads, hasLog }: { readonly hasThreads: boolean; readonly hasLog: boolean },
  logger: Logger,
): Promise<void> => {
  const mark = join(dataDir, MARK);
  if (existsSync(mark) === hasThreads) return;
  const change = hasThreads ? 'threads are on, and may have been off before' : 'threads were turned off';
  if (hasLog) logger.log('warn', `${change}. ${ADVICE}`, {});
  // If this fails, the next start warns again.
  await (hasThreads ? writeFile(mark, '') : rm(mark)).catch(() => {});
};
