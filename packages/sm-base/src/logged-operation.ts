/** An operation as the log has it, and what a machine is told about it. */

import type { SMCtx } from './sm-ctx.ts';
import type { ExecuteContext } from './state-machine.ts';

export interface LoggedOperation {
  readonly instanceId: number;
  readonly batchIndex: number;
  readonly nowMs: number;
  /** The version in force of its machine. Default 1. */
  readonly version?: number;
  readonly value: Uint8Array;
}

/** The context of an operation. It is the same wherever the operation is executed, except for `smCtx`. */
export const contextOf = (
  groupIdx: number,
  { instanceId, batchIndex, nowMs, version = 1 }: LoggedOperation,
  smCtx?: SMCtx,
): ExecuteContext =>
  smCtx === undefined
    ? { groupIdx, instanceId, batchIndex, nowMs, version }
    : { groupIdx, instanceId, batchIndex, nowMs, version, smCtx };
