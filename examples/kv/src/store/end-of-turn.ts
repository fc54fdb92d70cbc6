export interface EndOfTurnOptions {
  /**
   * The first items of a turn are passed on as soon as the running callback and its promises are done. Later ones wait
   * for the end of the turn, so that items which lead to further items cannot hold up the event loop. Default false.
   */
  readonly eager?: boolean;
}

/** Collects items during a turn of the event loop, and passes them on together at its end, with one `setImmediate`. */
export class EndOfTurn<T> {
  readonly #handOver: (items: readonly T[]) => void;
  readonly #eager: boolean;
  #items: T[] = [];
  #scheduled = false;

  constructor(handOver: (items: readonly T[]) => void, { eager = false }: EndOfTurnOptions = {}) {
    this.#handOver = handOver;
    this.#eager = eager;
  }

  add(item: T): void {
    this.#items.push(item);
    if (this.#scheduled) return;
    this.#scheduled = true;
    setImmediate(this.#end);
    if (this.#eager) process.nextTick(this.#passOn);
  }

  readonly #end = (): void => {
    this.#scheduled = false;
    this.#passOn();
  };

  readonly #passOn = (): void => {
    const items = this.#items;
    if (items.length === 0) return;
    this.#items = [];
    this.#handOver(items);
  };
}
