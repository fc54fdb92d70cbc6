/**
 * A cause of trouble: more calls than the group can execute. Operations differ in their cost, and callers in their patience.
 * A batch of patient calls follows, which must not pay for the callers before it.
 */

import { StateMachine, type Clock, type GaiosError } from '@gaios/sm-base';
import { violated } from '@gaios/testkit-base/internal';
import { LockMachine, Locks, StrictMachine } from '../link/typed-link.ts';
import { checkRefusal, isRefusal, type Patience } from '../harness/refusals.ts';
import type { TroubleRun } from './run.ts';

/** What a caller does: it names a timeout, aborts its signal after a time, or both. */
interface CallPattern {
  readonly timeoutMs?: number;
  readonly leavesAfterMs?: number;
}

export interface Overload {
  /** As a multiple of the capacity. */
  readonly load: number;
  /** Each call draws one of each. */
  readonly costsMs: readonly number[];
  readonly patterns: readonly CallPattern[];
  /** So many nodes and clients make the calls. */
  readonly nodes: number;
  readonly clients: number;
  readonly roundTripMs: number;
}

const [WORKER, COUNTER] = [1, 2];
const RUSH_MS = 10_000;
const DEFAULT_TIMEOUT_MS = 10_000;
const TTL_MS = 6_000;
const BATCH_MS = 4_000;

/** A value is its cost in ms and its number. */
class Worker extends StateMachine {
  readonly smId = WORKER;
  readonly executed = new Set<number>();
  busyMs = 0;
  readonly #clock: () => Clock;

  constructor(clock: () => Clock) {
    super();
    this.#clock = clock;
  }

  async execute(value: Uint8Array): Promise<void> {
    const [costMs = 0, number = 0] = Buffer.from(value).toString().split(' ').map(Number);
    this.executed.add(number);
    this.busyMs += costMs;
    await new Promise<void>((resolve) => void this.#clock().setTimer(costMs, resolve));
  }
}

/** Its commands cost nothing, but they have to run in order. */
class Counter extends StrictMachine {
  static readonly smId = COUNTER;
  state = { count: 0 };
  add = this.command(() => ++this.state.count);
}

const PATTERNS: readonly (readonly CallPattern[])[] = [
  [{}],
  [{ timeoutMs: 2_000 }],
  [{ timeoutMs: 300 }, { timeoutMs: 2_000 }, { timeoutMs: 60_000 }],
  [{ leavesAfterMs: 2_000 }, { leavesAfterMs: 2_000 }, { timeoutMs: 60_000 }],
  [{ timeoutMs: 60_000, leavesAfterMs: 400 }, { timeoutMs: 5_000 }, {}],
];

const drawOverload = ({ random }: TroubleRun): Overload => {
  const [nodes, clients] = random.pick([
    [1, 0],
    [3, 0],
    [0, 1],
    [0, 12],
    [3, 3],
  ] as const);
  return {
    load: random.pick([1.5, 3]),
    costsMs: random.pick([[10], [25], [1, 5, 60], [2, 2, 2, 2, 2, 2, 2, 100]]),
    patterns: random.pick(PATTERNS),
    nodes,
    clients,
    roundTripMs: random.pick([1, 1, 30, 100]),
  };
};

export const overload = async (run: TroubleRun, given: Partial<Overload> = {}): Promise<void> => {
  const plan = { ...drawOverload(run), ...given };
  const { random, tally } = run;
  run.tell(JSON.stringify(plan));
  const workers: Worker[] = [];
  await run.start({
    clients: { expose: [WORKER] },
    stateMachines: (_, nodeId) => [
      (workers[nodeId] = new Worker(() => run.cluster.clock)),
      new Counter(),
      new LockMachine(),
    ],
  });
  const { cluster } = run;
  const worker = workers[1] as Worker;
  cluster.network.setBehaviour({ delayMs: [plan.roundTripMs / 2, plan.roundTripMs / 2] });
  const callers: ((value: Uint8Array, options: Patience) => Promise<unknown>)[] = cluster.nodes
    .slice(0, plan.nodes)
    .map((node) => (value, options) => node.propose(0, value, WORKER, options));
  for (let count = 0; count < plan.clients; count++) {
    const handle = (await cluster.connect()).stateMachine(WORKER);
    callers.push((value, options) => handle.propose(value, options));
  }
  const counter = (await cluster.connect()).machine(Counter);
  const lock = await cluster.complete(new Locks(await cluster.connect()).acquire('lock', { ttlMs: TTL_MS }));
  const checker = run.watch();

  let [calls, leftMs, usefulMs] = [0, -Infinity, 0];
  const refused: number[] = [];
  const call = (costMs: number, options: Patience): Promise<unknown> =>
    random.pick(callers)(Buffer.from(`${costMs} ${++calls}`), options);
  /** Rejects only if the call was refused without reason. */
  const offer = async (costMs: number, { timeoutMs, leavesAfterMs }: CallPattern): Promise<void> => {
    const [beganMs, busyMs, number] = [run.nowMs, worker.busyMs, calls + 1];
    const leaving = leavesAfterMs === undefined ? undefined : new AbortController();
    if (leaving !== undefined) cluster.clock.setTimer(leavesAfterMs ?? 0, () => leaving.abort());
    const options = { timeoutMs, signal: leaving?.signal };
    const sent = costMs === 0 ? (calls++, counter.add(options)) : call(costMs, options);
    const error = await sent.then(
      () => undefined,
      (thrown: GaiosError) => thrown,
    );
    const waitedMs = run.nowMs - beganMs;
    if (error === undefined) return void (usefulMs += run.nowMs < rushEndMs ? costMs : 0);
    tally.count(isRefusal(error) ? 'refused' : error.code);
    if (error.code === 'ABORTED') leftMs = run.nowMs;
    if (error.outcome === 'not-executed') refused.push(number);
    if (!isRefusal(error)) return;
    // Where callers like this one are leaving, it would have left as well.
    const isExcused = timeoutMs === undefined && leaving !== undefined && leftMs > beganMs;
    if (!isExcused) checkRefusal(`call ${number}`, waitedMs, timeoutMs ?? DEFAULT_TIMEOUT_MS);
    if (waitedMs > 1_000 && worker.busyMs - busyMs < waitedMs / 2)
      violated('refusals', `call ${number} was refused, though the group was mostly idle while it waited`);
  };

  const meanMs = plan.costsMs.reduce((sum, each) => sum + each) / plan.costsMs.length;
  const rushEndMs = run.nowMs + RUSH_MS;
  const offers: Promise<unknown>[] = [];
  while (run.nowMs < rushEndMs) {
    const offered = offer(random.chance(0.05) ? 0 : random.pick(plan.costsMs), random.pick(plan.patterns));
    // `succeed` reports it.
    offered.catch(() => {});
    offers.push(offered);
    await cluster.advance(random.between(0, (2 * meanMs) / plan.load));
  }
  await checker.succeed('the rush', offers, plan.load * RUSH_MS + DEFAULT_TIMEOUT_MS);
  if (lock.lost.aborted) violated('locks', 'a live holder has lost its lock to the overload');
  run.tell(`${(usefulMs / RUSH_MS).toFixed(2)} of the capacity has succeeded`);
  // A caller that names a long timeout and leaves early wastes what it has sent.
  const isHonest = plan.patterns.every(({ leavesAfterMs }) => leavesAfterMs === undefined);
  if (isHonest && usefulMs < 0.65 * RUSH_MS)
    violated('trouble', `only ${(usefulMs / RUSH_MS).toFixed(2)} of the capacity has succeeded`);
  await cluster.complete(lock.release(), 60_000);
  await cluster.complete(cluster.node(1).readBarrier(0, { timeoutMs: 60_000 }), 60_000);

  // With the default timeout, and a signal that never aborts. Half of the work is in a few slow operations.
  const { signal } = new AbortController();
  const costs = Array.from({ length: 205 }, (_, at) => (at < 5 ? BATCH_MS / 10 : BATCH_MS / 400));
  const batch = costs.map((costMs) => call(costMs, { signal }));
  await checker.succeed('the batch', batch, DEFAULT_TIMEOUT_MS);
  checker.leadersStay();
  const wrong = refused.find((number) => worker.executed.has(number));
  if (wrong !== undefined)
    violated('outcome', `call ${wrong} was executed, but its caller was told otherwise`);
};
