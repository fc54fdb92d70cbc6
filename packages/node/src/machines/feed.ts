/**
 * Answers a watcher. Events behind a cursor of this history are right however far this node lags, so they need no read
 * barrier. Every other answer does: the present cursor, a verdict on a cursor, and that nothing has happened.
 */

import { EVENTS_WAIT_MS, formatCursor, parseCursor } from '@gaios/machine/caller';
import type { AttemptOptions, Cursor, EventPage } from '@gaios/machine/caller';
import { GaiosError } from '@gaios/sm-base';
import type { HostedMachine } from './hosted-machine.ts';

type Lookup = readonly Uint8Array[] | 'compacted' | 'ahead' | 'foreign';

export const presentPage = async (machine: HostedMachine, options: AttemptOptions): Promise<EventPage> => {
  await machine.read(options);
  machine.check();
  const { groupIdx, gid } = machine.group;
  const number = machine.replica.header(groupIdx).eventsEmitted;
  return { events: [], cursor: formatCursor({ ...machine.facts, gid, number }) };
};

export const pageAfter = async (
  machine: HostedMachine,
  after: string,
  options: AttemptOptions,
): Promise<EventPage> => {
  const cursor = parseCursor(after);
  let found = lookUp(machine, cursor);
  if (typeof found !== 'string' && found.length === 0 && options.signal?.aborted !== true) {
    await machine.nextEvent(EVENTS_WAIT_MS, options.signal);
    found = lookUp(machine, cursor);
  }
  if (typeof found === 'string' || found.length === 0) {
    await machine.read(options);
    found = lookUp(machine, cursor);
  }
  if (typeof found === 'string') throw refusals[found]({ ...machine.facts, cursor: after });
  return { events: found, cursor: formatCursor({ ...cursor, number: cursor.number + found.length }) };
};

const lookUp = (machine: HostedMachine, { gid, groupIdx, smId, number }: Cursor): Lookup => {
  machine.check();
  const { group, replica } = machine;
  if (gid !== group.gid || groupIdx !== group.groupIdx || smId !== replica.smId) return 'foreign';
  return replica.eventsAfter(groupIdx, number);
};

const refusals: Readonly<Record<Lookup & string, (facts: Record<string, unknown>) => GaiosError>> = {
  compacted: (facts) => new GaiosError('COMPACTED', undefined, { facts }),
  ahead: (facts) => new GaiosError('INVALID_ARGUMENT', 'the cursor names an event that never was', { facts }),
  foreign: (facts) => {
    const detail = 'the cursor is of another machine or group, or from before a repair or restore';
    return new GaiosError('FOREIGN_SESSION', detail, { facts });
  },
};
