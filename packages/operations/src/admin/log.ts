/** `/log/fetch`: a page of a group's log, for `gaios log replay`. It holds users' data, so it needs the proof for a change. */

import { requiredInteger } from './body.ts';
import { post, requiredGroup } from './source.ts';

const PAGE_BYTES = 512 * 1024;

export const logRoutes = {
  '/log/fetch': post('a request for a page of the log', ['group', 'from'], async ({ logOf, fields }) => {
    const wanted = requiredInteger(fields, 'from', 1, Number.MAX_SAFE_INTEGER);
    const log = logOf(requiredGroup(fields));
    const { gid, life, minChosen, chosenUpTo, checkpoints, skips } = log;
    const from = Math.max(wanted, minChosen);
    const records = from > chosenUpTo ? [] : await log.read({ from, to: chosenUpTo, bytesMax: PAGE_BYTES });
    const values = records.map(({ value }) => Buffer.from(value).toString('base64'));
    return {
      gid,
      life,
      chosenUpTo,
      // The ids of the checkpoints from which the log continues.
      checkpoints,
      // The instance of the first value. It is later than requested if the log begins later.
      from: records[0]?.instanceId ?? from,
      // The handlers that an operator has skipped.
      ...(skips.length > 0 && { skips }),
      values,
    };
  }),
};
