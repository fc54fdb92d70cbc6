/** `gaios/command/internal`: what the `gaios` command needs besides `gaios/engine`. Importing it loads no typed machine. */

import type { Examine } from '@gaios/backups/internal';
import type { RestorePorts } from '@gaios/backups/restore/internal';
import { examinerOf, restorePortsOf } from './examine-checkpoint.ts';
import { preloaded } from './start/load-plugin.ts';
import { importPlugin } from './typed-link.ts';

/** Examines a checkpoint of any cluster. It loads the plug-in first, because the checkpoint may hold typed machines. */
export const examineAny: Examine = async (...checkpoint) =>
  examinerOf(preloaded.plugin ?? (await importPlugin()))(...checkpoint);

export const restorePorts: RestorePorts = { ...restorePortsOf(undefined), examine: examineAny };

export { ABORT_START } from './assembly.ts';
export { checkStart } from './start/check-start.ts';
