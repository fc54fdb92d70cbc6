/** Runs the journals in memory and on SQLite, with limits so small that they are reached all the time. */

import { SeededRandom } from '@gaios/testkit';
import { drawScenario } from '@gaios/testkit/sim';
import type { PerformerContext, RunOptions, Scenario, ScenarioOptions } from '@gaios/testkit/sim';
import type { WorkloadReport } from '@gaios/verify/harness/run';
import { runScenario } from '@gaios/verify/sim/run';
import type { MachineLimits } from 'gaios';
import { checkCommands, checkEffects, checkTimers, checkViews, checkWatchers } from './checkers.ts';
import { JournalClients } from './clients.ts';
import { linesOf, MemoryJournal, SqliteJournal, type Line, type Order } from './journal.ts';

export const journals = { machine: MemoryJournal, 'sqlite-machine': SqliteJournal } as const;
export type JournalName = keyof typeof journals;

/** With checkpoints all the time, unless another mix is asked for. */
export const drawJournalScenario = (options: ScenarioOptions): Scenario =>
  drawScenario({ mix: 'checkpoints', ...options });

export const runJournal = async (
  name: JournalName,
  scenario: Scenario,
  options: Pick<RunOptions, 'print'> & { readonly limits?: Partial<MachineLimits> | undefined } = {},
): Promise<WorkloadReport> => {
  const workload = new Workload(scenario, options.limits);
  const { burst, look, watch, happened } = workload.clients;
  const report = await runScenario(scenario, {
    ...options,
    machines: [journals[name]],
    clients: [burst, burst, look, watch],
    performers: workload.performers,
    check: (state, { groupIdx }) => workload.check(linesOf(state), groupIdx),
  });
  return { ...report, happened };
};

const KEYS = ['a', 'b', 'c', 'd', 'e', 'f'];
const PERFORM_MS = 300;

class Workload {
  readonly clients: JournalClients;
  readonly #limits: Partial<MachineLimits> & Pick<MachineLimits, 'eventsMax'>;

  constructor({ seed, groups }: Scenario, limits: Partial<MachineLimits> = {}) {
    const random = new SeededRandom(seed);
    this.clients = new JournalClients(groups, (id, stream) => this.#orderOf(id, stream));
    this.#limits = {
      eventsMax: random.pick([2, 8, 50]),
      effectsMax: random.pick([2, 6, 100]),
      sessionTtlMs: random.pick([150, 1_000, 60_000]),
      sessionsMax: random.pick([2, 3, 100]),
      sessionBytesMax: random.pick([20, 10_000]),
      ...limits,
    };
  }

  /** Some attempts fail, and some take longer than they may. */
  readonly performers = ({ perform, random, sleep }: PerformerContext): void => {
    perform(
      MemoryJournal,
      'notify',
      async (position, { id, groupIdx, signal }) => {
        const attempt = { id, position, isDone: false };
        const { attempts } = this.clients.seenIn(groupIdx);
        if (attempts.some((each) => each.id === id && each.isDone)) this.clients.count('performed again');
        attempts.push(attempt);
        await sleep(random.chance(0.05) ? 2 * PERFORM_MS : random.below(60));
        if (random.chance(0.15)) throw new Error('the effect fails');
        attempt.isDone = !signal.aborted;
        this.clients.count(attempt.isDone ? 'performed' : 'aborted');
      },
      { timeoutMs: PERFORM_MS, concurrency: 4 },
    );
  };

  check(journal: readonly Line[], groupIdx: number): void {
    const seen = this.clients.seenIn(groupIdx);
    for (const { kind } of journal) this.clients.count(kind);
    checkCommands(journal, seen);
    checkViews(journal, seen);
    checkTimers(journal);
    checkWatchers(journal, seen, this.#limits.eventsMax);
    checkEffects(journal, seen);
  }

  #orderOf(id: number, random: SeededRandom): Order {
    const timer = (): Order['timers'][number] => ({
      key: random.pick(KEYS),
      inMs: random.pick([-5, 0, 20, 20, 100, 400]),
      again: random.chance(0.2),
    });
    return {
      id,
      limits: this.#limits,
      timers: Array.from({ length: random.pick([0, 0, 1, 3]) }, timer),
      cancel: random.chance(0.2) ? random.pick(KEYS) : undefined,
      events: random.pick([0, 1, 1, 3]),
      effects: random.pick([0, 0, 0, 1, 2]),
      rejects: random.chance(0.1),
    };
  }
}
