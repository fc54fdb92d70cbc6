/** A workload of clients outside the cluster. An operation of the scenario starts a task on one host. */

import { SeededRandom } from '@gaios/testkit-base';
import { TOO_LITTLE, type Outsiders, type PlannedOperation, type World } from '@gaios/testkit-base/internal';
import { CallError } from 'gaios/engine';
import type { Client } from '../link/typed-link.ts';
import type { SimulationReport } from '../sim/run.ts';
import type { Host, HostFault, Incarnation } from './host.ts';
import { isRefusal, withCheckedRefusals } from './refusals.ts';
import { Tally, type WorkloadReport } from './run.ts';

/** The share of the operations that come with a fault of their client. */
const FAULTS = 0.04;
/** Refusals end within about one timeout after their cause (docs/capacity.md). This is that of the hosts' calls, ms. */
const RECOVERY_MS = 5_000;

export interface TaskParts {
  readonly host: Host;
  readonly client: Client;
  readonly groupIdx: number;
  readonly random: SeededRandom;
  readonly count: (what: string) => void;
}

export abstract class HostWorkload<Task> extends Tally implements Outsiders {
  protected abstract readonly hosts: readonly Host[];
  protected abstract readonly faults: readonly HostFault[];
  /** A run with less proves nothing. */
  protected abstract readonly atLeast: Readonly<Record<string, number>>;
  protected readonly seed: number;
  protected readonly world: World;
  protected readonly random: SeededRandom;
  /** The number of the latest task. */
  protected last = 0;
  protected isHealed = false;
  #healedMs = Infinity;
  readonly #checked = new WeakMap<Client, Client>();
  readonly #running = new Set<{ readonly incarnation: Incarnation; readonly what: string }>();

  constructor(seed: number, world: World) {
    super();
    this.seed = seed;
    this.world = world;
    this.random = new SeededRandom(seed + 1);
  }

  /** Draws a task, and starts it. */
  protected abstract startAny(host: Host, groupIdx: number, random: SeededRandom): void;
  protected abstract taskOf(parts: TaskParts): Task;
  /** Any other error of a call fails the run. */
  protected abstract isExpected(error: CallError, incarnation: Incarnation): boolean;

  call({ index, groupIdx }: PlannedOperation): void {
    // A stream for each operation, so that shrinking leaves the others as they are.
    const random = new SeededRandom((this.seed % 2 ** 32) * 2 ** 20 + index);
    const host = random.pick(this.hosts);
    this.startAny(host, groupIdx, random);
    if (!random.chance(FAULTS)) return;
    // While the first call of the task is under way.
    this.world.clock.setTimer(random.between(0, 3), () => {
      if (this.isHealed) return;
      const fault = random.pick(this.faults);
      this.count(fault);
      host.suffer(fault, random);
    });
  }

  heal(): void {
    this.isHealed = true;
    this.#healedMs = this.world.nowMs;
    for (const host of this.hosts) host.heal();
  }

  /**
   * Whether the error is a refusal that the manual allows. The load is light, so only faults can cause a queue. Whether the
   * call's time was nearly up is checked where it is made (refusals.ts).
   */
  protected isJustified(error: CallError): boolean {
    return (
      isRefusal(error) && error.outcome === 'not-executed' && this.world.nowMs < this.#healedMs + RECOVERY_MS
    );
  }

  /** The simulator counts only the calls that it makes itself. */
  withCounts(report: SimulationReport): WorkloadReport {
    const { happened } = this;
    const { acknowledged = 0, unknown = 0, 'not-executed': notExecuted = 0, read: reads = 0 } = happened;
    const proposals = acknowledged + unknown + notExecuted;
    const clients = { ...report.clients, proposals, acknowledged, unknown, notExecuted, reads };
    return { ...report, happened, clients };
  }

  protected readonly enough = {
    name: 'the clients go on until enough has happened',
    check: TOO_LITTLE,
    lacks: (): string | undefined => {
      if (this.hosts.some(({ incarnation }) => incarnation.client === undefined))
        return 'a client does not connect';
      const [what, least] =
        Object.entries(this.atLeast).find(([name, count]) => (this.happened[name] ?? 0) < count) ?? [];
      return what && `"${what}" has happened less than ${least} times`;
    },
    goOn: (): void => this.startAny(this.random.pick(this.hosts), 0, this.random),
  };

  protected readonly ending = {
    name: 'their tasks must end',
    lacks: (): string | undefined => {
      const open = [...this.#running].find(({ incarnation }) => !incarnation.process.isDead);
      return open && `${open.what} does not end`;
    },
  };

  #checkedClient({ timeoutMs }: Host, client: Client): Client {
    const { world } = this;
    const watch = {
      timeoutMs,
      nowMs: () => world.nowMs,
      check: (run: () => void) => world.watcher.check(run),
    };
    if (!this.#checked.has(client)) this.#checked.set(client, withCheckedRefusals(client, watch));
    return this.#checked.get(client) as Client;
  }

  protected start(
    host: Host,
    groupIdx: number,
    run: (task: Task) => Promise<unknown>,
    random: SeededRandom,
  ): void {
    const { incarnation } = host;
    if (incarnation.client === undefined) return;
    const client = this.#checkedClient(host, incarnation.client);
    const running = { incarnation, what: `${run.name} #${++this.last}` };
    const count = (what: string): void => {
      host.tell(`${running.what}: ${what}`);
      this.count(what);
    };
    const task = this.taskOf({ host, client, groupIdx, random, count });
    const failed = (error: unknown): void =>
      error instanceof CallError && (this.isJustified(error) || this.isExpected(error, incarnation))
        ? host.tell(`${running.what} fails with ${error.code}`)
        : this.world.watcher.fail(error);
    this.#running.add(running);
    incarnation.process.enter(() => {
      host.tell(`begins ${running.what} in group ${groupIdx}`);
      void run(task)
        .catch(failed)
        .finally(() => this.#running.delete(running));
    });
  }
}
