/** The flag `--as` of the commands that make a new cluster from old data, and what they say about the result. */

import { Option } from 'commander';
import { promotionAdvice, PURPOSES, type Purpose } from '@gaios/engine/internal';
import { usageError } from './failure.ts';
import type { CliIo } from './io.ts';

export interface PurposeFlags {
  readonly as?: Purpose | undefined;
}

export const purposeOption = (): Option =>
  new Option(
    '--as <purpose>',
    'what the result is; a copy performs no effects, makes no scheduled backups, and stops no other cluster',
  ).choices(PURPOSES);

/** A repair has no default. If production became a copy, nodes that return would go on as a second cluster. */
export const requirePurpose = ({ as }: PurposeFlags): void => {
  if (as === undefined)
    throw usageError(
      "nothing was changed. Add --as production if the repaired cluster takes the old one's place. For staging, stop the copies, run `gaios repair plan --restored` on their folders, and apply that plan with --as copy",
    );
};

/** Writes to standard error, so that it is seen with `--json`, too. */
export const tellOfCopy = (copyId: number | undefined, flags: PurposeFlags, io: CliIo): void => {
  if (copyId === undefined || flags.as === 'copy') return;
  const why =
    flags.as === undefined ? 'you have not passed --as production' : 'an earlier run has made it one';
  io.err(
    `warning: THIS CLUSTER IS A COPY, because ${why}. It serves calls, but it performs no effects, makes no scheduled backups, and does not stop the nodes of the old cluster. ${promotionAdvice(copyId)}.\n`,
  );
};
