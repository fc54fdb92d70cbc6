/** Judges the result of a version by the result of a release in the same world. */

import { CATCH_UP_MS_MAX, type Workload, type Result, type Tally, type World } from './world.ts';

/**
 * A time counts as worse if it is more than twice as long, and longer by at least this much. Two versions draw their
 * random numbers in different orders, so short times and rare ones differ by chance.
 */
const MARGINS_MS = { medianMs: 50, p95Ms: 250, catchUpMs: 1_000 };

export interface Verdict {
  /** Whether the release has served some workload with time to spare, at least in one period. */
  readonly wasServed: boolean;
  /** One sentence for each thing that has become worse. */
  readonly findings: readonly string[];
}

const workloadsOf = ({ callers }: World): Workload[] => callers.flatMap(({ workloads }) => workloads);

const failedIn = ({ failures }: Tally): number =>
  Object.values(failures).reduce((sum, count) => sum + count, 0);

const callsOf = ({ periods }: Result): number => periods.flat().reduce((sum, { calls }) => sum + calls, 0);

/** For each workload, whether it was served: no call of the world has failed, and none of its own has needed half of its time. */
const servedOf = (world: World, tallies: readonly Tally[]): boolean[] => {
  const waitMsMax = world.options.tuning?.proposeWaitTimeThresholdMs ?? Infinity;
  const hasNoFailure = tallies.every((tally) => failedIn(tally) === 0);
  return workloadsOf(world).map(
    ({ timeoutMs }, at) => hasNoFailure && tallies[at]!.maxMs <= Math.min(timeoutMs, waitMsMax) / 2,
  );
};

const isSlower = (measure: keyof typeof MARGINS_MS, wasMs: number, nowMs: number): boolean =>
  nowMs > 2 * wasMs && nowMs - wasMs >= MARGINS_MS[measure];

const whatIsWorse = (was: Tally, now: Tally): string | undefined => {
  if (failedIn(now) > 0)
    return `${failedIn(now)} of ${now.calls} calls fail: ${JSON.stringify(now.failures)}`;
  if (was.calls === 0) return undefined;
  if (isSlower('medianMs', was.medianMs, now.medianMs))
    return `the median call takes ${now.medianMs} ms instead of ${was.medianMs}`;
  if (isSlower('p95Ms', was.p95Ms, now.p95Ms))
    return `the 95th percentile is ${now.p95Ms} ms instead of ${was.p95Ms}`;
  return undefined;
};

export const compare = (world: World, was: Result, now: Result): Verdict => {
  if (was.error !== undefined) return { wasServed: false, findings: [] };
  // With other leaders, calls take other routes, so only their order can be compared.
  const isAlike = now.error !== undefined || was.leaders.join() === now.leaders.join();
  const served = was.periods.map((tallies) => (isAlike ? servedOf(world, tallies) : []));
  const wasServed = served.flat().includes(true);
  if (now.error !== undefined) return { wasServed, findings: [`the world ends early: ${now.error}`] };

  const findings = was.periods.flatMap((tallies, period) =>
    tallies.flatMap((tally, at) => {
      const worse = served[period]![at] ? whatIsWorse(tally, now.periods[period]![at]!) : undefined;
      return worse === undefined
        ? []
        : `workload ${at + 1}${period > 0 ? ', long after the trouble began' : ''}: ${worse}`;
    }),
  );
  // Loops make more calls on a version that is faster, and a slow replica then has more to catch up on.
  const hasDoneMore = callsOf(now) > 1.1 * callsOf(was);
  if (served.at(-1)?.includes(true) && !hasDoneMore && isSlower('catchUpMs', was.catchUpMs, now.catchUpMs)) {
    const took = now.catchUpMs < CATCH_UP_MS_MAX ? now.catchUpMs : `more than ${CATCH_UP_MS_MAX}`;
    findings.push(`the last replica catches up in ${took} ms instead of ${was.catchUpMs}`);
  }
  for (const order of now.brokenOrders)
    if (!was.brokenOrders.includes(order)) findings.push(`this order is broken for ${order}`);
  return { wasServed, findings };
};
