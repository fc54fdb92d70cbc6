/** Answers the request `inspect`, by which an operator looks at the data of a machine (docs/typed/data.md). */

import { decodeValue, encodeValue } from '@gaios/codec';
import type { AttemptOptions } from '@gaios/handles/internal';
import { GaiosError } from '@gaios/sm-base';
import { timeLeft } from '@gaios/engine/internal';
import { type NodeRequest, valueAt, type Step } from '@gaios/services/internal';
import type { MachineEndpoint } from '../endpoint.ts';
import { EXCERPT_BYTES_MAX, excerptOf } from './excerpt.ts';
import { runSql } from './sql.ts';

export const inspect = async (
  machine: MachineEndpoint,
  { query }: NodeRequest<'inspect'>,
  options: AttemptOptions,
): Promise<Uint8Array> => {
  const { replica, facts, shared } = machine;
  if (query.of === 'sql') return runSql(machine, query, timeLeft(shared.clock, options));
  if (query.of === 'state' && replica.hasFiles)
    throw new GaiosError('NOT_QUERYABLE', `${replica.name} keeps its state in SQLite: use \`gaios sql\``, {
      facts,
    });
  await machine.read(options);
  const definition = machine.inForce() ?? replica.definition;
  // This throws if a handler has left the state half changed.
  const header = replica.header(facts.groupIdx);
  if (query.of === 'groups') return encodeValue(header.groups);
  const value = valueAt(Reflect.get(definition.machine, 'state'), decodeValue(query.steps) as Step[]);
  return encodeValue(excerptOf(value, query.limit), { name: 'excerpt', bytesMax: 8 * EXCERPT_BYTES_MAX });
};
