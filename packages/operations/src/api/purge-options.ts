/** Checks the option `purges` and the options of `node.purge`. */

import { checkFields, collect, isObject, must, TIMEOUT_MAX_MS, whatIs } from '@gaios/engine/internal';
import type { Rows, Violation } from '@gaios/engine/internal';
import type { PurgeOptions, PurgeSchedule } from './purge-types.ts';

const DAY_MS = 86_400_000;

export const purgeScheduleRows: Rows<PurgeSchedule> = {
  olderThanMs: {
    check: must.beInteger(0, 36_500 * DAY_MS),
    flag: ['ms', 'regularly purge the data that was deleted longer ago than this'],
  },
  everyMs: {
    check: must.beInteger(10_000, 366 * DAY_MS),
    flag: ['ms', 'time between two purges; default: 1d'],
  },
};

const purgeRows: Rows<PurgeOptions> = {
  olderThanMs: purgeScheduleRows.olderThanMs,
  shrink: { shape: must.beBoolean },
  timeoutMs: { check: must.beInteger(1, TIMEOUT_MAX_MS) },
  signal: { shape: must.satisfy((value) => value instanceof AbortSignal, 'must be an AbortSignal') },
};

export const purgeViolations = (options: unknown): Violation[] =>
  collect('', (add) => {
    if (isObject(options)) checkFields(purgeRows, options, add);
    else add('options', whatIs(options), 'must be an object, such as { olderThanMs: 0 }');
  });

export const purgeScheduleViolations = (
  schedule: Partial<PurgeSchedule>,
  { checkpoints }: { readonly checkpoints?: boolean | undefined },
): Violation[] =>
  collect('purges.', (add) => {
    checkFields(purgeScheduleRows, schedule, add);
    const { olderThanMs } = schedule;
    if (olderThanMs === undefined) add('olderThanMs', olderThanMs, 'is required');
    if (checkpoints === false) add('olderThanMs', olderThanMs, 'needs checkpoints, which are turned off');
  });
