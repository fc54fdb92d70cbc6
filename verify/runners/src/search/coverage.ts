/** What a search has covered: how much of each kind it ran, and what it never reached. */

import { faultKinds } from '@gaios/testkit/sim';
import type { SimulationReport } from '@gaios/verify/sim/run';
import type { Kind } from './kinds.ts';
import { reachedBy, situationsOf } from './situations.ts';

interface Row {
  runs: number;
  failed: number;
  simulatedMs: number;
  cpuMs: number;
}

const emptyRow = (): Row => ({ runs: 0, failed: 0, simulatedMs: 0, cpuMs: 0 });

export class Coverage {
  readonly #rows: ReadonlyMap<string, Row>;
  readonly #all = emptyRow();
  readonly #faultsLeft = new Set<string>(faultKinds);
  /** How many runs have reached each situation. */
  readonly #situations: Map<string, number>;

  constructor(kinds: readonly Kind[]) {
    this.#rows = new Map(kinds.map(({ name }) => [name, emptyRow()]));
    this.#situations = new Map(situationsOf(kinds.map(({ workload }) => workload)).map((name) => [name, 0]));
  }

  /** Counts a run. `report` is undefined if the run has ended its process. */
  add({ name, workload }: Kind, cpuMs: number, report: SimulationReport | undefined): void {
    for (const row of [this.#rows.get(name) as Row, this.#all]) {
      row.runs++;
      row.failed += Number(report === undefined || report.failure !== undefined);
      row.simulatedMs += report?.simulatedMs ?? 0;
      row.cpuMs += cpuMs;
    }
    if (report === undefined) return;
    for (const fault of Object.keys(report.faults)) this.#faultsLeft.delete(fault);
    for (const situation of reachedBy(workload, report)) {
      const runs = this.#situations.get(situation);
      if (runs !== undefined) this.#situations.set(situation, runs + 1);
    }
  }

  table(): string {
    const rows = [...this.#rows, ['all', this.#all] as const];
    const width = Math.max(...rows.map(([name]) => name.length));
    const line = (name: string, ...cells: readonly string[]): string =>
      name.padEnd(width) + cells.map((cell) => cell.padStart(13)).join('');
    const situations = [...this.#situations];
    const reached = situations.flatMap(([name, runs]) => (runs > 0 ? `${name} ${runs}` : []));
    const left = situations.flatMap(([name, runs]) => (runs > 0 ? [] : name));
    return [
      line('kind', 'runs', 'failed', 'simulated s', 'CPU s'),
      ...rows.map(([name, { runs, failed, simulatedMs, cpuMs }]) =>
        line(name, ...[runs, failed, simulatedMs / 1000, cpuMs / 1000].map((each) => each.toFixed(0))),
      ),
      ...(this.#rows.size === 1 ? [`runs by situation: ${reached.join('; ')}`] : []),
      `faults that never took effect: ${[...this.#faultsLeft].join(', ') || 'none'}`,
      `situations that were never reached: ${left.join('; ') || 'none'}`,
    ].join('\n');
  }
}
