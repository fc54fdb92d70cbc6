/** The schemas of the queues' commands and views. */

import { ERROR_LENGTH_MAX } from '../shared/backoff.ts';
import { checkedOffsets } from './parts/cron.ts';
import { id } from './leasing-machine.ts';
import { bytesLimit, countLimit } from './parts/limits.ts';
import { PAGE_MAX, pageSize } from './parts/pages.ts';
import {
  data,
  duration,
  integer,
  list,
  object,
  oneOf,
  optional,
  record,
  shortText,
  text,
} from './parts/schemas.ts';
import type { Shape } from './parts/schemas.ts';

const settings = {
  attemptsMax: optional(integer(1)),
  priority: optional(integer(-100, 100)),
  deduplicationId: optional(text),
  backoffMs: optional(duration(0)),
  backoffMaxMs: optional(duration(1)),
};
const delayMs = optional(duration(0));
const job = { body: data, delayMs, ...settings };
const attempt = { queue: text, receipt: integer(1) };
/** How an attempt has ended. With `error`, it has failed. */
const outcome = { ticket: id, receipt: integer(1), error: optional(shortText(ERROR_LENGTH_MAX)) };

export type Outcome = Shape<typeof outcome>;

export const Add = object({ queue: text, ...job });
export const AddAll = object({ queue: text, jobs: list(record(job), PAGE_MAX) });
export const Take = object(
  {
    queue: text,
    visibilityMs: optional(duration(1)),
    ticket: optional(id),
    seen: optional(integer(0)),
    previous: optional(record(outcome)),
  },
  (take) => {
    if ((take.visibilityMs ?? take.ticket) === undefined) throw new TypeError('visibilityMs is missing');
    return take;
  },
);
export const Report = object({ ...outcome, seen: integer(0) });
export const Attempt = object(attempt);
export const Extend = object({ ...attempt, visibilityMs: duration(1) });
export const Fail = object({ ...attempt, delayMs });
export const ById = object({ queue: text, id: integer(1) });
export const ByQueue = object({ queue: text });
export const Jobs = object({
  queue: text,
  status: oneOf('delayed', 'ready', 'taken', 'dead'),
  limit: pageSize,
});
export const Purge = object({
  queue: text,
  status: optional(oneOf('delayed', 'ready', 'dead')),
  upToId: optional(integer(0)),
});
export const Repeat = object(
  {
    queue: text,
    name: text,
    cron: shortText(200),
    timeZone: optional(shortText(64)),
    body: data,
    ...settings,
  },
  ({ timeZone = 'UTC', ...rest }) => ({ ...rest, timeZone, offsets: checkedOffsets(rest.cron, timeZone) }),
);
export const BySchedule = object({ queue: text, name: text });
export const Schedules = object({ queue: text, after: optional(text) });
export const Limits = object({
  jobsMax: countLimit,
  bytesMax: bytesLimit,
  queueJobsMax: countLimit,
  queueBytesMax: bytesLimit,
  waitersMax: countLimit,
  leasesMax: countLimit,
});
