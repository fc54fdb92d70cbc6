/**
 * Remembers which views have blocked this node too long. A pause of the process can make any view look slow, so a long run
 * counts only if it has done work, or follows another long run. A view comes back after many quick runs in a reader. It needs
 * ten times as many each time, since its time may depend on its argument.
 */

import type { WorkMeter } from './work-meter.ts';

export const SLOW_VIEW_MS = 50;
const QUICK_VIEW_MS = 10;
export const QUICK_RUNS = 100;
/**
 * One long run after so many short ones is an outlier, even if it has done work: the garbage collector may have run in it.
 * Readers would spend more time on the short runs than the node has lost, and could not keep up with a frequent view.
 */
export const OUTLIER_AFTER_RUNS = 1_000;
export const OUTLIER_MS_MAX = 250;

interface Record {
  isSlow: boolean;
  /** Its last run on the node was long, but may have been a pause. */
  isSuspect: boolean;
  /** On the node, since its last long run. */
  shortRuns: number;
  /** In a reader, in a row. */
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
    const record = this.#recordOf(machineClass, name);
    if (tookMs < SLOW_VIEW_MS) {
      record.isSuspect = false;
      record.shortRuns++;
      return false;
    }
    if (record.isSlow) return false;
    const isOutlier = record.shortRuns >= OUTLIER_AFTER_RUNS && tookMs < OUTLIER_MS_MAX;
    record.isSlow = record.isSuspect || (!isOutlier && run.hasWorked(SLOW_VIEW_MS / 2));
    record.isSuspect = !record.isSlow;
    record.shortRuns = record.quickRuns = 0;
    if (record.isSlow) record.quickRunsNeeded = Math.max(QUICK_RUNS, record.quickRunsNeeded * 10);
    return record.isSlow;
  }

  /** `tookMs` is Infinity for a run that has not ended. */
  ranInReader(machineClass: object, name: string, tookMs: number): void {
    const record = this.#classes.get(machineClass)?.get(name);
    if (record?.isSlow !== true) return;
    record.quickRuns = tookMs < QUICK_VIEW_MS ? record.quickRuns + 1 : 0;
    record.isSlow = record.quickRuns < record.quickRunsNeeded;
  }

  #recordOf(machineClass: object, name: string): Record {
    let views = this.#classes.get(machineClass);
    if (views === undefined) this.#classes.set(machineClass, (views = new Map()));
    let record = views.get(name);
    if (record === undefined) {
      record = { isSlow: false, isSuspect: false, shortRuns: 0, quickRuns: 0, quickRunsNeeded: 0 };
      views.set(name, record);
    }
    return record;
  }
}
