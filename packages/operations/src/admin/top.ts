/** `/top`: who makes the load of the cluster, for `gaios top` and the console. */

import { isTopSeconds, type Top } from '../top/cluster-load.ts';
import { TOP_SECONDS_MAX } from '../top/limits.ts';
import { failure } from './answer.ts';
import type { Query } from './source.ts';

/** Subjects and keys are users' values. */
const showTop = (hasValues: boolean): Query<Top> => ({
  hasValues,
  get: async (_source, query, { load }) => {
    const [text = '2', ...more] = query.getAll('seconds');
    query.delete('seconds');
    if (query.size > 0) return failure(400, 'unknown parameter');
    const seconds = /^\d{1,2}$/.test(text) && more.length === 0 ? Number(text) : 0;
    if (!isTopSeconds(seconds))
      return failure(400, `seconds must be an integer from 1 to ${TOP_SECONDS_MAX}`);
    const top = await load.top(seconds);
    const { subjects: _subjects, keys: _keys, ...rest } = top;
    return { code: 200, body: hasValues ? top : rest };
  },
});

export const topRoutes = {
  '/top': showTop(false),
  '/top/values': showTop(true),
};
