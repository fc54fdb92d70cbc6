/**
 * Links between nodes that lose, delay and duplicate messages, and can be cut in one direction. Messages can also be
 * dropped or held back by kind.
 */

import type { Message } from '@gaios/core';
import type { PairMessage } from '@gaios/master';
import type { SeededRandom } from '@gaios/testkit-base';
import type { Agenda } from './agenda.ts';

/** A message on a link. */
export interface LeaseLetter {
  readonly from: number;
  readonly to: number;
  readonly message: PairMessage | Message;
  /** Sent between nodes, not within a group. */
  readonly isPair: boolean;
}

export type Selects = (letter: LeaseLetter) => boolean;

const pathOf = (from: number, to: number): string => `${from}>${to}`;

export class Links {
  lossChance = 0;
  readonly #random: SeededRandom;
  readonly #agenda: Agenda;
  readonly #cut = new Set<string>();
  /** Added to the delay of each message on a link, ms. */
  readonly #slow = new Map<string, number>();
  /** Selects messages that are dropped. */
  readonly #lost = new Set<Selects>();
  /** Selects messages that are held back. */
  readonly #holds = new Map<Selects, (() => void)[]>();

  constructor(random: SeededRandom, agenda: Agenda) {
    this.#random = random;
    this.#agenda = agenda;
  }

  cut(from: number, to: number): void {
    this.#cut.add(pathOf(from, to));
  }

  mend(from: number, to: number): void {
    this.#cut.delete(pathOf(from, to));
    this.#slow.delete(pathOf(from, to));
  }

  slow(from: number, to: number, ms: number): void {
    this.#slow.set(pathOf(from, to), ms);
  }

  /** Drops the selected messages from now on. Returns a function that ends this. */
  lose(selects: Selects): () => void {
    this.#lost.add(selects);
    return () => void this.#lost.delete(selects);
  }

  /**
   * Holds back the selected messages from now on. Returns a function that delivers them, even over links that are cut.
   */
  hold(selects: Selects): () => void {
    const kept: (() => void)[] = [];
    this.#holds.set(selects, kept);
    return () => {
      this.#holds.delete(selects);
      for (const arrive of kept.splice(0)) arrive();
    };
  }

  heal(): void {
    this.#cut.clear();
    this.#lost.clear();
    this.#holds.clear();
    this.#slow.clear();
    this.lossChance = 0;
  }

  post(letter: LeaseLetter, arrive: () => void): void {
    const random = this.#random;
    const path = pathOf(letter.from, letter.to);
    if (this.#cut.has(path) || random.chance(this.lossChance)) return;
    for (const selects of this.#lost) if (selects(letter)) return;
    for (const [selects, kept] of this.#holds) if (selects(letter)) return void kept.push(arrive);
    const deliver = (): void => {
      if (!this.#cut.has(path)) arrive();
    };
    const delayMs = random.between(0.2, 2) + (this.#slow.get(path) ?? 0) * random.between(0, 1);
    this.#agenda.at(delayMs, deliver);
    if (random.chance(this.lossChance / 2)) this.#agenda.at(delayMs * random.between(1, 4), deliver);
  }
}
