/**
 * Remembers which values of the log were skipped instead of executed, such as repeated proposals, so that `readLog` can
 * say so. Only execution finds that out, and no checkpoint records it. So this class knows only about the instances
 * that this process has executed itself.
 */

/** Beyond this many instances with a skipped value, the oldest is forgotten. */
const INSTANCES_MAX = 65_536;

export class SkippedValues {
  /** For each instance with skipped values, their positions in its batch. The oldest instance comes first. */
  readonly #skipped = new Map<number, number[]>();
  #unknownUpTo = 0;

  add(instanceId: number, batchIndex: number): void {
    const ofInstance = this.#skipped.get(instanceId);
    if (ofInstance !== undefined) return void ofInstance.push(batchIndex);
    this.#skipped.set(instanceId, [batchIndex]);
    if (this.#skipped.size <= INSTANCES_MAX) return;
    const [oldest = 0] = this.#skipped.keys();
    this.#skipped.delete(oldest);
    this.#unknownUpTo = Math.max(this.#unknownUpTo, oldest);
  }

  /** Forgets everything up to this instance, because a checkpoint of it has replaced the state. */
  restored(instanceId: number): void {
    this.#skipped.clear();
    this.#unknownUpTo = instanceId;
  }

  /**
   * Says whether a value of an executed instance was skipped. Returns undefined if the value was executed, and
   * `unknown` if this process cannot tell.
   */
  statusOf(instanceId: number, batchIndex: number): 'skipped' | 'unknown' | undefined {
    if (instanceId <= this.#unknownUpTo) return 'unknown';
    return this.#skipped.get(instanceId)?.includes(batchIndex) === true ? 'skipped' : undefined;
  }
}
