/** An operation as the log has it, and what a machine is told about it. */

import type { SMCtx } from './sm-ctx.ts';
import type { ExecuteContext } from './state-machine.ts';

export interface LoggedOperation {
  readonly instanceId: number;
  readonly batchIndex: number;
  readonly nowMs: number;
  readonly value: Uint8Array;
}

/** The context of an operation. It is the same wherever the operation is executed, except for `smCtx`. */
export const contextOf = (
  groupIdx: number,
  { instanceId, batchIndex, nowMs }: LoggedOperation,
  smCtx?: SMCtx,
): ExecuteContext =>
  smCtx === undefined
    ? { groupIdx, instanceId, batchIndex, nowMs }
    : { groupIdx, instanceId, batchIndex, nowMs, smCtx };
