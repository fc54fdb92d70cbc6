/** `/machine/skip` and its neighbours: handlers that replicas have given up (docs/typed/failures.md). */

import type { GivenUpHandler, SkipChoices } from '@gaios/services/internal';
import type { NodeStatus } from '../api/node-types.ts';
import { failure } from './answer.ts';
import { booleanField, fieldsOf, integerField, onlyFields, requiredInteger, type Fields } from './body.ts';
import { adminOf } from './machine.ts';
import { getValues, optionsOf, post } from './source.ts';

/** A subject is a value, and monitoring systems read the status. */
export const withoutCallers = (status: NodeStatus): NodeStatus => {
  const hide = ({ subject: _subject, ...handler }: GivenUpHandler): GivenUpHandler => handler;
  const groups = status.groups.map((group) =>
    group.givenUp ? { ...group, givenUp: group.givenUp.map(hide) } : group,
  );
  return { ...status, groups };
};

/** @throws GaiosError INVALID_ARGUMENT */
const acceptedLoss = (fields: Fields): SkipChoices['acceptLoss'] => {
  const given = fields['acceptLoss'] ?? false;
  if (typeof given !== 'object') return booleanField(fields, 'acceptLoss');
  const entry = fieldsOf(given, 'acceptLoss');
  onlyFields(entry, ['instanceId', 'batchIndex'], 'acceptLoss');
  return {
    instanceId: requiredInteger(entry, 'instanceId', 1, Number.MAX_SAFE_INTEGER),
    batchIndex: integerField(entry, 'batchIndex', 0, Number.MAX_SAFE_INTEGER) ?? 0,
  };
};

export const skipRoutes = {
  /** Unlike the status, this answer names the callers. */
  '/machine/given-up': getValues((source, query) => {
    if (query.size > 0) return failure(400, 'unknown parameter');
    const givenUp = source
      .status()
      .groups.flatMap(({ groupIdx, givenUp: handlers = [] }) =>
        handlers.map((each) => ({ groupIdx, ...each })),
      );
    return { code: 200, body: { givenUp } };
  }),

  '/machine/skip': post(
    'a skip',
    ['machine', 'group', 'refuse', 'acceptLoss', 'retry', 'timeoutMs'],
    (call) => {
      const [refuse, retry] = ['refuse', 'retry'].map((name) => booleanField(call.fields, name));
      const acceptLoss = acceptedLoss(call.fields);
      return adminOf(call).skip({ refuse, acceptLoss, retry, ...optionsOf(call) });
    },
  ),

  '/machine/allow': post('a request to allow calls', ['machine', 'group', 'timeoutMs'], async (call) => ({
    allowed: await adminOf(call).allow(optionsOf(call)),
  })),
};
