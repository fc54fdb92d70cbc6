/** The progress bar of a replay. */

import type { ReplayOptions } from '@gaios/backups/restore/internal';
import { ProgressBar } from '../checkpoint/bar.ts';
import type { CliIo } from '../io.ts';

export const progressOf = (
  groupIdx: number,
  { json }: { readonly json?: true },
  io: CliIo,
): ReplayOptions['progress'] =>
  json ? undefined : (total) => new ProgressBar(io, `replaying group ${groupIdx}`, total, 'instances');
