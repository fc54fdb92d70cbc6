/** `/machine/sql` and `/machine/state`: the data of a machine, in any group (docs/typed/data.md). */

import { types } from 'node:util';
import { encodeValue } from '@gaios/codec';
import type { SqlValue } from '@gaios/sm-base/internal';
import { RESERVED_SM_ID } from '@gaios/sm-base';
import { parseArgument, parsePath, type Inspection } from '@gaios/services/internal';
import { failure } from '../answer.ts';
import { invalid, onlyFields, requiredInteger, type Fields } from '../body.ts';
import { fieldsIn } from '../machine.ts';
import { getValues, requiredGroup, type Query } from '../source.ts';
import { INSPECT_LIMITS, limitIn, textIn, timeoutIn } from './parameters.ts';

/** The `result` is CBOR in base64, since JSON cannot hold every value. */
const inspecting = (
  names: readonly string[],
  read: (query: URLSearchParams, fields: Fields) => Inspection,
): Query<{ result: string }> =>
  getValues(async (_source, query, { service }, { signal, isOfOtherSite }) => {
    // Such a page cannot read the answer, but the time that it takes would tell it about the data.
    if (isOfOtherSite) return failure(403, 'a page of another site must not send this request');
    const fields = fieldsIn(query);
    onlyFields(fields, ['machine', 'group', 'limit', 'timeoutMs', ...names], 'the query');
    const smId = requiredInteger(fields, 'machine', 1, RESERVED_SM_ID - 1);
    const result = await service.request(
      { kind: 'inspect', groupIdx: requiredGroup(fields), smId, query: read(query, fields) },
      { timeoutMs: timeoutIn(fields), signal },
    );
    return { code: 200, body: { result: Buffer.from(result).toString('base64') } };
  });

export const dataRoutes = {
  '/machine/sql': inspecting(['sql', 'parameter'], (query, fields) => ({
    of: 'sql',
    sql: textIn(query, 'sql'),
    parameters: query.getAll('parameter').map(sqlValueOf),
    limit: limitIn(fields, INSPECT_LIMITS.rows),
  })),
  '/machine/state': inspecting(['path'], (query, fields) => {
    const steps = parsePath(query.get('path') ?? '', parseArgument);
    return {
      of: 'state',
      steps: encodeValue(steps, { exact: true }),
      limit: limitIn(fields, INSPECT_LIMITS.entries),
    };
  }),
};

const sqlValueOf = (json: string): SqlValue => {
  const value = parseArgument(json);
  if (value === null || typeof value === 'string' || typeof value === 'number' || types.isUint8Array(value))
    return value;
  if (typeof value === 'bigint' && value === BigInt.asIntN(64, value)) return value;
  throw invalid('a parameter must be a string, a number, null, $bytes, or a $bigint of 64 bits');
};
