/** Tells a long run of code from a pause of the process, as the CPU limit of a container causes one. */

/** A reading costs as much as a quick view, so the runs that begin within this time share one, ms. */
const READING_MS = 10;

const read = (): { readonly cpuMs: number; readonly diskReads: number } => {
  // Node.js 20 knows only the time of all threads together.
  const { user, system } =
    (process as { threadCpuUsage?(): NodeJS.CpuUsage }).threadCpuUsage?.() ?? process.cpuUsage();
  return { cpuMs: (user + system) / 1000, diskReads: process.resourceUsage().fsRead };
};

export class WorkMeter {
  #before = { cpuMs: 0, diskReads: 0 };
  #readMs = -Infinity;

  /** A run is about to begin. */
  begin(nowMs: number): void {
    if (nowMs < this.#readMs + READING_MS) return;
    this.#readMs = nowMs;
    this.#before = read();
  }

  /** Whether the run has taken this much CPU time, or has read from a disk. */
  hasWorked(cpuMs: number): boolean {
    const now = read();
    return now.cpuMs - this.#before.cpuMs >= cpuMs || now.diskReads > this.#before.diskReads;
  }
}
