/** Decides when a group makes its next checkpoint: after a number of instances, an amount of log, or a time. */

export interface PolicyOptions {
  /** A checkpoint is due when one of the three limits is reached. 0 turns a limit off. */
  readonly everyInstances: number;
  readonly everyBytes: number;
  readonly everyMs: number;
  /**
   * If the last checkpoint is larger than one of these sizes, `everyInstances` or `everyBytes` grows in proportion to
   * the checkpoint's size. If the size is absent, that limit never grows.
   */
  readonly instancesGrowFromBytes?: number;
  readonly bytesGrowFromBytes?: number;
  /** The minimum time between two checkpoints. */
  readonly restMs: number;
  /** The delay after a failure. It doubles with each further failure, up to `retryMaxMs`. */
  readonly retryMinMs: number;
  readonly retryMaxMs: number;
}

export const POLICY_DEFAULTS: PolicyOptions = {
  // With this default, a restart replays at most a few seconds of work.
  everyInstances: 100_000,
  everyBytes: 256 * 1024 * 1024,
  everyMs: 0,
  restMs: 10_000,
  retryMinMs: 5_000,
  retryMaxMs: 600_000,
};

/**
 * Moves the time from which `everyMs` is counted back to `sinceMs`. The interval may have begun before this policy was
 * created, for example in an earlier process.
 */
export let backdate: (policy: CheckpointPolicy, sinceMs: number) => void;

export class CheckpointPolicy {
  readonly #options: PolicyOptions;
  #instanceId: number;
  #sinceMs: number;
  #bytes = 0;
  #instancesFactor = 1;
  #bytesFactor = 1;
  #failures = 0;
  #isOwed = false;
  #notBeforeMs: number;

  /** `instanceId` is the instance of the last checkpoint, or 0 if there is none. */
  constructor(options: Partial<PolicyOptions>, instanceId: number, nowMs: number) {
    this.#options = { ...POLICY_DEFAULTS, ...options };
    this.#instanceId = instanceId;
    this.#sinceMs = nowMs;
    this.#notBeforeMs = nowMs;
  }

  /** The instance of the last checkpoint, and since when this policy has known it. */
  get last(): { readonly instanceId: number; readonly sinceMs: number } {
    return { instanceId: this.#instanceId, sinceMs: this.#sinceMs };
  }

  static {
    backdate = (policy, sinceMs) => void (policy.#sinceMs = Math.min(policy.#sinceMs, sinceMs));
  }

  /** Adds to the amount of log that was executed since the last checkpoint. */
  executed(bytes: number): void {
    this.#bytes += bytes;
  }

  /**
   * Records the size of the last checkpoint, which predicts the cost of the next one. Large checkpoints are made less
   * often.
   */
  sized(bytes: number): void {
    const { instancesGrowFromBytes = Infinity, bytesGrowFromBytes = Infinity } = this.#options;
    this.#instancesFactor = Math.max(1, bytes / instancesGrowFromBytes);
    this.#bytesFactor = Math.max(1, bytes / bytesGrowFromBytes);
  }

  isDue(executedUpTo: number, nowMs: number): boolean {
    const instances = executedUpTo - this.#instanceId;
    if (instances <= 0 || nowMs < this.#notBeforeMs) return false;
    const { everyInstances, everyBytes, everyMs } = this.#options;
    if (this.#isOwed) return true;
    if (everyInstances > 0 && instances >= everyInstances * this.#instancesFactor) return true;
    if (everyBytes > 0 && this.#bytes >= everyBytes * this.#bytesFactor) return true;
    return everyMs > 0 && nowMs - this.#sinceMs >= everyMs;
  }

  /** Records that there is a new checkpoint, which this node has made or installed. */
  made(instanceId: number, nowMs: number): void {
    this.#instanceId = Math.max(this.#instanceId, instanceId);
    this.#bytes = 0;
    this.#failures = 0;
    this.#isOwed = false;
    this.#sinceMs = nowMs;
    this.#notBeforeMs = nowMs + this.#options.restMs;
  }

  /**
   * Makes a checkpoint due as soon as possible, even in an idle group. This is needed if the newest checkpoint was
   * damaged and removed, since the log before it may already be deleted, or if another node needs a later checkpoint.
   * `instanceId` is the instance of the newest remaining checkpoint, or 0.
   */
  owe(instanceId: number): void {
    this.#instanceId = instanceId;
    this.#isOwed = true;
  }

  failed(nowMs: number): void {
    const { retryMinMs, retryMaxMs } = this.#options;
    this.#notBeforeMs = nowMs + Math.min(retryMaxMs, retryMinMs * 2 ** Math.min(this.#failures, 20));
    this.#failures++;
  }
}
