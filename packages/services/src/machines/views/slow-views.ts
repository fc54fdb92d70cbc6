/**
 * Remembers which views have blocked this node too long. A pause of the process can make any view look slow, so a long run
 * counts only if it has done work, or follows another long run. A view comes back after many quick runs in a reader. It needs
 * ten times as many each time, since its time may depend on its argument.
 */

import type { WorkMeter } from './work-meter.ts';

export const SLOW_VIEW_MS = 50;
const QUICK_VIEW_MS = 10;
export const QUICK_RUNS = 100;

interface Record {
  isSlow: boolean;
  /** Its last run on the node was long, but may have been a pause. */
  isSuspect: boolean;
  quickRuns: number;
  quickRunsNeeded: number;
}

export class SlowViews {
  /** By class, so all groups share what is known, and a new release begins afresh. */
  readonly #classes = new WeakMap<object, Map<string, Record>>();

  has(machineClass: object, name: string): boolean {
    return this.#classes.get(machineClass)?.get(name)?.isSlow === true;
  }

  /** Returns whether the view has become slow. */
  ranOnNode(machineClass: object, name: string, tookMs: number, run: Pick<WorkMeter, 'hasWorked'>): boolean {
    const known = this.#classes.get(machineClass)?.get(name);
    if (known !== undefined && tookMs < SLOW_VIEW_MS) known.isSuspect = false;
    if (tookMs < SLOW_VIEW_MS || known?.isSlow === true) return false;
    const isSlow = known?.isSuspect === true || run.hasWorked(SLOW_VIEW_MS / 2);
    const before = known?.quickRunsNeeded ?? 0;
    const quickRunsNeeded = isSlow ? Math.max(QUICK_RUNS, before * 10) : before;
    const views = this.#classes.get(machineClass) ?? new Map<string, Record>();
    this.#classes.set(
      machineClass,
      views.set(name, { isSlow, isSuspect: !isSlow, quickRuns: 0, quickRunsNeeded }),
    );
    return isSlow;
  }

  /** `tookMs` is Infinity for a run that has not ended. */
  ranInReader(machineClass: object, name: string, tookMs: number): void {
    const record = this.#classes.get(machineClass)?.get(name);
    if (record?.isSlow !== true) return;
    record.quickRuns = tookMs < QUICK_VIEW_MS ? record.quickRuns + 1 : 0;
    record.isSlow = record.quickRuns < record.quickRunsNeeded;
  }
}
