/** A progress bar on stderr. If stderr is no terminal, it prints a new line now and then instead. */

import { amountText } from '@gaios/engine/internal';
import type { CliIo } from '../io.ts';

const WIDTH = 30;
/** Time between two updates on a terminal, ms. */
const DRAW_EVERY_MS = 100;
/** Time between two lines in a log, ms. */
const SAY_EVERY_MS = 10_000;

export { bytesText } from '@gaios/engine/internal';

export class ProgressBar {
  readonly #io: CliIo;
  readonly #what: string;
  readonly #total: number | undefined;
  readonly #text: ((amount: number) => string) | undefined;
  #done = 0;
  #drawnMs: number;
  #isDrawn = false;

  /** `unit`: what is counted, in the plural. Default: bytes. */
  constructor(io: CliIo, what: string, total?: number, unit?: string) {
    this.#text = unit === undefined ? undefined : (amount): string => `${amount} ${unit}`;
    this.#io = io;
    this.#what = what;
    this.#total = total;
    this.#drawnMs = performance.now();
  }

  readonly add = (amount: number): void => {
    this.#done += amount;
    const nowMs = performance.now();
    if (nowMs - this.#drawnMs < (this.#io.isTerminal ? DRAW_EVERY_MS : SAY_EVERY_MS)) return;
    this.#drawnMs = nowMs;
    this.#render();
  };

  /** Draws the bar for the last time, and ends its line. */
  end(): void {
    if (!this.#isDrawn) return;
    this.#render();
    if (this.#io.isTerminal) this.#io.err('\n');
  }

  #render(): void {
    this.#isDrawn = true;
    const share = this.#total === 0 ? 1 : Math.min(1, this.#done / (this.#total ?? Infinity));
    const full = Math.round(share * WIDTH);
    const bar = this.#total === undefined ? '' : `[${'#'.repeat(full)}${' '.repeat(WIDTH - full)}] `;
    const line = `${this.#what} ${bar}${amountText(this.#done, this.#total, this.#text)}`;
    this.#io.err(this.#io.isTerminal ? `\r${line.padEnd(WIDTH)}` : `${line}\n`);
  }
}
