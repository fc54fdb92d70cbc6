/**
 * Tries a command that the operator lets through on full disks. Once it is in the log, every replica must execute it, so
 * a command that does not fit would stall them all.
 */

import type { SMFac } from '@gaios/sm-base';
import { stateFilesOf } from '@gaios/sm-base/internal';
import type { Executor } from '../execution/executor.ts';

/** A function spares the encoding while no disk is full. */
export type CommandValue = Uint8Array | (() => Uint8Array);

export interface DryRunGroup {
  readonly groupIdx: number;
  readonly machines: SMFac;
  readonly executor: Pick<Executor, 'idle' | 'isRestoring' | 'nextOperation' | 'nowMs' | 'declarationOf'>;
}

/** The room that the machine needs for the command: 0 if it does not tell, and undefined if it cannot tell now. */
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
