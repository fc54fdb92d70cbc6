/** Lets a restore fetch and print as the flags of a command say. */

import { printable } from '@gaios/sm-base';
import { restorePorts } from 'gaios/command/internal';
import type { Context } from '@gaios/backups/restore/internal';
import { ProgressBar } from '../checkpoint/bar.ts';
import { fetchBackup, type FetchFlags } from '../checkpoint/fetch.ts';
import type { CliIo } from '../io.ts';

export interface CliContext extends Context {
  readonly flags: FetchFlags;
  readonly io: CliIo;
}

export const restoreContext = <F extends FetchFlags>(
  flags: F,
  io: CliIo,
  scratch: () => string,
): CliContext & { readonly flags: F } => ({
  flags,
  io,
  scratch,
  ports: restorePorts,
  signal: io.signal,
  fetch: (location, newFolder) => fetchBackup(location, flags, io, newFolder),
  warn: (text) => io.err(`warning: ${printable(text)}\n`),
  tell: flags.json ? undefined : (text): void => io.err(`${printable(text)}\n`),
  progress: flags.json ? undefined : (...what): ProgressBar => new ProgressBar(io, ...what),
});
