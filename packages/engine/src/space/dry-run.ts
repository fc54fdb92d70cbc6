/**
 * Measures how much space a command needs, by a trial run. It is used for commands that the operator allows on full
 * disks. Once a command is in the log, every replica must execute it, so a command that does not fit would stall them
 * all.
 */

import type { SMFac } from '@gaios/sm-base';
import { stateFilesOf } from '@gaios/sm-base/internal';
import type { Executor } from '../execution/executor.ts';

/**
 * A command's bytes, or a function that encodes them. The function is called only if a disk is full, which saves the
 * encoding otherwise.
 */
export type CommandValue = Uint8Array | (() => Uint8Array);

export interface DryRunGroup {
  readonly groupIdx: number;
  readonly machines: SMFac;
  readonly executor: Pick<Executor, 'idle' | 'isRestoring' | 'nextOperation' | 'nowMs' | 'declarationOf'>;
}

/**
 * Returns the disk space that the machine needs to execute the command. Returns 0 if the machine cannot measure that at
 * all, and undefined if it cannot right now.
 */
export const bytesToExecute = (
  { groupIdx, machines, executor }: DryRunGroup,
  smId: number,
  value: CommandValue,
  wallMs: number,
): number | undefined => {
  const machine = machines.get(smId);
  const files = machine && stateFilesOf(machine, groupIdx);
  if (files?.bytesToExecute === undefined) return 0;
  if (!executor.idle || executor.isRestoring) return undefined;
  const { instanceId, batchIndex } = executor.nextOperation;
  const [nowMs, { version }] = [Math.max(wallMs, executor.nowMs), executor.declarationOf(smId)];
  const bytes = typeof value === 'function' ? value() : value;
  try {
    return files.bytesToExecute(bytes, { groupIdx, instanceId, batchIndex, nowMs, version });
  } catch {
    return undefined;
  }
};
