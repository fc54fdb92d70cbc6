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
  /** Called at each look at which something lacks. */
  readonly goOn?: () => void;
}
