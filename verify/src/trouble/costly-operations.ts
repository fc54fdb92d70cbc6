/**
 * A cause of trouble: costly operations among cheap ones. The machines wait for their costs, as those on threads do. Then they
 * lose their state, as when those threads end, and have to execute everything again.
 */

import { WATCH_LOSS } from '@gaios/engine/internal';
import { CLOSE_GROUP, OPEN_GROUP, StateMachine, type Clock } from '@gaios/sm-base';
import { violated } from '@gaios/testkit-base/internal';
import { endOf } from '../harness/probe.ts';
import type { TroubleRun } from './run.ts';

export interface CostlyOperations {
  readonly voters: number;
  readonly hasBatches: boolean;
  /** The costly operations take up to this time, and the others none. */
  readonly costMs: number;
  readonly costlyShare: number;
}

const PATIENT = { timeoutMs: 600_000 };
/** The time of all operations together, ms. */
const WORK_MS = 4_000;
const SLACK_MS = 2_000;

/** Counts its operations. The value of each is its cost in ms. */
class Costly extends StateMachine<number> {
  readonly smId = 1;
  readonly #clock: () => Clock;
  #count = 0;
  #onLoss = (): void => {};

  constructor(clock: () => Clock) {
    super();
    this.#clock = clock;
  }

  async execute(value: Uint8Array): Promise<number> {
    const costMs = Buffer.from(value).readUInt16BE();
    if (costMs > 0) await new Promise<void>((resolve) => void this.#clock().setTimer(costMs, resolve));
    return ++this.#count;
  }

  override query(): number {
    return this.#count;
  }

  override [OPEN_GROUP](): Promise<void> {
    this.#count = 0;
    return Promise.resolve();
  }

  override [CLOSE_GROUP](): void {}

  [WATCH_LOSS](onLoss: () => void): void {
    this.#onLoss = onLoss;
  }

  lose(): void {
    this.#onLoss();
  }
}

class CostlyInBatches extends Costly {
  override async executeBatch(values: readonly Uint8Array[]): Promise<number[]> {
    const results: number[] = [];
    for (const value of values) results.push(await this.execute(value));
    return results;
  }
}

const drawCostlyOperations = ({ random }: TroubleRun): CostlyOperations => ({
  voters: random.pick([1, 3]),
  hasBatches: random.chance(0.5),
  costMs: random.pick([50, 300, 1_000]),
  costlyShare: random.pick([0.2, 0.5, 1]),
});

export const costlyOperations = async (
  run: TroubleRun,
  given: Partial<CostlyOperations> = {},
): Promise<void> => {
  const plan = { ...drawCostlyOperations(run), ...given };
  run.tell(JSON.stringify(plan));
  const machines: Costly[] = [];
  const stateMachines = (): Costly[] => {
    const machine = new (plan.hasBatches ? CostlyInBatches : Costly)(() => run.cluster.clock);
    machines.push(machine);
    return [machine];
  };
  await run.start({ voters: plan.voters, stateMachines });
  const { cluster, random } = run;
  const checker = run.watch();
  const node = random.pick(cluster.nodes);
  const write = (costMs: number, options = PATIENT): Promise<unknown> =>
    node.propose(0, Uint8Array.of(costMs >> 8, costMs & 255), 1, options);

  const costs = Array.from({ length: 50 }, () => 0);
  let workMs = 0;
  while (workMs < WORK_MS) {
    costs.push(random.chance(plan.costlyShare) ? 1 + random.below(plan.costMs) : 0);
    workMs += costs.at(-1) as number;
  }
  const calls = costs.map((costMs) => write(costMs));
  await checker.succeed('operations of different costs', calls, workMs + SLACK_MS);
  await cluster.waitForConvergence();
  checker.leadersStay();

  for (const machine of machines) machine.lose();
  await cluster.advance(500);
  const impatient = { timeoutMs: 500 };
  const ends = [endOf(() => write(0, impatient)), endOf(() => node.read(0, 1, undefined, impatient))];
  if ((await cluster.complete(Promise.all(ends))).includes('NO_QUORUM'))
    violated('trouble', 'a caller of a group that rebuilds is told NO_QUORUM, although all nodes are up');

  const read = node.read(0, 1, undefined, PATIENT).then(({ result }) => {
    if (result === costs.length) return result;
    throw new Error(`the machine has ${String(result)} of ${costs.length} operations`);
  });
  await checker.succeed('a read after the rebuild', [read], workMs + SLACK_MS);
  await checker.succeed('a write after the rebuild', [write(0)], SLACK_MS);
};
