/**
 * Runs the executor in random interleavings. Machines fail, answer late, are added late, or contain more than the log.
 * Queries, checkpoints and restores come in between. The expected state of each machine at each instance is computed
 * beforehand. `GAIOS_SEEDS=5000` runs more seeds.
 */

import { expect, test } from '@jest/globals';
import { encodeBatch, SMFac, StateMachine, type ExecuteContext, type LogRecord } from '@gaios/sm-base';
import { SystemVSM } from '@gaios/config-sm';
import * as core from '@gaios/core';
import { encodeFrameworkState } from '@gaios/proto';
import { SeededRandom, VirtualClock } from '@gaios/testkit';
import { Deadlines } from '../util/deadlines.ts';
import type { ExecutorHost } from './types.ts';
import { Executor } from './executor.ts';
import type { Restore } from './restore.ts';
import { ReplayState } from './replay-state.ts';
import { TimeSlice } from '../util/time-slice.ts';

const SEEDS = Number(process.env['GAIOS_SEEDS'] ?? 60);
const LENGTH = 40;
const SM_IDS = [1, 2, 3];
const self = { nodeId: 1, storageId: 'a'.repeat(32), boot: 1 };
const members: core.Member[] = [{ nodeId: 1, address: 'a:1', role: 'voter', storageId: self.storageId }];
const bootstrap = core.encodeChange({ gid: 9, fromVersion: 0, members });

const must = <T>(value: T | undefined): T => {
  if (value === undefined) throw new RangeError('nothing is there');
  return value;
};

/** The expected state after one instance. */
interface Point extends Pick<Restore, 'base' | 'state'> {
  /** For each machine: the places of its operations in the log. */
  readonly logs: ReadonlyMap<number, readonly string[]>;
}

class Host implements ExecutorHost {
  readonly groupIdx = 0;
  readonly clock: VirtualClock;
  readonly log = new Map<number, LogRecord>();
  readonly machines: SMFac;
  readonly executor: Executor;
  stopped: unknown;

  constructor(clock: VirtualClock, machines: readonly StateMachine[], executeBatchMax = 100) {
    this.clock = clock;
    const system = new SystemVSM({
      groupIdx: 0,
      initialMembers: members,
      rules: core,
      replayedUpTo: 0,
      onMembershipChange: () => {},
    });
    this.machines = new SMFac(0, machines, [system]);
    this.executor = new Executor({
      slice: new TimeSlice({ monotonicMs: () => 0 }, 10, () => {}),
      host: this,
      stallsHost: this,
      proposals: { contextOf: () => undefined, executed: () => {}, skipped: () => {}, waiting: () => [] },
      machines: this.machines,
      state: new ReplayState(self, { members, life: 0 }),
      builtIn: [system],
      master: { version: 0 },
      deadlines: new Deadlines(clock),
      chosenUpTo: 0,
      limits: {
        executeQueueBytes: 300,
        executePageBytes: 1 << 16,
        executeSliceCount: 5,
        executeBatchMax,
        executeRetryMinMs: 10,
        executeRetryMaxMs: 100,
        executeSilenceMs: 10_000,
      },
    });
  }
  add(instanceId: number, value: Uint8Array): void {
    this.log.set(instanceId, { instanceId, ballot: 1, chosen: true, value });
    this.executor.add({ instanceId, ballot: 1, value });
    this.wake();
  }
  readonly logRepair = {
    read: ({ from, to }: { from: number; to: number }): Promise<readonly LogRecord[]> => {
      const records = [...this.log.values()].filter(
        (each) => each.instanceId >= from && each.instanceId <= to,
      );
      return Promise.resolve(records.slice(0, 3));
    },
  };
  wake(): void {
    this.clock.defer(() => this.executor.run());
  }
  stop(error: unknown): void {
    this.stopped = error;
    this.executor.stop();
  }
  progressed(): void {}
  stalled(): void {}
  resumed(): void {}
  loadsLong(): void {}
}

/** The first operation of some machines comes late, or never. */
const randomLog = (random: SeededRandom): Uint8Array[] => {
  const begins = new Map(SM_IDS.map((smId) => [smId, random.chance(0.5) ? 0 : random.below(LENGTH * 1.3)]));
  let seq = 0;
  return Array.from({ length: LENGTH }, (_, at) => {
    if (at === 0) {
      const change = { ...self, seq: 0, floor: 0, smId: 100_000_000, payload: bootstrap };
      return encodeBatch({ timeMs: 1, proposals: [change] });
    }
    const smIds = Array.from({ length: random.below(5) }, () => random.pick(SM_IDS));
    const proposals = smIds
      .filter((smId) => (begins.get(smId) ?? 0) <= at)
      .map((smId) => ({ ...self, seq: ++seq, floor: 1, smId, payload: Uint8Array.of(at) }));
    return encodeBatch({ timeMs: 1, proposals });
  });
};

class Plain extends StateMachine {
  static readonly atomicExecute = true;
  readonly smId: number;
  log: readonly string[] = [];
  constructor(smId: number) {
    super();
    this.smId = smId;
  }
  execute(_value: Uint8Array, { instanceId, batchIndex }: ExecuteContext): unknown {
    this.log = [...this.log, `${instanceId}.${batchIndex}`];
    return this.log.length;
  }
}

/** Computes the expected states with machines that only execute. */
const pointsOf = async (log: readonly Uint8Array[]): Promise<Point[]> => {
  const machines = SM_IDS.map((smId) => new Plain(smId));
  const host = new Host(new VirtualClock(), machines);
  const points: Point[] = [];
  for (const [at, value] of log.entries()) {
    host.add(at + 1, value);
    await host.clock.settle();
    const logs = new Map(machines.map((machine) => [machine.smId, machine.log]));
    const { base, state } = host.executor.freezeFramework();
    points.push({ base, state: encodeFrameworkState(state), logs });
  }
  return points;
};

class World {
  readonly clock = new VirtualClock();
  readonly random: SeededRandom;
  readonly wrong: string[] = [];
  readonly points: readonly Point[];
  /** How many promises of machines are pending, by kind. */
  readonly open = { execute: 0, query: 0, load: 0 };
  isCalm = false;

  constructor(random: SeededRandom, points: readonly Point[]) {
    this.random = random;
    this.points = points;
  }
  logOf(smId: number, instanceId: number): readonly string[] {
    return this.points[instanceId - 1]?.logs.get(smId) ?? [];
  }
  check(what: string, isRight: boolean): void {
    if (!isRight) this.wrong.push(`${this.clock.monotonicMs()} ms: ${what}`);
  }
  /** Does the work now or later, or fails. */
  do<T>(kind: 'execute' | 'query' | 'load', work: () => T): T | Promise<T> {
    const { random, clock, open } = this;
    const fails = !this.isCalm && random.chance(0.15);
    const end = (): T => {
      if (fails) throw new Error('not this time');
      return work();
    };
    if (random.chance(0.5)) return end();
    open[kind]++;
    const later = new Promise<void>((resolve) => void clock.setTimer(random.below(30), resolve));
    return later.then(() => {
      open[kind]--;
      return end();
    });
  }
}

class Fuzzed extends Plain {
  readonly #world: World;
  readonly held: number;

  constructor(world: World, smId: number) {
    super(smId);
    const { random } = world;
    this.#world = world;
    this.held = random.chance(0.2) ? random.below(LENGTH) : 0;
    this.log = world.logOf(smId, this.held);
    if (random.chance(0.5)) return;
    this.executeBatch = (values, contexts) =>
      this.#execute(() => values.map((value, at) => super.execute(value, must(contexts[at]))));
  }
  override getCheckpointInstanceId(): number {
    return this.held;
  }
  override execute(value: Uint8Array, context: ExecuteContext): unknown {
    return this.#execute(() => super.execute(value, context));
  }
  #execute<T>(work: () => T): T | Promise<T> {
    const { execute, query, load } = this.#world.open;
    this.#world.check('an operation runs beside something else', execute + query + load === 0);
    return this.#world.do('execute', work);
  }
  override query(_query: unknown, { instanceId }: { readonly instanceId: number }): unknown {
    const { open } = this.#world;
    const { log } = this;
    this.#world.check('a query runs beside an operation', open.execute + open.load === 0);
    const expected = this.#world.logOf(this.smId, instanceId);
    this.#world.check(`a query of ${instanceId} sees another state`, log.join() === expected.join());
    return this.#world.do('query', () =>
      this.#world.check('a state changes under a query', log === this.log),
    );
  }
}

/** The restore that a node would make from a checkpoint. The checkpoint names only machines that had an operation. */
const restoreTo = (world: World, { machines }: Host, instanceId: number): Restore => {
  const point = must(world.points[instanceId - 1]);
  const named = SM_IDS.filter((smId) => world.logOf(smId, instanceId).length > 0);
  const loads = named.map((smId) => ({
    smId,
    instanceId,
    load: async () => {
      const { execute, query } = world.open;
      world.check('a machine loads while it is used', execute + query === 0);
      await world.do('load', () => {
        (machines.get(smId) as Fuzzed).log = world.logOf(smId, instanceId);
      });
    },
  }));
  const others = machines.users().filter(({ smId }) => !named.includes(smId));
  return { ...point, loads: [...loads, ...others.map(({ smId }) => ({ smId, instanceId }))] };
};

const checkRest = (world: World, { executor, machines }: Host): void => {
  const { executedUpTo, lastOperations } = executor;
  if (executedUpTo === 0) return;
  const { base, state } = executor.freezeFramework();
  const point = world.points[executedUpTo - 1];
  world.check('the framework differs', base.checksum === point?.base.checksum);
  world.check('its bytes differ', Buffer.compare(encodeFrameworkState(state), must(point).state) === 0);
  for (const smId of SM_IDS) {
    const isUsed = world.logOf(smId, executedUpTo).length > 0;
    world.check(`a checkpoint of ${executedUpTo} misses ${smId}`, lastOperations.has(smId) === isUsed);
  }
  for (const { smId, log, held } of machines.users() as Fuzzed[]) {
    const expected = world.logOf(smId, Math.max(held, executedUpTo));
    world.check(`machine ${smId} differs at ${executedUpTo}`, log.join() === expected.join());
  }
};

const run = async (seed: number): Promise<object> => {
  const random = new SeededRandom(seed);
  const log = randomLog(random);
  const world = new World(random, await pointsOf(log));
  const { clock } = world;
  const late = SM_IDS.map((smId) => new Fuzzed(world, smId));
  const host = new Host(clock, late.splice(random.below(3)), random.pick([1, 2, 100]));
  const { executor, machines } = host;
  const open = new Set<object>();
  const track = (work: Promise<unknown>): void => {
    open.add(work);
    const ended = (): void => void open.delete(work);
    work.then(ended, ended);
  };
  let next = 1;
  const steps: readonly (readonly [weight: number, step: () => void])[] = [
    [10, () => next <= LENGTH && host.add(next, must(log[next++ - 1]))],
    [
      8,
      () => {
        const query = { smId: random.pick([0, ...SM_IDS]), query: undefined, done: false };
        const ended = (): void => void open.delete(query);
        open.add(query);
        executor.query(Object.assign(query, { answer: ended, fail: ended }));
        host.wake();
      },
    ],
    [2, () => track(executor.between(() => checkRest(world, host)))],
    [
      1,
      () => {
        const machine = late.pop();
        if (machine === undefined) return;
        machines.add(machine);
        executor.machineAdded(machine);
      },
    ],
    // First a restore that turns out to be unnecessary, then one that is ahead of the log.
    [1, () => track(executor.restore(Promise.resolve(undefined)))],
    [
      0.5,
      () => {
        const instanceId = next + random.below(10);
        if (instanceId > LENGTH) return;
        next = instanceId + 1;
        track(executor.restore(restoreTo(world, host, instanceId)));
      },
    ],
  ];
  const total = steps.reduce((sum, [weight]) => sum + weight, 0);
  for (let at = 0; at < 150; at++) {
    let drawn = random.next() * total;
    steps.find(([weight]) => (drawn -= weight) < 0)?.[1]();
    await clock.advance(random.pick([0, 0, 1, 20]));
  }
  world.isCalm = true;
  for (const machine of late) {
    machines.add(machine);
    executor.machineAdded(machine);
  }
  while (next <= LENGTH) host.add(next, must(log[next++ - 1]));
  await clock.advance(30_000);
  track(executor.between(() => checkRest(world, host)));
  await clock.advance(1_000);
  const { executedUpTo, idle } = executor;
  return { wrong: world.wrong, stopped: host.stopped, executedUpTo, open: open.size, idle };
};

test('every interleaving executes all operations once and in order, and queries see whole instances only', async () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const good = { wrong: [], stopped: undefined, executedUpTo: LENGTH, open: 0, idle: true };
    expect({ seed, ...(await run(seed)) }).toEqual({ seed, ...good });
  }
}, 600_000);
