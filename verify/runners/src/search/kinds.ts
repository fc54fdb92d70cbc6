/** What a run of `pnpm sim` is: given by flags, or drawn from the seed among all that the simulator can do. */

import { SeededRandom } from '@gaios/testkit';
import { mixes, type Mix, type Scenario, type ScenarioOptions } from '@gaios/testkit/sim';
import { withRarerCheckpoints } from '@gaios/verify/harness/rarer-checkpoints';
import { workloads, type Workload, type WorkloadName } from '../lists/workloads.ts';

/** The lowest seed that also draws its workload. Lower seeds mean the workload `kv`, unless a flag names another. */
export const ANY_SEED_MIN = 10 ** 13;

/** What a search asks one run to do: its seed, its workload, and the options that flags have set. */
export interface Order extends ScenarioOptions {
  readonly workload: WorkloadName | 'any';
}

/** A kind of run. A search gives each kind a share of its time, and a row of its table. */
export interface Kind {
  readonly name: string;
  readonly workload: WorkloadName;
  /** The mix of faults. By default, it is drawn from the seed. */
  readonly mix?: Mix;
}

const long: Kind = { name: 'hours', workload: 'hours' };

/** One for each other workload, except that `kv` has one for each mix, since it tests consensus at the lowest cost. */
const short: readonly Kind[] = (Object.keys(workloads) as WorkloadName[])
  .filter((workload) => workload !== long.workload)
  .flatMap<Kind>((workload) =>
    workload === 'kv'
      ? mixes.map((mix) => ({ name: `kv, ${mix}`, workload, mix }))
      : { name: workload, workload },
  );

export const kinds: readonly Kind[] = [...short, long];

/** The share of a search's time that long runs get, and the share of the seeds that gives them about that time. */
const LONG = { time: 1 / 4, seeds: 1 / 128 };

/** The share of a search's time that a kind gets. */
export const shareOf = (kind: Kind): number => (kind === long ? LONG.time : (1 - LONG.time) / short.length);

const streamOf = (seed: number): SeededRandom => new SeededRandom(seed + 4).fork();

export const kindOf = ({ workload, seed }: Order): Kind => {
  if (workload !== 'any') return { name: workload, workload };
  const random = streamOf(seed);
  const kind = random.pick(short);
  return random.chance(LONG.seeds) ? long : kind;
};

/** The shares of runs in which replicas move, a bare majority must serve, and checkpoints are rarer than usual. */
const SHARES = { moves: 0.2, majority: 0.4, rareCheckpoints: 0.75 };

/** Draws the scenario of a run from its seed. Options that the order sets are kept. */
export const scenarioOf = (order: Order): Scenario => {
  const { workload, ...given } = order;
  if (workload !== 'any') return workloads[workload].draw(given);
  const kind = kindOf(order);
  const { draw, needsCheckpoints }: Workload = workloads[kind.workload];
  if (kind === long) return draw(given);
  const random = streamOf(given.seed).fork();
  const moves = random.chance(SHARES.moves);
  const majority = random.chance(SHARES.majority);
  // Undefined leaves the choice to the workload.
  const otherMix = random.pick([undefined, undefined, undefined, undefined, ...mixes]);
  const mix = kind.mix ?? (needsCheckpoints ? undefined : otherMix);
  const groups = random.pick([moves ? 2 : 1, 2, undefined]) ?? (moves ? 3 : undefined);
  const simulatedMs = random.pick([1_500, 3_000, undefined]);
  const scenario = draw({
    moves,
    majority,
    ...(mix && { mix }),
    ...(groups && { groups }),
    ...(simulatedMs && { simulatedMs }),
    ...given,
  });
  return kind.workload !== 'kv' && random.chance(SHARES.rareCheckpoints)
    ? withRarerCheckpoints(scenario)
    : scenario;
};
