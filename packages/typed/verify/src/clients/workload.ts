/** Clients outside the cluster that use the recipes. An operation of the scenario starts a task of one client. */

import type { CallError, Client } from '@gaios/client';
import { ReplicatedMap, LockMachine, MapMachine, QueueMachine, type Caller } from '@gaios/recipes';
import { SeededRandom } from '@gaios/testkit';
import { drawScenario } from '@gaios/testkit/sim';
import type { RunOptions, Scenario, ScenarioOptions } from '@gaios/testkit/sim';
import { clockFaultsBeyond, violated, type World } from '@gaios/testkit-base/internal';
import { Host, hostFaults, openClientPorts, type Incarnation } from '@gaios/verify/harness/host';
import { HostWorkload, type TaskParts } from '@gaios/verify/harness/host-workload';
import type { WorkloadReport } from '@gaios/verify/harness/run';
import { runWithOutsiders } from '@gaios/verify/sim/run';
import { optionRows } from 'gaios';
import { beginWith, inOldClass } from '../harness/old-data.ts';
import {
  checkClosed,
  checkCommands,
  checkHeld,
  checkLocks,
  checkMap,
  checkOwners,
  checkWatchers,
  heldBy,
} from './checkers.ts';
import type { LockState } from './checkers.ts';
import { checkCounters } from './counter-checker.ts';
import { FailOver } from './fail-over.ts';
import { logOf, type Machines } from './log.ts';
import { checkQueue } from './queue-checker.ts';
import { Seen, type IncarnationSeen } from './seen.ts';
import { drain, hold, lastingTasks, set, tasks, type Task } from './tasks.ts';

const HOSTS = 3;
const LOOK_MS = 211;
const WALL_JUMPS = ['wallJump', 'leaderWallJump'];
const OF_FAULTS = new Set(['TIMEOUT', 'ABORTED', 'NO_QUORUM', 'UNAVAILABLE', 'SESSION_EXPIRED']);
/** Longer than the lease of a waiting worker. */
const LONG_OUTAGE_MS = 35_000;
const DAY_MS = 86_400_000;

/** What a run has besides the usual faults. A long outage takes the most time, so it comes last, at seed 4. */
const themeOf = (seed: number) =>
  (['long outage', 'wall clocks', 'version 1', 'any clock'] as const)[seed % 4];

export const drawRecipesScenario = (options: ScenarioOptions): Scenario => {
  const scenario = drawScenario({ operationsPerSecond: 30, ...options });
  const theme = themeOf(options.seed);
  if (theme === 'any clock') return scenario;
  const faults = scenario.faults.filter(({ kind }) => ![...clockFaultsBeyond, ...WALL_JUMPS].includes(kind));
  if (theme === 'wall clocks' && options.faults !== false) faults.push(...wallJumpsOf(scenario));
  return { ...scenario, faults: faults.toSorted((a, b) => a.atMs - b.atMs) };
};

/** The clocks of any number of nodes jump together, forth or back. So the agreed time follows them. */
const wallJumpsOf = ({ seed, voters, simulatedMs }: Scenario): Scenario['faults'] => {
  const random = new SeededRandom(seed + 2);
  return [-1, 1, random.pick([-1, 1])].flatMap((sign) => {
    const [atMs, durationMs] = [random.between(0, simulatedMs), random.between(100, 2_000)];
    const amount = sign * random.pick([5_000, 7_200_000, 400 * DAY_MS]);
    const nodeIds = Array.from({ length: voters }, (_, index) => index + 1).filter(() => random.chance(0.8));
    return nodeIds.map((nodeId) => ({
      kind: 'wallJump' as const,
      atMs,
      durationMs,
      nodes: [nodeId],
      amount,
    }));
  });
};

export const runRecipes = async (
  scenario: Scenario,
  options: Pick<RunOptions, 'print'> = {},
): Promise<WorkloadReport> => {
  let workload!: Workload;
  const report = await runWithOutsiders(
    scenario,
    {
      ...options,
      machines: [LockMachine, MapMachine, QueueMachine],
      invariant: (state, { groupIdx }) =>
        'claims' in (state as object) ? workload.checkHeld(state as LockState, groupIdx) : true,
    },
    (world) => {
      if (themeOf(scenario.seed) === 'version 1') beginWith(world, inOldClass);
      return (workload = new Workload(scenario, world));
    },
  );
  return workload.withCounts(report);
};

class Workload extends HostWorkload<Task> {
  /** The clients renew the leases of their ephemeral keys. */
  readonly keepsWriting = true;
  protected readonly hosts: readonly Host[];
  protected readonly faults = [...hostFaults, 'close', 'close'] as const;
  protected readonly atLeast = { acknowledged: 20, read: 5, watched: 5, held: 2, finished: 2 };
  readonly #groups: readonly Seen[];
  readonly #failOver: FailOver;
  readonly #ratesAreRight: boolean;
  readonly #wallsAreRight: boolean;
  readonly #callers = new WeakMap<Client, Caller>();
  #quietUntilMs = 0;

  readonly phases = [
    this.enough,
    {
      name: 'a client is cut off for long',
      begin: () => this.#cutOffForLong(),
      lacks: () => this.#tooSoon(),
    },
    this.ending,
    { ...this.ending, name: 'every job must be delivered', begin: () => this.#drain() },
    // The claims and keys of the dead run out meanwhile, and the keys of the living come back.
    {
      name: 'the clients rest',
      begin: () => (this.#quietUntilMs = this.world.nowMs + 4_000),
      lacks: () => this.#tooSoon(),
    },
  ];

  constructor({ seed, groups, faults, tuning }: Scenario, world: World) {
    super(seed, world);
    const { random } = this;
    this.#groups = Array.from({ length: groups }, () => new Seen());
    this.hosts = Array.from(
      { length: HOSTS },
      (_, at) => new Host(`client ${at + 1}`, world, random.fork(), `client-${at + 1}`),
    );
    this.#failOver = new FailOver(world, this.hosts, () => this.count('failed over'));
    this.#ratesAreRight = !faults.some(({ kind }) => clockFaultsBeyond.includes(kind));
    this.#wallsAreRight = this.#ratesAreRight && !faults.some(({ kind }) => WALL_JUMPS.includes(kind));
    // For this host, most outages are longer than a call.
    (this.hosts[0] as Host).timeoutMs = 1_000;
    for (const host of this.hosts) host.onEnd = (incarnation, isClean) => this.#ended(incarnation, isClean);
    openClientPorts(world, this.hosts, () => ({ authenticate: ({ token = '' }) => ({ subject: token }) }));
    const skewMs = tuning.maxClockSkewMs ?? optionRows.maxClockSkewMs.default;
    for (const { machineClock } of world.nodes)
      machineClock.setWallOffset(random.pick([-0.45, 0, 0.45]) * skewMs);
    world.clock.setTimer(LOOK_MS, this.#look);
  }

  checkHeld(state: LockState, groupIdx: number): void {
    const seen = this.#groups[groupIdx] as Seen;
    checkHeld(state, seen, this.#ratesAreRight);
  }

  check(): void {
    for (const [groupIdx, seen] of this.#groups.entries()) {
      const history = this.world.watcher.operations.history(groupIdx);
      const log = checkOwners(
        logOf(history, groupIdx, (machines, executed) => checkClosed(machines, executed, seen)),
      );
      for (const check of [checkCommands, checkMap, checkCounters, checkWatchers, checkLocks, checkQueue])
        check(log, seen);
      for (const { incarnation } of this.hosts) checkLiving(seen.incarnations.get(incarnation), log.machines);
    }
  }

  #ended(incarnation: Incarnation, isClean: boolean): void {
    if (isClean) this.count('closed');
    for (const [groupIdx, { incarnations }] of this.#groups.entries()) {
      const closedAfter = this.world.watcher.operations.history(groupIdx).length;
      Object.assign(incarnations.get(incarnation) ?? {}, isClean ? { closedAfter } : { end: 'died' });
    }
  }

  /** A caller that notes the tickets of its commands. */
  #callerOf(client: Client, incarnation: Incarnation): Caller {
    const handles = new Map<object, object>();
    const noting = (handle: object, groupIdx: number): object =>
      new Proxy(handle, {
        get:
          (target, name) =>
          (first: { ticket?: string } | undefined, ...rest: unknown[]): unknown => {
            if (first?.ticket !== undefined)
              this.#groups[groupIdx]?.incarnations.get(incarnation)?.tickets.add(first.ticket);
            const call = Reflect.get(target, name) as (...all: unknown[]) => unknown;
            return first === undefined && rest.length === 0 ? call() : call(first, ...rest);
          },
      });
    const machine: Caller['machine'] = (smId, where) => {
      const handle = client.machine(smId, where);
      if (!handles.has(handle)) handles.set(handle, noting(handle, where?.groupIdx ?? 0));
      return handles.get(handle) as never;
    };
    if (!this.#callers.has(client)) this.#callers.set(client, { ...client, machine });
    return this.#callers.get(client) as Caller;
  }

  protected startAny(host: Host, groupIdx: number, random: SeededRandom): void {
    this.start(host, groupIdx, random.pick(tasks), random.fork());
  }

  protected taskOf({ host, client, groupIdx, random, count }: TaskParts): Task {
    const { incarnation } = host;
    const seen = this.#groups[groupIdx] as Seen;
    if (!seen.incarnations.has(incarnation))
      seen.incarnations.set(incarnation, {
        name: `${host.name} since #${this.last}`,
        subject: host.name,
        tickets: new Set(),
      });
    return {
      client: this.#callerOf(client, incarnation),
      intruder: client,
      incarnation: seen.incarnations.get(incarnation) as IncarnationSeen,
      where: { groupIdx },
      seen,
      random,
      waitMs: this.#tooSoon() === undefined ? undefined : LONG_OUTAGE_MS + 4_000,
      ratesAreRight: this.#ratesAreRight,
      wallsAreRight: this.#wallsAreRight,
      wallMs: () =>
        Math.floor(Math.min(...this.world.nodes.map(({ machineClock }) => machineClock.wallMs()))),
      next: () => ++this.last,
      count,
    };
  }

  protected isExpected({ code }: CallError, incarnation: Incarnation): boolean {
    if (code === 'CLOCK_AHEAD') return !this.#wallsAreRight;
    return OF_FAULTS.has(code) || (code === 'CLOSED' && incarnation.isClosing);
  }

  readonly #look = (): void => {
    if (this.isHealed) return;
    const read = ({ incarnation: { client } }: Host): Promise<unknown> =>
      client === undefined ? Promise.resolve() : new ReplicatedMap(client).get('any');
    this.world.watcher.check(() => this.#failOver.look(read));
    this.world.clock.setTimer(LOOK_MS, this.#look);
  };

  /** While its commands are under way, and the others go on. */
  #cutOffForLong(): void {
    if (themeOf(this.seed) !== 'long outage') return;
    const [host, { clock }] = [this.random.pick(this.hosts), this.world];
    this.#quietUntilMs = this.world.nowMs + LONG_OUTAGE_MS + 10;
    for (const each of this.hosts)
      for (const task of lastingTasks) this.start(each, 0, task, this.random.fork());
    clock.setTimer(this.random.between(0, 6), () => host.cutOffAll(LONG_OUTAGE_MS));
    this.count('long outage');
  }

  #tooSoon(): string | undefined {
    return this.world.nowMs < this.#quietUntilMs ? 'the time is not over' : undefined;
  }

  #drain(): void {
    for (const [groupIdx, { locks, mapCalls }] of this.#groups.entries())
      for (const host of this.hosts) {
        this.start(host, groupIdx, drain, this.random);
        // A recipe gets its version with its first command, and the run checks that each has the newest.
        if (locks.size === 0) this.start(host, groupIdx, hold, this.random);
        if (mapCalls.every(({ operation }) => operation.kind === 'get'))
          this.start(host, groupIdx, set, this.random);
      }
  }
}

/** At the end, a client that lives has its ephemeral key, and no claim. */
const checkLiving = (incarnation: IncarnationSeen | undefined, machines: Machines): void => {
  if (incarnation === undefined) return;
  if (incarnation.key !== undefined && !machines.map.state.entries.has(incarnation.key))
    violated('map', `${incarnation.name} lives, and its key is gone`);
  const orphan = heldBy(incarnation, machines).find((ticket) => machines.lock.state.tokens.has(ticket));
  if (orphan !== undefined)
    violated('orphans', `${incarnation.name} has no lock, and still has the claim ${orphan}`);
};
