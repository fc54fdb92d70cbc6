/** Clients, watchers and performers for the journals, with limits so small that they are reached all the time. */

import { parseCursor } from '@gaios/machine/caller';
import { SeededRandom } from '@gaios/testkit';
import { drawScenario, runScenario } from '@gaios/testkit/sim';
import type {
  ClientContext,
  PerformerContext,
  RunOptions,
  Scenario,
  ScenarioOptions,
  SimulationReport,
} from '@gaios/testkit/sim';
import { CallError, isRejection, type Handle, type MachineLimits } from 'gaios';
import { checkCommands, checkEffects, checkTimers, checkViews, checkWatchers, Seen } from './checkers.ts';
import type { CommandSeen, WatchSeen } from './checkers.ts';
import { linesOf, MemoryJournal, SqliteJournal, type Line, type Order } from './journal.ts';

export const journals = { machine: MemoryJournal, 'sqlite-machine': SqliteJournal } as const;
export type JournalName = keyof typeof journals;

export interface JournalReport extends SimulationReport {
  /** How often each kind of thing happened: lines of the journals, errors by code and outcome, and so on. */
  readonly happened: Readonly<Record<string, number>>;
}

/** With checkpoints all the time, unless another mix is asked for. */
export const drawJournalScenario = (options: ScenarioOptions): Scenario =>
  drawScenario({ mix: 'checkpoints', ...options });

export const runJournal = async (
  name: JournalName,
  scenario: Scenario,
  options: Pick<RunOptions, 'print'> & { readonly limits?: Partial<MachineLimits> | undefined } = {},
): Promise<JournalReport> => {
  const workload = new Workload(scenario, options.limits);
  const report = await runScenario(scenario, {
    ...options,
    machines: [journals[name]],
    clients: [workload.burst, workload.burst, workload.look, workload.watch],
    performers: workload.performers,
    check: (state, { groupIdx }) => workload.check(linesOf(state), groupIdx),
  });
  return { ...report, happened: workload.happened };
};

/** One client's way to a group. Both journals have the same id and members, so they have the same handle. */
interface Target {
  readonly client: ClientContext;
  readonly handle: Handle<MemoryJournal>;
  readonly seen: Seen;
}

const KEYS = ['a', 'b', 'c', 'd', 'e', 'f'];
const PERFORM_MS = 300;

class Workload {
  readonly happened: Record<string, number> = {};
  readonly #limits: Partial<MachineLimits> & Pick<MachineLimits, 'eventsMax'>;
  readonly #groups: readonly Seen[];
  #lastId = 0;

  constructor({ seed, groups }: Scenario, limits: Partial<MachineLimits> = {}) {
    const random = new SeededRandom(seed);
    this.#groups = Array.from({ length: groups }, () => new Seen());
    this.#limits = {
      eventsMax: random.pick([2, 8, 50]),
      effectsMax: random.pick([2, 6, 100]),
      sessionTtlMs: random.pick([150, 1_000, 60_000]),
      sessionsMax: random.pick([2, 3, 100]),
      sessionBytesMax: random.pick([20, 10_000]),
      ...limits,
    };
  }

  /** Commands that do not wait for each other, with deadlines so different that some are given up between others. */
  readonly burst = async (client: ClientContext): Promise<void> => {
    const target = this.#targetOf(client);
    const count = client.random.pick([1, 1, 2, 5]);
    await Promise.all(Array.from({ length: count }, () => this.#command(target)));
  };

  readonly look = (client: ClientContext): Promise<unknown> => this.#view(this.#targetOf(client));

  /** From the present, from the cursor of a view, or from where a watcher on any node has stopped. */
  readonly watch = async (client: ClientContext): Promise<void> => {
    const target = this.#targetOf(client);
    const { handle, seen } = target;
    const { random, sleep, signal } = client;
    const from = random.pick(['present', 'view', 'watcher', 'watcher']);
    const after = from === 'view' ? await this.#view(target) : from === 'watcher' ? seen.cursor : undefined;
    const watch: WatchSeen = {
      after: after === undefined ? undefined : numberOf(after),
      known: seen.known,
      events: [],
    };
    seen.watches.push(watch);
    const events = handle.watch({ after, signal });
    if (after === undefined) {
      watch.command = this.#lastId + 1;
      await this.#command(target);
    }
    try {
      for await (const { event, cursor } of events) {
        watch.events.push({ number: numberOf(cursor), position: event });
        seen.cursor = cursor;
        seen.known = Math.max(seen.known, event + 1);
        this.#count('watched');
        if (random.chance(0.1)) break;
        if (random.chance(0.1)) await sleep(random.below(500));
      }
    } catch (error) {
      if (!(error instanceof CallError) || error.code !== 'COMPACTED') throw error;
      this.#count(error.code);
      watch.compactedAt = numberOf(await this.#view(target));
    }
  };

  /** Some attempts fail, and some take longer than they may. */
  readonly performers = ({ perform, random, sleep }: PerformerContext): void => {
    perform(
      MemoryJournal,
      'notify',
      async (position, { id, groupIdx, signal }) => {
        const attempt = { id, position, isDone: false };
        const { attempts } = this.#groups[groupIdx] as Seen;
        if (attempts.some((each) => each.id === id && each.isDone)) this.#count('performed again');
        attempts.push(attempt);
        await sleep(random.chance(0.05) ? 2 * PERFORM_MS : random.below(60));
        if (random.chance(0.15)) throw new Error('the effect fails');
        attempt.isDone = !signal.aborted;
        this.#count(attempt.isDone ? 'performed' : 'aborted');
      },
      { timeoutMs: PERFORM_MS, concurrency: 4 },
    );
  };

  check(journal: readonly Line[], groupIdx: number): void {
    const seen = this.#groups[groupIdx] as Seen;
    for (const { kind } of journal) this.#count(kind);
    checkCommands(journal, seen);
    checkViews(journal, seen);
    checkTimers(journal);
    checkWatchers(journal, seen, this.#limits.eventsMax);
    checkEffects(journal, seen);
  }

  #targetOf(client: ClientContext): Target {
    const groupIdx = client.random.below(this.#groups.length);
    return {
      client,
      handle: client.machine(MemoryJournal, { groupIdx }),
      seen: this.#groups[groupIdx] as Seen,
    };
  }

  async #command({ client: { random, timing }, handle, seen }: Target): Promise<void> {
    const order = this.#orderOf(random);
    const { id, rejects } = order;
    const command: CommandSeen = { id, rejects, caller: timing.clock, known: seen.known };
    seen.commands.push(command);
    const controller = new AbortController();
    if (random.chance(0.1)) timing.clock.setTimer(random.between(0, 20), () => controller.abort());
    try {
      const result = await handle.run(order, {
        timeoutMs: random.pick([5, 100, 1_000, 5_000, 5_000]),
        signal: controller.signal,
      });
      const position = isRejection(result) ? result.details : result;
      command.end = { position, isRejection: isRejection(result) };
      seen.known = Math.max(seen.known, position + 1);
      this.#count(isRejection(result) ? 'rejected' : 'answered');
    } catch (error) {
      if (!(error instanceof CallError) || error.code === 'INVALID_ARGUMENT') throw error;
      command.end = { outcome: error.outcome };
      this.#count(error.code);
      this.#count(error.outcome);
    }
  }

  #orderOf(random: SeededRandom): Order {
    const timer = (): Order['timers'][number] => ({
      key: random.pick(KEYS),
      inMs: random.pick([-5, 0, 20, 20, 100, 400]),
      again: random.chance(0.2),
    });
    return {
      id: ++this.#lastId,
      limits: this.#limits,
      timers: Array.from({ length: random.pick([0, 0, 1, 3]) }, timer),
      cancel: random.chance(0.2) ? random.pick(KEYS) : undefined,
      events: random.pick([0, 1, 1, 3]),
      effects: random.pick([0, 0, 0, 1, 2]),
      rejects: random.chance(0.1),
    };
  }

  /** Returns its cursor. */
  async #view({ handle, seen }: Target): Promise<string> {
    const { known } = seen;
    const { length, cursor } = await handle.look();
    seen.views.push({ known, length, events: numberOf(cursor) });
    seen.known = Math.max(seen.known, length);
    this.#count('viewed');
    return cursor;
  }

  #count(what: string): void {
    this.happened[what] = (this.happened[what] ?? 0) + 1;
  }
}

const numberOf = (cursor: string): number => parseCursor(cursor).number;
