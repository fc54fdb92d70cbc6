/** `/fork`: the two steps of `gaios fork resolve`. */

import { NODE_ID_MAX } from '@gaios/engine/internal';
import { requiredInteger } from './body.ts';
import { post, requiredGroup, timeoutOf } from './source.ts';

export const forkRoutes = {
  '/fork/keep': post(
    'a request to keep a state',
    ['group', 'timeoutMs'],
    async ({ source, fields, signal }) => {
      const groupIdx = requiredGroup(fields);
      await source.keepState(groupIdx, { ...timeoutOf(fields), signal });
      return { groupIdx };
    },
  ),

  '/fork/reload': post('a reload', ['group', 'from'], async ({ source, fields }) => {
    const groupIdx = requiredGroup(fields);
    await source.reloadState(groupIdx, requiredInteger(fields, 'from', 1, NODE_ID_MAX));
    return { groupIdx };
  }),
};
