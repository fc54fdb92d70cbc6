/** Tells how far a run has got, so that a slow run does not look like one that hangs. */

import { writeFileSync } from 'node:fs';

/** How far a run has got. */
export interface SimulationProgress {
  readonly seed: number;
  /** The real time that the run has taken so far. */
  readonly elapsedMs: number;
  /** The simulated time that has passed. */
  readonly simulatedMs: number;
  /** The simulated time at which the faults end. Then the run goes on until the cluster has settled, and is checked. */
  readonly faultsUntilMs: number;
  /** Operations that state machines have executed, counted once for all replicas. */
  readonly executed: number;
}

/** The real time between two reports, ms. */
const EVERY_MS = 10_000;

/** No trap of a run replaces this clock. */
const realMs = (): number => process.uptime() * 1000;

const inSeconds = (ms: number): string => (ms / 1000).toFixed(1);

export const printProgress = ({
  seed,
  elapsedMs,
  simulatedMs,
  faultsUntilMs,
  executed,
}: SimulationProgress): void => {
  const phase =
    simulatedMs < faultsUntilMs
      ? `${inSeconds(simulatedMs)} of ${inSeconds(faultsUntilMs)} simulated seconds with faults are over`
      : `the faults are over, and the cluster has been settling for ${inSeconds(simulatedMs - faultsUntilMs)} simulated seconds`;
  try {
    // A stream would need the event loop, which a run can hold for long.
    writeFileSync(
      2,
      `simulate, seed ${seed}, after ${inSeconds(elapsedMs)} s: ${phase}; ${executed} operations were executed\n`,
    );
  } catch {
    // A closed or full pipe must not fail the run.
  }
};

/** Returns a function to call often. It passes on what `measure` returns whenever a report is due. */
export const progressReporter = (
  report: (progress: SimulationProgress) => void,
  measure: () => Omit<SimulationProgress, 'elapsedMs'>,
): (() => void) => {
  const startMs = realMs();
  let dueMs = startMs + EVERY_MS;
  return () => {
    const nowMs = realMs();
    if (nowMs < dueMs) return;
    dueMs = nowMs + EVERY_MS;
    report({ ...measure(), elapsedMs: Math.round(nowMs - startMs) });
  };
};
