/** `/fork`: the two steps of `gaios fork resolve`. */

import { NODE_ID_MAX } from '@gaios/engine/internal';
import { requiredInteger } from './body.ts';
import { optionsOf, post, requiredGroup } from './source.ts';

export const forkRoutes = {
  '/fork/keep': post('a request to keep a state', ['group', 'timeoutMs'], async (call) => {
    const groupIdx = requiredGroup(call.fields);
    await call.source.keepState(groupIdx, optionsOf(call));
    return { groupIdx };
  }),

  '/fork/reload': post('a reload', ['group', 'from'], async ({ source, fields }) => {
    const groupIdx = requiredGroup(fields);
    await source.reloadState(groupIdx, requiredInteger(fields, 'from', 1, NODE_ID_MAX));
    return { groupIdx };
  }),
};
