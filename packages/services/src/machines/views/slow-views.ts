/**
 * Remembers which views have blocked this node too long. A pause of the process can make any view look slow, so a view comes
 * back after many quick runs in a reader. It needs ten times as many each time, since its time may depend on its argument.
 */

export const SLOW_VIEW_MS = 50;
const QUICK_VIEW_MS = 10;
export const QUICK_RUNS = 100;

interface Record {
  isSlow: boolean;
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
  ranOnNode(machineClass: object, name: string, tookMs: number): boolean {
    if (tookMs < SLOW_VIEW_MS || this.has(machineClass, name)) return false;
    const views = this.#classes.get(machineClass) ?? new Map<string, Record>();
    const before = views.get(name)?.quickRunsNeeded;
    const quickRunsNeeded = before === undefined ? QUICK_RUNS : before * 10;
    this.#classes.set(machineClass, views.set(name, { isSlow: true, quickRuns: 0, quickRunsNeeded }));
    return true;
  }

  /** `tookMs` is Infinity for a run that has not ended. */
  ranInReader(machineClass: object, name: string, tookMs: number): void {
    const record = this.#classes.get(machineClass)?.get(name);
    if (record?.isSlow !== true) return;
    record.quickRuns = tookMs < QUICK_VIEW_MS ? record.quickRuns + 1 : 0;
    record.isSlow = record.quickRuns < record.quickRunsNeeded;
  }
}
