/** Runs a limited number of tasks at a time. The others wait, in order. */

export class Semaphore {
  readonly #max: number;
  readonly #waiting: (() => void)[] = [];
  #underWay = 0;

  constructor(max: number) {
    this.#max = max;
  }

  /**
   * Runs `work` as soon as a place is free. `work` may call `pass` to free its place early, so that the next task
   * begins before this one has ended.
   */
  async take<T>(work: (pass: () => void) => Promise<T>): Promise<T> {
    if (this.#underWay >= this.#max) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    else this.#underWay++;
    let isOver = false;
    const pass = (): void => {
      if (isOver) return;
      isOver = true;
      const next = this.#waiting.shift();
      if (next === undefined) this.#underWay--;
      else next();
    };
    try {
      return await work(pass);
    } finally {
      pass();
    }
  }
}
