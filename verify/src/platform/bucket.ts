/** The destination of a run's backups. It never fails, since the workload `archive` tests that. */

import { Writable } from 'node:stream';
import { DESTINATION, type GivenDestination, type SeriesEntry } from '@gaios/backups/internal';
import type { Clock } from '@gaios/sm-base';
import { memoryStore } from '../archive/destination.ts';

const EVERY_MS = 15_000;

export class Bucket {
  /** When the first backup was complete. */
  firstMs = Infinity;
  readonly #files = new Map<string, Uint8Array>();
  readonly #backups = new Map<string, SeriesEntry>();
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The option `backups`. */
  get option(): { readonly to: string; readonly everyMs: number; readonly [DESTINATION]: GivenDestination } {
    const destination: GivenDestination = {
      store: memoryStore(this.#files),
      series: {
        list: () => Promise.resolve([...this.#backups.values()].toSorted((a, b) => a.atMs - b.atMs)),
        locationOf: (entry) => JSON.stringify(entry),
        remove: (entry) => Promise.resolve(void this.#backups.delete(JSON.stringify(entry))),
        sweep: () => Promise.resolve(),
      },
      receive: async (location, backUp) => {
        const result = await backUp(new Writable({ write: (_piece, _encoding, done) => done() }));
        this.#backups.set(location, JSON.parse(location) as SeriesEntry);
        this.firstMs = Math.min(this.firstMs, this.#clock.monotonicMs());
        return result;
      },
    };
    return { to: '/backups', everyMs: EVERY_MS, [DESTINATION]: destination };
  }
}
