/**
 * Reports wrong clocks in the log and in the notices of the status. It reports once for the whole node, and not for
 * each group.
 */

import type { Clock } from '@gaios/sm-base';
import type { Telemetry } from '../api/telemetry.ts';
import type { ClockSkew } from './timestamps.ts';

/** The least time between two warnings. Without it, a wrong clock would cause a warning for every timestamp. */
const WARN_EVERY_MS = 60_000;

const UNITS = [
  ['days', 86_400_000],
  ['hours', 3_600_000],
  ['minutes', 60_000],
  ['s', 1_000],
] as const;

const textOfDuration = (ms: number): string => {
  const [unit, unitMs] = UNITS.find(([, eachMs]) => ms >= 2 * eachMs) ?? ['ms', 1];
  return `${Math.round(ms / unitMs)} ${unit}`;
};

const lineOf = ({ of, groupIdx, aheadMs }: ClockSkew): string => {
  const by = `${textOfDuration(Math.abs(aheadMs))} ${aheadMs > 0 ? 'ahead of' : 'behind'}`;
  if (of === 'voters')
    return `the clocks of the voters of group ${groupIdx} differ by ${textOfDuration(aheadMs)}, and too few voters are up to tell which is right, so nowMs may be wrong and locks may end early: synchronize the clocks of all nodes`;
  return of === 'clock'
    ? `the clock of this node is ${by} the median of the voters of group ${groupIdx}, so the median is used for nowMs: synchronize the clocks of all nodes`
    : `the agreed time (nowMs) of group ${groupIdx} is ${by} the voters' clocks: it runs a tenth slower until they have caught up`;
};

/** One line for each kind of skew, about the first group that has it. */
export const skewLines = (skews: readonly ClockSkew[]): string[] =>
  (['clock', 'log', 'voters'] as const).flatMap((kind) => {
    const [first, ...others] = skews.filter(({ of }) => of === kind);
    if (first === undefined) return [];
    return others.length === 0 ? lineOf(first) : `${lineOf(first)} (${others.length + 1} groups in all)`;
  });

export class ClockWarnings {
  readonly #telemetry: Pick<Telemetry, 'log'>;
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #warnedAtMs = { clock: -Infinity, log: -Infinity, voters: -Infinity };

  constructor(telemetry: Pick<Telemetry, 'log'>, clock: Pick<Clock, 'monotonicMs'>) {
    this.#telemetry = telemetry;
    this.#clock = clock;
  }

  warn(skew: ClockSkew): void {
    const { of, groupIdx, aheadMs } = skew;
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#warnedAtMs[of] < WARN_EVERY_MS) return;
    this.#warnedAtMs[of] = nowMs;
    this.#telemetry.log('warn', lineOf(skew), { groupIdx, aheadMs: Math.round(aheadMs) });
  }
}
