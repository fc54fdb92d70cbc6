/** A step of the second phase of a run, the one without faults. */

export interface Phase {
  readonly name: string;
  /** The check that fails if the step takes too long. Default: `liveness`. */
  readonly check?: string;
  /** How long it may take, simulated ms. Default: `FinalChecks.limitMs`. */
  readonly limitMs?: number;
  readonly begin?: () => void;
  /** What keeps the step from being complete, apart from the cluster's recovery. */
  readonly lacks?: () => string | undefined;
  /** Advances the step. Called after each poll at which `lacks` returns a reason. */
  readonly goOn?: () => void;
}
