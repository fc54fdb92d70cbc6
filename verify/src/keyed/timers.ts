/** The machine of the probes of `KeyedStateMachine`. Each key has a list of timers, and counts those that have rung. */

import { KeyedStateMachine, type ApplyContext, type SmId } from 'gaios/engine';

export const TIMERS: SmId<Timers> = 1;
export const GROUPS = 2;

export interface Bell {
  dueMs: number[];
  rung: number;
}
type Operation = { type: 'set'; afterMs: number } | { type: 'ring' };

export class Timers extends KeyedStateMachine<Bell, Operation, { type: 'bell' }, { bell: Bell }> {
  static readonly groups = GROUPS;
  readonly smId = 1;

  initial(): Bell {
    return { dueMs: [], rung: 0 };
  }

  apply(bell: Bell, operation: Operation, { nowMs }: ApplyContext): void {
    if (operation.type === 'set') return void bell.dueMs.push(nowMs + operation.afterMs);
    const later = bell.dueMs.filter((atMs) => atMs > nowMs);
    bell.rung += bell.dueMs.length - later.length;
    bell.dueMs = later;
  }

  answer(bell: Bell): Bell {
    return bell;
  }

  override alarmAt({ dueMs }: Bell): number {
    return Math.min(...dueMs);
  }
}
