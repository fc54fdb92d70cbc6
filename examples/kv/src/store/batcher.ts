/**
 * Holds batches open while commands keep arriving. Clients that have just got their replies send the next commands
 * while the server is still reading the first of them. A proposal or read for each such trickle would cost messages and
 * syncs on all nodes. So the batches close when a turn of the event loop has brought nothing new. There is no timer: a
 * single command waits for one more turn, which takes microseconds on an idle node.
 */

/** Batches close after this many turns in any case. More turns gain nothing that can be measured. */
export const TURNS_MAX = 4;
/** Batches that have been open this long wait for no further turn, ms. On a busy node, that would add to long waits. */
export const OPEN_MS_MAX = 20;

export class Batcher<Batch> {
  readonly #close: (batches: readonly Batch[]) => void;
  readonly #now: () => number;
  #open: Batch[] = [];
  #openedAtMs = 0;
  #hasGrown = false;
  #turns = 0;

  /** `close` receives the batches in the order in which they were opened. */
  constructor(close: (batches: readonly Batch[]) => void, now: () => number) {
    this.#close = close;
    this.#now = now;
  }

  open(batch: Batch): void {
    this.grew();
    if (this.#open.push(batch) > 1) return;
    this.#openedAtMs = this.#now();
    setImmediate(this.#endOfTurn);
  }

  /** A command has joined an open batch. */
  grew(): void {
    this.#hasGrown = true;
  }

  readonly #endOfTurn = (): void => {
    const waits = this.#hasGrown && ++this.#turns < TURNS_MAX && this.#now() - this.#openedAtMs < OPEN_MS_MAX;
    this.#hasGrown = false;
    if (waits) return void setImmediate(this.#endOfTurn);
    const batches = this.#open;
    this.#open = [];
    this.#turns = 0;
    this.#close(batches);
  };
}
