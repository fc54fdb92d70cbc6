/** `/fork`: the two steps of `gaios fork resolve`. */

import { NODE_ID_MAX } from '@gaios/engine/internal';
import { onlyFields, requiredInteger } from './body.ts';
import { requiredGroup, timeoutOf, type Action } from './source.ts';

export const keepState: Action = async ({ source, fields, signal }) => {
  onlyFields(fields, ['group', 'timeoutMs'], 'a request to keep a state');
  const groupIdx = requiredGroup(fields);
  await source.keepState(groupIdx, { ...timeoutOf(fields), signal });
  return { groupIdx };
};

export const reloadState: Action = async ({ source, fields }) => {
  onlyFields(fields, ['group', 'from'], 'a reload');
  const groupIdx = requiredGroup(fields);
  await source.reloadState(groupIdx, requiredInteger(fields, 'from', 1, NODE_ID_MAX));
  return { groupIdx };
};
