/**
 * Rules of `handlerLimitMs` on threads, each with one fixed schedule. The simulator has no threads, so the real pool and the real
 * `WorkerSide` run on this one, on virtual time.
 */

import { systemClock } from '@gaios/engine/internal';
import { OPEN_GROUP, StateMachine } from '@gaios/sm-base';
import { VirtualClock } from '@gaios/testkit-base';
import { ThreadPool } from '@gaios/threads/internal';
import { endOf, expectEqual } from '../harness/probe.ts';
import { SimulatedWorker } from '../harness/simulated-worker.ts';

const LIMIT_MS = 1_000;
/** The value of an operation that never ends, and in which its thread cannot exit. Other values are hundredths of the limit. */
const STUCK = 255;

class Blocking extends StateMachine<number> {
  readonly smId = 1;
  readonly #worker: SimulatedWorker;

  constructor(worker: SimulatedWorker) {
    super();
    this.#worker = worker;
  }

  execute(): number {
    return 0;
  }

  override async executeBatch(values: readonly Uint8Array[]): Promise<number[]> {
    const costs = values.map(([share = 0]) => (share === STUCK ? Infinity : (share * LIMIT_MS) / 100));
    await this.#worker.block(costs.reduce((sum, ms) => sum + ms));
    return costs;
  }
}

/** Groups 0 and 1 on one thread. */
class Threads {
  readonly clock = new VirtualClock();
  /** How many threads have ended. */
  ends = 0;
  readonly pool = new ThreadPool({
    threads: { module: 'blocking.mjs', count: 1 },
    dataDir: undefined,
    telemetry: { log: (level: string) => level === 'error' && this.ends++ } as never,
    limitMs: () => LIMIT_MS,
    startWorker: (data) => new SimulatedWorker(this.clock, data, (worker) => [new Blocking(worker)]) as never,
  });
  readonly #machines = new Map<number, StateMachine>();

  /** Opens the machine of a group, as the node does at its start and after a thread has ended. */
  async open(groupIdx: number): Promise<void> {
    if (!this.#machines.has(groupIdx))
      this.#machines.set(groupIdx, this.pool.machinesFor(groupIdx, '', 0)[0] as StateMachine);
    await this.#machines.get(groupIdx)?.[OPEN_GROUP]?.(groupIdx);
  }

  /** Offers the operations from instance `from` on, and resolves with the number that were executed. */
  async offer(groupIdx: number, shares: readonly number[], from = 1): Promise<number> {
    const values = shares.map((share) => Uint8Array.of(share));
    const contexts = shares.map((_, at) => ({ groupIdx, instanceId: from + at, batchIndex: 0, nowMs: 0 }));
    return (await this.#machines.get(groupIdx)?.executeBatch?.(values, contexts))?.length ?? 0;
  }

  /** Executes the operations in group 0, and gives up when three threads have ended. Resolves with the number executed. */
  async execute(shares: readonly number[]): Promise<number> {
    let done = 0;
    while (done < shares.length && this.ends < 3) {
      await this.open(0);
      done += await this.offer(0, shares.slice(done), done + 1).catch(() => 0);
    }
    return done;
  }
}

const onThreads = (probe: (threads: Threads) => Promise<void>) => async (): Promise<void> => {
  const threads = new Threads();
  const { clock, pool } = threads;
  const real = { ...systemClock };
  systemClock.setTimer = (delayMs, callback) => clock.setTimer(delayMs, callback);
  try {
    let isOver = false;
    const probing = pool.start().then(() => probe(threads));
    void endOf(() => probing).then(() => (isOver = true));
    expectEqual('whether all calls have ended', await clock.runUntil(() => isOver, 300 * LIMIT_MS), true);
    await probing;
  } finally {
    Object.assign(systemClock, real);
  }
};

const times = (count: number, share: number): number[] => Array.from({ length: count }, () => share);

export const threadProbes = {
  /** The limit is for one operation, and not for a batch. */
  shortOperations: onThreads(async (threads) => {
    expectEqual(
      'operations and ended threads',
      [await threads.execute(times(100, 5)), threads.ends],
      [100, 0],
    );
  }),

  /** A batch that was interrupted is not tried again whole. */
  interruptedBatch: onThreads(async (threads) => {
    const shares = [...times(50, 0), ...times(50, 90)];
    expectEqual('operations and ended threads', [await threads.execute(shares), threads.ends], [100, 1]);
  }),

  /** A thread that cannot exit holds the group that it was writing for, and no other. */
  stuckThread: onThreads(async (threads) => {
    for (const groupIdx of [0, 1]) await threads.open(groupIdx);
    const ends = await Promise.all([
      endOf(() => threads.offer(1, [STUCK])),
      endOf(() => threads.offer(0, [1])),
    ]);
    expectEqual('the calls of the thread', ends, ['UNAVAILABLE', 'UNAVAILABLE']);
    expectEqual('operations of the other group', await threads.execute([1]), 1);
    expectEqual('opening the store that the thread holds', await endOf(() => threads.open(1)), 'UNAVAILABLE');
  }),
};
