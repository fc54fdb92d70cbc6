/** Lets handlers fail to finish on simulated nodes, and tells the next process about it, as the watchdog of a real one does. */

import { nonceOf } from '@gaios/machine';
import type { NodeOptions } from 'gaios';

type Watchdog = NonNullable<NonNullable<NodeOptions['ports']>['watchdog']>;
type Unfinished = NonNullable<Watchdog['unfinished']>;

/** A handler that is running on a node. */
export interface Run extends Omit<Unfinished, 'isCertain'> {
  readonly nodeId: number;
}

/** `death` stands for an endless loop and for an exhausted heap. With `power failure`, the next process cannot be sure of it. */
export type Fate = 'finishes' | 'overflow' | 'death' | 'power failure';

export interface WatchedProcess {
  readonly nodeId: number;
  readonly disk: { readonly boot: number };
  readonly kill: () => void;
}

const overflow = (): number => overflow() + 1;

let meetFate: ((id: number) => void) | undefined;

/** Each handler calls it after it has made its changes. Outside a node, it does nothing. */
export const hazard = (id: number): void => meetFate?.(id);

export class Watchdogs {
  readonly #fateOf: (run: Run, id: number) => Fate;
  /** By disk. A note stays until a later one replaces it. */
  readonly #notes = new WeakMap<object, Unfinished>();

  constructor(fateOf: (run: Run, id: number) => Fate) {
    this.#fateOf = fateOf;
  }

  /** Makes the next process of the disk believe that this handler has not ended, as a power failure may. */
  mislead(disk: object, run: Run): void {
    this.#notes.set(disk, { ...run, isCertain: false });
  }

  portOf({ nodeId, disk, kill }: WatchedProcess): Watchdog {
    let isDead = false;
    const meet = (run: Run, fate: Fate): void => {
      if (fate === 'finishes') return;
      if (fate !== 'overflow') {
        isDead = true;
        this.#notes.set(disk, { ...run, isCertain: fate === 'death' });
        kill();
      }
      // In a dead process, this only keeps the entry from having an outcome.
      overflow();
    };
    return {
      unfinished: this.#notes.get(disk),
      began: (handler, entry) => {
        const run = { ...handler, nodeId, nonce: nonceOf(entry), boot: disk.boot };
        // A node that checks for mistakes makes two dry runs of the handler first. All three runs must end alike.
        let fate: Fate | undefined;
        meetFate = (id) => meet(run, isDead ? 'overflow' : (fate ??= this.#fateOf(run, id)));
      },
      ended: () => void (meetFate = undefined),
    };
  }
}
