/**
 * Holds batches open while commands keep arriving. Clients that have just got their replies send the next commands
 * while the server is still reading the first of them. A proposal or read for each such trickle would cost messages and
 * syncs on all nodes. So the batches close when a turn of the event loop has brought nothing new. There is no timer: a
 * single command waits for one empty turn, which takes microseconds.
 */

/** Batches close after this many turns in any case. More turns gain nothing that can be measured. */
export const TURNS_MAX = 4;

export class Batcher<Batch> {
  readonly #close: (batches: readonly Batch[]) => void;
  #open: Batch[] = [];
  #hasGrown = false;
  #turns = 0;

  /** `close` receives the batches in the order in which they were opened. */
  constructor(close: (batches: readonly Batch[]) => void) {
    this.#close = close;
  }

  open(batch: Batch): void {
    if (this.#open.push(batch) === 1) setImmediate(this.#endOfTurn);
    this.grew();
  }

  /** A command has joined an open batch. */
  grew(): void {
    this.#hasGrown = true;
  }

  readonly #endOfTurn = (): void => {
    const waits = this.#hasGrown && ++this.#turns < TURNS_MAX;
    this.#hasGrown = false;
    if (waits) return void setImmediate(this.#endOfTurn);
    const batches = this.#open;
    this.#open = [];
    this.#turns = 0;
    this.#close(batches);
  };
}
