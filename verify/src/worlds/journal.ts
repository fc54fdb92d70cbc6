/** Records when each write is first executed, on any replica, and finds the orders that were not kept. */

/** Orders that the manual promises to one caller in one group. */
const ORDERS = {
  within: 'commands to one machine keep their order',
  across: 'commands to two machines keep their order',
  unknown: 'a write that a later read has missed is never executed',
};

interface Write {
  readonly caller: string;
  /** The machine, if the write is a command that must keep its order. */
  readonly smId: number | undefined;
  isExecuted: boolean;
  wasMissed: boolean;
}

export class Journal {
  /** By their ids, which grow in the order of the calls. */
  readonly #writes: Write[] = [];
  /** The highest id that was executed, for each caller, and for each machine of a caller. */
  readonly #highest = new Map<string, number>();
  readonly #broken = new Set<string>();
  /** The order across machines holds only until a leader or a connection is lost. */
  checksAcross = true;

  get brokenOrders(): string[] {
    return [...this.#broken].toSorted();
  }

  /** Returns the id of a new write. `caller` names the caller and the group. */
  begin(caller: string, orderedIn?: number): number {
    return this.#writes.push({ caller, smId: orderedIn, isExecuted: false, wasMissed: false }) - 1;
  }

  executed(id: number): void {
    const write = this.#writes[id]!;
    if (write.isExecuted) return;
    write.isExecuted = true;
    const { caller, smId, wasMissed } = write;
    if (wasMissed) this.#broken.add(`${caller}: ${ORDERS.unknown}`);
    if (smId === undefined) return;
    const [isLateInMachine, isLate] = [this.#isLate(`${caller} ${smId}`, id), this.#isLate(caller, id)];
    if (isLateInMachine) this.#broken.add(`${caller}: ${ORDERS.within}`);
    else if (isLate && this.checksAcross) this.#broken.add(`${caller}: ${ORDERS.across}`);
  }

  isExecuted(id: number): boolean {
    return this.#writes[id]?.isExecuted === true;
  }

  /** A read has told the caller that this write was not executed. */
  missed(id: number): void {
    const write = this.#writes[id]!;
    write.wasMissed = true;
    if (write.isExecuted) this.#broken.add(`${write.caller}: ${ORDERS.unknown}`);
  }

  #isLate(key: string, id: number): boolean {
    if (id < (this.#highest.get(key) ?? 0)) return true;
    this.#highest.set(key, id);
    return false;
  }
}
