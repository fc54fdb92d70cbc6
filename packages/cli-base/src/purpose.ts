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

const ADVICE = {
  repair:
    "Add --as production if the repaired cluster takes the old one's place. For staging, stop the copies, run `gaios repair plan --restored` on their folders, and apply that plan with --as copy",
  import:
    "Add --as production if the restored cluster takes the old one's place. For staging or a test, add --as copy: a copy performs no effects, and makes no scheduled backups",
};

/** There is no default. Production as a copy would make no backups, and a copy as production would repeat its effects. */
export const requirePurpose = ({ as }: PurposeFlags, command: keyof typeof ADVICE): Purpose => {
  if (as === undefined) throw usageError(`nothing was changed. ${ADVICE[command]}`);
  return as;
};

/** Writes to standard error, so that it is seen with `--json`, too. */
export const tellOfCopy = (copyId: number | undefined, flags: PurposeFlags, io: CliIo): void => {
  if (copyId === undefined || flags.as === 'copy') return;
  io.err(
    `warning: THIS CLUSTER IS A COPY, because an earlier run has made it one. It serves calls, but it performs no effects, makes no scheduled backups, and does not stop the nodes of the old cluster. ${promotionAdvice(copyId)}.\n`,
  );
};
