/**
 * The places in the log whose values were not executed, such as repeats, for `readLog`. Only execution can tell, and no
 * checkpoint records it. So this knows the instances that the process has gone through itself.
 */

/** Beyond this many instances with a skipped value, the oldest is forgotten. */
const INSTANCES_MAX = 65_536;

export class SkippedValues {
  /** The positions in the batch, by instance, the oldest first. */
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

  /** A checkpoint of this instance has replaced the state. */
  restored(instanceId: number): void {
    this.#skipped.clear();
    this.#unknownUpTo = instanceId;
  }

  /** For an instance that is executed. Undefined: the value was executed, too. */
  statusOf(instanceId: number, batchIndex: number): 'skipped' | 'unknown' | undefined {
    if (instanceId <= this.#unknownUpTo) return 'unknown';
    return this.#skipped.get(instanceId)?.includes(batchIndex) === true ? 'skipped' : undefined;
  }
}
