/** The users' values in the state of a recipe, which it decodes only on use (parts/packed.ts). A backup checks them. */

import type { EncodedValue } from '@gaios/machine/internal';
import { printable } from '@gaios/sm-base';
import { LOCK_SM_ID, MAP_SM_ID, QUEUE_SM_ID } from '../shared/ids.ts';
import type { LockMachine } from './lock-machine.ts';
import type { MapMachine } from './map-machine.ts';
import type { Packed } from './parts/packed.ts';
import type { QueueState } from './queue-state.ts';

const encoded = (what: string, packed: Packed): EncodedValue => [what, Buffer.from(packed, 'latin1')];
const quoted = (name: string): string => `"${printable(name)}"`;

/** Yields nothing for another machine, or for version 1 of a recipe, which has no leases and keeps its values decoded. */
export function* packedValues(smId: number, state: unknown): Generator<EncodedValue> {
  if (!('leases' in Object(state))) return;
  if (smId === MAP_SM_ID)
    for (const [key, { value }] of (state as MapMachine['state']).entries)
      yield encoded(`the value of the key ${quoted(key)}`, value);
  if (smId === LOCK_SM_ID)
    for (const { name, value } of (state as LockMachine['state']).claims.values())
      yield encoded(`the value of a claim on the lock ${quoted(name)}`, value);
  if (smId !== QUEUE_SM_ID) return;
  const { jobs, queues } = state as QueueState;
  for (const { id, queue, body } of jobs.values())
    yield encoded(`job ${id} of the queue ${quoted(queue)}`, body);
  for (const [queue, { schedules = [] }] of queues)
    for (const [name, { body, offsets }] of schedules)
      for (const packed of [body, offsets])
        yield encoded(`the schedule ${quoted(name)} of the queue ${quoted(queue)}`, packed);
}
