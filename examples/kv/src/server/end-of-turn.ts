/**
 * Collects items, and passes them on together. The first ones of a turn of the event loop are passed on as soon as the
 * running callback and its promises are done. Later ones wait for the end of the turn, so that items which lead to
 * further items cannot hold up the event loop.
 */
export class EndOfTurn<T> {
  readonly #handOver: (items: readonly T[]) => void;
  #items: T[] = [];
  #scheduled = false;

  constructor(handOver: (items: readonly T[]) => void) {
    this.#handOver = handOver;
  }

  add(item: T): void {
    this.#items.push(item);
    if (this.#scheduled) return;
    this.#scheduled = true;
    setImmediate(this.#end);
    process.nextTick(this.#passOn);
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
