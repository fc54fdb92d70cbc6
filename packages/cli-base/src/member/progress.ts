/**
 * Prints the progress of a membership change on stderr: the plan, and each wait that lasts. Groups with the same words share
 * a line, and the lines come at growing intervals, so a thousand groups take only a few.
 */

import { groupBy } from '@gaios/operations/client/internal';
import type { WireProgress } from '../admin/wire.ts';
import type { CliIo } from '../io.ts';
import { groupRanges } from '../table.ts';
import { progressWords } from './words.ts';

const INTERVAL = { firstMs: 1_000, maxMs: 16_000 };
/** A shorter wait is part of every change. */
const LASTING_MS = 500;
/** The most waits that are printed at once. */
const WAITS_MAX = 3;

interface Line {
  readonly groupIdx: number;
  readonly words: string;
  readonly sinceMs: number;
  isPrinted: boolean;
}

export class Progress {
  readonly #io: Pick<CliIo, 'err'>;
  /** The first plan of each group. Later plans are what is left of it. */
  readonly #plans = new Map<number, Line>();
  readonly #waits = new Map<number, Line>();
  #timer: NodeJS.Timeout | undefined;

  constructor(io: Pick<CliIo, 'err'>) {
    this.#io = io;
    this.#printAfter(INTERVAL.firstMs);
  }

  add(event: WireProgress): void {
    const { groupIdx, kind } = event;
    const line = { groupIdx, words: progressWords(event), sinceMs: performance.now(), isPrinted: false };
    const wait = this.#waits.get(groupIdx) ?? line;
    if (kind === 'planned') this.#plans.set(groupIdx, this.#plans.get(groupIdx) ?? line);
    // No event tells that a change has settled, so that wait would never end.
    else if (kind === 'executed' || kind === 'settling') this.#waits.delete(groupIdx);
    else this.#waits.set(groupIdx, wait.words === line.words ? wait : { ...line, sinceMs: wait.sinceMs });
  }

  end(): void {
    clearTimeout(this.#timer);
    this.#printNews();
  }

  #printAfter(delayMs: number): void {
    this.#timer = setTimeout(() => {
      this.#printNews();
      this.#printAfter(Math.min(2 * delayMs, INTERVAL.maxMs));
    }, delayMs);
  }

  #printNews(): void {
    const lasting = [...this.#waits.values()].filter(
      ({ sinceMs }) => performance.now() - sinceMs >= LASTING_MS,
    );
    for (const [words, lines] of [
      ...newsOf([...this.#plans.values()]),
      ...newsOf(lasting).slice(0, WAITS_MAX),
    ]) {
      this.#io.err(`group ${groupRanges(lines)}: ${words}\n`);
      for (const line of lines) line.isPrinted = true;
    }
  }
}

const newsOf = (lines: readonly Line[]): [words: string, lines: Line[]][] => [
  ...groupBy(
    lines.filter(({ isPrinted }) => !isPrinted),
    ({ words }) => words,
  ),
];
