/** Bugs in how a group keeps its log short, and in whom it refuses. */

import { bug, engine } from '../bug.ts';

const THROTTLE = 'packages/sm-base/src/queues/throttle.ts';

export const overloadBugs = {
  'refusal-with-time-left': bug(
    'trouble',
    'a line that stands refuses calls that have most of their time left',
    { by: 'trouble', cause: 'overload' },
    {
      file: THROTTLE,
      find: 'timeoutMs - nowMs < reserveMs;',
      replace: 'timeoutMs - nowMs < 0.9 * timeoutMs;',
    },
  ),
  'long-log': bug(
    'locks',
    'the log takes every call, so the renewals of a live holder wait behind all of them',
    { by: 'trouble', cause: 'overload', given: { load: 3, habits: [{}], nodes: 1, clients: 0 } },
    {
      file: engine('requests/proposals'),
      find: 'log.takes(allCount, allWeight, nowMs) && !(',
      replace: 'allWeight > 0 || !(',
    },
  ),
} as const;
