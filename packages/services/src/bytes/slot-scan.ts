/** The group's side of a scan: it runs the query of a read for further slots that it owns (machine, `slot-scan.ts`). */

import { encodeValue } from '@gaios/codec';
import { invalid, type Reply } from '@gaios/handles/internal';
import type { SlotPlace, StateMachine } from '@gaios/sm-base';
import { SLOTS_PER_GROUP } from '@gaios/sm-base/internal';
import { initialRow, keyGroupsOf, type ServedGroup, type TimeLeft } from '@gaios/engine/internal';
import type { CallRequest } from '../machines/requests.ts';
import type { Queried } from './live-queries.ts';
import { needsSlots } from './slot-requests.ts';

/** An answer has results of at most this size. The caller asks again for the other slots. */
const ANSWER_BYTES_MAX = 512 * 1024;
/** The share of a request's time after which no further query begins, so that the answer arrives in time. */
const TIME_SHARE = 0.25;

export interface Scan {
  readonly request: CallRequest<'view'>;
  readonly left: TimeLeft;
  /** Runs the query for the request's own slot, at the request's level of consistency. */
  readonly readFirst: () => Promise<Queried>;
  /** Runs the query on this replica, without another barrier. */
  readonly readLocal: (place: SlotPlace) => Promise<Queried>;
}

export const scanGroup = async (
  group: ServedGroup,
  machine: StateMachine,
  { request: { place, openSlots }, left, readFirst, readLocal }: Scan,
): Promise<Reply> => {
  // The query of such a class is told no slot, so each slot would get the result of its whole group.
  if (machine.exportSlot === undefined) throw needsSlots(machine.smId);
  if (place === undefined || !(openSlots instanceof Uint8Array)) throw invalid('a scan must name its slots');
  const endsAtLeftMs = (1 - TIME_SHARE) * left().timeoutMs;
  const first = await readFirst();
  let bytes = first.reply.value.length;
  if (first.reply.status !== 'result' || bytes >= ANSWER_BYTES_MAX) return first.reply;
  const results = [[place.slot, first.reply.value]];
  const groups = keyGroupsOf(machine);
  const end = Math.min(groups * SLOTS_PER_GROUP, place.slot + 8 * openSlots.length);
  for (let slot = place.slot + 1; slot < end; slot++) {
    const at = slot - place.slot;
    if ((openSlots[at >> 3]! & (1 << (at & 7))) === 0) continue;
    const { state, epoch } =
      group.executor.slots.get(machine.smId)?.get(slot) ?? initialRow(group.groupIdx, slot % groups);
    if (state !== 'owned' && state !== 'leaving') continue;
    if (left().timeoutMs < endsAtLeftMs) break;
    // The caller gets the error when it asks for this slot itself.
    const next = await readLocal({ slot, epoch }).catch(() => undefined);
    // A replica that has gone back to a checkpoint is no longer behind the barrier of the first read.
    if (next === undefined || next.instanceId < first.instanceId) break;
    if (next.reply.status !== 'result') continue;
    if ((bytes += next.reply.value.length) > ANSWER_BYTES_MAX) break;
    results.push([slot, next.reply.value]);
  }
  return { status: 'scanned', value: encodeValue(results) };
};
