/** What all groups of a node may hold together, in units of the limit of one group. */
const GROUPS = 4;

/** The bytes that the queues of one kind hold in all groups of a node. Without it, their limits would add up. */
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
