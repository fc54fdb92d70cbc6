/** Checks the option `purges` and the options of `node.purge`. */

import { TIMEOUT_MAX_MS, type Violation, whatIs } from '@gaios/engine/internal';
import type { PurgeSchedule } from './purge-types.ts';

const DAY_MS = 86_400_000;

export const PURGE_DEFAULTS = { everyMs: DAY_MS, timeoutMs: 600_000 } as const;

const BOUNDS: Readonly<Record<string, readonly [least: number, most: number]>> = {
  olderThanMs: [0, 36_500 * DAY_MS],
  everyMs: [10_000, 366 * DAY_MS],
  timeoutMs: [1, TIMEOUT_MAX_MS],
};

const violationsOf = (given: object, names: readonly string[]): Violation[] =>
  Object.entries(given).flatMap(([option, value]: [string, unknown]) => {
    if (!names.includes(option))
      return {
        option,
        value: whatIs(value),
        problem: `is not an option; the options are ${names.join(', ')}`,
      };
    if (value === undefined) return [];
    if (option === 'shrink')
      return typeof value === 'boolean'
        ? []
        : { option, value: whatIs(value), problem: 'must be true or false' };
    if (option === 'signal')
      return value instanceof AbortSignal
        ? []
        : { option, value: whatIs(value), problem: 'must be an AbortSignal' };
    const [least, most] = BOUNDS[option]!;
    const isValid = Number.isInteger(value) && (value as number) >= least && (value as number) <= most;
    return isValid ? [] : { option, value, problem: `must be an integer from ${least} to ${most}` };
  });

export const purgeViolations = (options: unknown): Violation[] =>
  typeof options === 'object' && options !== null
    ? violationsOf(options, ['olderThanMs', 'shrink', 'timeoutMs', 'signal'])
    : [
        {
          option: 'options',
          value: whatIs(options),
          problem: 'must be an object, such as { olderThanMs: 0 }',
        },
      ];

export const purgeScheduleViolations = (
  schedule: Partial<PurgeSchedule>,
  { checkpoints }: { readonly checkpoints?: boolean | undefined },
): Violation[] => {
  const violations = violationsOf(schedule, ['olderThanMs', 'everyMs']);
  const { olderThanMs: value } = schedule;
  if (value === undefined) violations.push({ option: 'olderThanMs', value, problem: 'is required' });
  if (checkpoints === false)
    violations.push({ option: 'olderThanMs', value, problem: 'needs checkpoints, which are turned off' });
  return violations.map((each) => ({ ...each, option: `purges.${each.option}` }));
};
