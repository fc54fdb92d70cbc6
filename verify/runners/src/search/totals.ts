/** The combined results of many runs. */

import type { FaultKind } from '@gaios/testkit/sim';
import type { SimulationReport } from '@gaios/verify/sim/run';

export class Totals {
  runs = 0;
  simulatedMs = 0;
  steps = 0;
  proposals = 0;
  reads = 0;
  configurations = 0;
  readmissions = 0;
  changes = 0;
  checkpointsMade = 0;
  checkpointsInstalled = 0;
  readonly faults: Partial<Record<FaultKind, number>> = {};
  /** How the phases of a bare majority have ended. */
  readonly majorities: Record<string, number> = {};
  /** The longest that a majority has taken to serve, in election timeouts. */
  slowest = 0;
  readonly failed: number[] = [];

  add({
    seed,
    failure,
    simulatedMs,
    steps,
    clients,
    faults,
    changes,
    checkpoints,
    configurations,
    readmissions,
    majority,
  }: SimulationReport): void {
    this.runs++;
    this.simulatedMs += simulatedMs;
    this.steps += steps;
    this.proposals += clients.proposals;
    this.reads += clients.reads;
    this.configurations += configurations;
    this.readmissions += readmissions;
    this.changes += changes.asked;
    this.checkpointsMade += checkpoints.made;
    this.checkpointsInstalled += checkpoints.installed;
    for (const [kind, count] of Object.entries(faults) as [FaultKind, number][]) {
      this.faults[kind] = (this.faults[kind] ?? 0) + count;
    }
    if (majority !== undefined) {
      this.majorities[majority.outcome] = (this.majorities[majority.outcome] ?? 0) + 1;
      this.slowest = Math.max(this.slowest, majority.slowest);
    }
    if (failure !== undefined) this.failed.push(seed);
  }

  /** Counts a run that has ended its process. */
  addCrash(seed: number): void {
    this.runs++;
    this.failed.push(seed);
  }

  summary(): string {
    const faults = Object.entries(this.faults).toSorted(([a], [b]) => (a < b ? -1 : 1));
    const majorities = Object.entries(this.majorities).map(([outcome, count]) => `${outcome} ${count}`);
    return (
      `${this.runs} runs, ${this.failed.length} failed, ${(this.simulatedMs / 3_600_000).toFixed(2)} simulated hours, ` +
      `${this.proposals} proposals, ${this.reads} reads, ${this.changes} changes asked for, ${this.configurations} configurations, ${this.readmissions} readmissions, ` +
      `${this.checkpointsMade} checkpoints made and ${this.checkpointsInstalled} installed, faults: ` +
      (faults.map(([kind, count]) => `${kind} ${count}`).join(', ') || 'none') +
      (majorities.length === 0
        ? ''
        : `\nbare majorities: ${majorities.join(', ')}; the slowest took ${this.slowest.toFixed(1)} election timeouts`)
    );
  }

  speed(realMs: number): string {
    const ratio = (this.simulatedMs / realMs).toFixed(0);
    const steps = ((this.steps / realMs) * 1000).toFixed(0);
    return `${ratio} simulated seconds and ${steps} steps per real second, in ${(realMs / 1000).toFixed(1)} s`;
  }
}
