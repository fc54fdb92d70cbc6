/**
 * Prints progress on stderr. All groups of a node are usually changed at once, with the same messages. Equal messages
 * within a short time become one line, so a thousand groups take only a few lines.
 */

import type { CliIo } from '../io.ts';
import { ranges } from '../table.ts';

/** How long equal messages are gathered, ms. */
const GATHER_MS = 250;

export class Progress {
  readonly #io: CliIo;
  readonly #gathered = new Map<string, number[]>();
  #timer: NodeJS.Timeout | undefined;

  constructor(io: CliIo) {
    this.#io = io;
  }

  say(groupIdx: number, words: string): void {
    const groups = this.#gathered.get(words) ?? [];
    if (!groups.includes(groupIdx)) groups.push(groupIdx);
    this.#gathered.set(words, groups);
    this.#timer ??= setTimeout(() => this.flush(), GATHER_MS);
  }

  flush(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    for (const [words, groups] of this.#gathered) this.#io.err(`group ${ranges(groups)}: ${words}\n`);
    this.#gathered.clear();
  }
}
