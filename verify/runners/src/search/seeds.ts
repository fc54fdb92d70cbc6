/** The order in which a search takes its seeds. */

import { kindOf, kinds, shareOf, type Kind } from './kinds.ts';

export interface Seeds {
  take(): number;
  /** Called when the run of a seed has ended. */
  ran(seed: number, cpuMs: number): void;
}

export const consecutiveSeeds = (from: number): Seeds => {
  let next = from;
  return { take: () => next++, ran: () => {} };
};

interface Account {
  readonly kind: Kind;
  /** Where to look for this kind's next seed. Its lower seeds have been taken. */
  next: number;
  running: number;
  /** Its CPU time so far, divided by its share. */
  spent: number;
}

/**
 * Takes the next seed of the kind that is furthest behind its share. Some kinds are fifty times as slow as others, and with
 * consecutive seeds they would get most of the time.
 */
export class FairSeeds implements Seeds {
  readonly #accounts: readonly Account[];

  constructor(from: number) {
    this.#accounts = kinds.map((kind) => ({ kind, next: from, running: 0, spent: 0 }));
  }

  take(): number {
    // The time of a run is known only at its end, so a kind that is running comes last.
    const [account] = this.#accounts.toSorted((a, b) => a.running - b.running || a.spent - b.spent) as [
      Account,
    ];
    while (this.#accountOf(account.next) !== account) account.next++;
    account.running++;
    return account.next++;
  }

  ran(seed: number, cpuMs: number): void {
    const account = this.#accountOf(seed);
    account.running--;
    account.spent += cpuMs / shareOf(account.kind);
  }

  #accountOf(seed: number): Account {
    return this.#accounts[kinds.indexOf(kindOf({ workload: 'any', seed }))] as Account;
  }
}
