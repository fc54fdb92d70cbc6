/**
 * Counts the calls of this node by member, subject and key, for `gaios top` (docs/operating.md, "Who makes the load").
 * Like a profiler, it counts only while somebody measures, and costs nothing otherwise.
 */

import { GaiosError, type Clock } from '@gaios/sm-base';
import { HeavyHitters } from './heavy-hitters.ts';

type Table = 'members' | 'subjects' | 'keys';

export interface LoadRow {
  /** The name of the class. Empty for a subject. */
  readonly machine: string;
  /** The class of a machine on bytes, for which `machine` has the id. */
  readonly className?: string;
  /** The member, subject or key. */
  readonly name: string;
  readonly callsPerSecond: number;
  /** Time in handlers and views. 1,000 is one whole core. */
  readonly msPerSecond: number;
}

export type Load = Readonly<Record<Table, readonly LoadRow[]>>;

/** For each summary. */
const COUNTERS = 200;
const MEASUREMENTS_MAX = 16;

export class LoadMeter {
  readonly #clock: Pick<Clock, 'monotonicMs' | 'setTimer'>;
  readonly #running = new Map<Record<Table, HeavyHitters>, () => void>();

  constructor(clock: Pick<Clock, 'monotonicMs' | 'setTimer'>) {
    this.#clock = clock;
  }

  get isMeasuring(): boolean {
    return this.#running.size > 0;
  }

  count(table: Table, machine: string, name: string, ms: number, className = ''): void {
    const id = `${machine}\0${className}\0${name}`;
    for (const tables of this.#running.keys()) tables[table].add(id, ms);
  }

  /** Resolves after `forMs`, or when the node closes. @throws GaiosError OVERLOADED */
  measure(forMs: number): Promise<Load> {
    if (this.#running.size >= MEASUREMENTS_MAX)
      throw new GaiosError(
        'OVERLOADED',
        `this node is already making ${MEASUREMENTS_MAX} measurements of its load`,
      );
    const startMs = this.#clock.monotonicMs();
    const tables = byTable(() => new HeavyHitters(COUNTERS));
    return new Promise((resolve) => {
      const end = (): void => {
        timer.cancel();
        this.#running.delete(tables);
        // A slow handler delays the timer.
        const seconds = Math.max(forMs, this.#clock.monotonicMs() - startMs) / 1000;
        resolve(byTable((table) => rowsOf(tables[table], seconds)));
      };
      const timer = this.#clock.setTimer(forMs, end);
      this.#running.set(tables, end);
    });
  }

  close(): void {
    for (const end of this.#running.values()) end();
  }
}

export const byTable = <T>(make: (table: Table) => T): Record<Table, T> => ({
  members: make('members'),
  subjects: make('subjects'),
  keys: make('keys'),
});

const rowsOf = (hitters: HeavyHitters, seconds: number): LoadRow[] =>
  hitters.tallies().map(({ id, calls, ms }) => {
    const [machine = '', className, ...name] = id.split('\0');
    return {
      machine,
      ...(className && { className }),
      name: name.join('\0'),
      callsPerSecond: calls / seconds,
      msPerSecond: ms / seconds,
    };
  });
