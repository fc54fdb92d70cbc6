/**
 * Answers a watcher. Events behind a cursor of this history are right however far this node lags, so they need no read
 * barrier. Every other answer does: the present cursor, a verdict on a cursor, and that nothing has happened.
 */

import { PAGE_BYTES_MAX, PAGE_EVENTS_MAX } from '@gaios/machine';
import {
  EVENTS_WAIT_MS,
  FEED_ARGUMENT_BYTES_MAX,
  formatCursor,
  parseCursor,
  type AttemptOptions,
  type Cursor,
  type EventPage,
  type MachineRequest,
} from '@gaios/handles/internal';
import { GaiosError } from '@gaios/sm-base';
import { timeLeft } from '@gaios/engine/internal';
import type { CallRequest, RequestOptions } from '@gaios/services/internal';
import { checkCallInTime } from '../calls.ts';
import type { LocalMachine } from '../../machines/local-machine.ts';
import type { MachineEndpoint } from '../endpoint.ts';
import type { Watch } from './subscriptions.ts';

/** All events of a machine, or those of a feed. */
type Source = Pick<Watch, 'after' | 'next'>;

type Lookup = ReturnType<Source['after']> | 'foreign';

export const allEvents = async (
  machine: LocalMachine,
  { after, isOfNode, caller }: MachineRequest<'events'>,
  options: AttemptOptions,
): Promise<EventPage> => {
  // Check this at each lookup, since a version with feeds may take effect while the watcher waits.
  const checkOffered = (): void => {
    const definition = machine.inForce() ?? machine.replica.definition;
    if (
      isOfNode === true ||
      (caller === undefined ? definition.offersWatch : definition.offersWatchToCallers)
    )
      return;
    const feeds = definition.namesOf('feed');
    const detail =
      feeds.length > 0
        ? `${definition.name} offers its events only through feeds: watch ${feeds.join(' or ')}`
        : `a caller gets events only through feeds, and ${definition.name} has none. Add a feed to the class. If every caller may see all its events, write \`static unfilteredWatch = true\``;
    throw new GaiosError('FORBIDDEN', detail, { facts: { ...machine.facts, feeds } });
  };
  if (after === undefined) {
    await machine.read(options);
    checkOffered();
    return presentPage(machine);
  }
  const source: Source = {
    after: (number) => {
      checkOffered();
      const events = machine.replica.eventsAfter(machine.group.groupIdx, number);
      if (typeof events === 'string') return events;
      return { events, upTo: number + events.length, isAll: events.length === 0 };
    },
    next: (signal) => machine.nextEvent(EVENTS_WAIT_MS, signal),
  };
  return pageAfter(machine, source, after, options);
};

export const eventsOfFeed = async (
  machine: MachineEndpoint,
  request: CallRequest<'feed'>,
  options: RequestOptions,
): Promise<EventPage> => {
  const { name, caller, after } = request;
  if (request.argument.length > FEED_ARGUMENT_BYTES_MAX)
    throw new GaiosError(
      'VALUE_TOO_LARGE',
      `the argument of a feed may have at most ${FEED_ARGUMENT_BYTES_MAX} bytes`,
    );
  const left = timeLeft(machine.shared.clock, options);
  const checked = await checkCallInTime(machine, request, left, options.guard);
  const watch = machine.subscriptions.watch({ name, caller, ...checked });
  try {
    if (after !== undefined) return await pageAfter(machine, watch, after, left());
    await machine.read(left());
    const page = presentPage(machine);
    // Subscribes now, so that nothing is dropped before the watcher asks again.
    watch.after(parseCursor(page.cursor).number);
    return page;
  } finally {
    watch.end();
  }
};

const presentPage = (machine: LocalMachine): EventPage => {
  machine.check();
  const { groupIdx, historyId } = machine.group;
  const number = machine.replica.header(groupIdx).eventsEmitted;
  return { events: [], cursor: formatCursor({ ...machine.facts, gid: historyId, number }) };
};

const pageAfter = async (
  machine: LocalMachine,
  source: Source,
  after: string,
  options: AttemptOptions,
): Promise<EventPage> => {
  const cursor = parseCursor(after);
  const again = (last: Lookup): Lookup =>
    lookUp(machine, source, typeof last === 'string' ? cursor : { ...cursor, number: last.upTo });
  let found = lookUp(machine, source, cursor);
  if (isNothing(found) && options.signal?.aborted !== true) {
    await source.next(options.signal);
    found = again(found);
  }
  if (typeof found === 'string' || isNothing(found)) {
    await machine.read(options);
    found = again(found);
  }
  if (typeof found === 'string') throw refusals[found]({ ...machine.facts, cursor: after });
  const { events, numbers, upTo } = found;
  // A watcher in this process asks for the next page at once, and would hold the event loop until it has caught up.
  if (isFull(events)) await new Promise<void>((resolve) => machine.shared.clock.defer(resolve));
  return { events, cursor: formatCursor({ ...cursor, number: upTo }), ...(numbers && { numbers }) };
};

const isFull = (events: readonly Uint8Array[]): boolean =>
  events.length >= PAGE_EVENTS_MAX || events.reduce((sum, { length }) => sum + length, 0) >= PAGE_BYTES_MAX;

const isNothing = (found: Lookup): boolean =>
  typeof found !== 'string' && found.isAll && found.events.length === 0;

const lookUp = (machine: LocalMachine, source: Source, { gid, groupIdx, smId, number }: Cursor): Lookup => {
  machine.check();
  machine.checkBound();
  const { group, replica } = machine;
  if (gid !== group.historyId || groupIdx !== group.groupIdx || smId !== replica.smId) return 'foreign';
  return source.after(number);
};

const refusals: Readonly<Record<Lookup & string, (facts: Record<string, unknown>) => GaiosError>> = {
  compacted: (facts) => new GaiosError('COMPACTED', undefined, { facts }),
  ahead: (facts) =>
    new GaiosError('INVALID_ARGUMENT', 'the cursor refers to an event that does not exist', { facts }),
  foreign: (facts) => {
    const detail = 'the cursor belongs to another machine or group, or dates from before a repair or restore';
    return new GaiosError('FOREIGN_SESSION', detail, { facts });
  },
};
