/** Bugs in how a group keeps its log short, and in whom it refuses. */

import { bug, engine } from '../bug.ts';

const SHEDDER = 'packages/overload/src/load-shedder.ts';

export const overloadBugs = {
  'refusal-with-time-left': bug(
    'trouble',
    'an overloaded queue refuses calls that have most of their time left',
    { by: 'trouble', cause: 'overload' },
    {
      file: SHEDDER,
      find: 'timeoutMs - nowMs < reserveMs;',
      replace: 'timeoutMs - nowMs < 0.9 * timeoutMs;',
    },
  ),
  'long-log': bug(
    'locks',
    'the log takes every call, so the renewals of a live holder wait behind all of them',
    { by: 'trouble', cause: 'overload', given: { load: 3, patterns: [{}], nodes: 1, clients: 0 } },
    {
      file: engine('requests/proposals'),
      find: '!isBlocked && window.takes(',
      replace: 'allCount > 0 || window.takes(',
    },
  ),
} as const;
