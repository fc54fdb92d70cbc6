/** All groups of a node together may hold this many times the limit of one group. */
const GROUPS = 4;

/**
 * Counts the bytes in the queues of one kind, over all groups of a node, against a common limit. Without it, the limits
 * of the single groups would add up.
 */
export class ByteBudget {
  used = 0;
  readonly #max: number;

  constructor(bytesMaxOfGroup: number) {
    this.#max = GROUPS * bytesMaxOfGroup;
  }

  get isUsedUp(): boolean {
    return this.used >= this.#max;
  }
}
