/** `gaios watch`: prints the events of a machine, or the results of a view, whichever nodes fail (docs/typed/data.md). */

import { connectBase, type BaseClient } from '@gaios/client-base/internal';
import { nodePorts } from '@gaios/client-base/node/internal';
import {
  EVENTS_WAIT_MS,
  Handles,
  isRejection,
  LIVE,
  type HandleOptions,
  type LiveViewOf,
} from '@gaios/handles/internal';
import { parseArgument, toJson } from '@gaios/services/json/internal';
import { printable } from '@gaios/sm-base';
import { withExamples, type Register } from '../command.ts';
import { CliError } from '../failure.ts';
import type { CliIo } from '../io.ts';
import { argumentOf } from '../calls/argument.ts';
import { withClient, type Connect } from '../calls/connection.ts';
import { ALL_EVENTS, findMachine, list } from '../calls/machines.ts';
import { portsOf, usage, withWatchOptions, type WatchFlags } from '../calls/options.ts';
import { lacksTyped, plugged } from '../plugin.ts';

export const registerWatch: Register = (parent, io) => {
  const command = parent
    .command('watch')
    .description(
      'print the events of a typed machine as they happen, or each new result of a view or query; without a machine, list the typed machines',
    )
    .argument(
      '[machine]',
      "the machine's smId; for a typed machine, also its smName or the name of its class",
    )
    .argument(
      '[name]',
      'the feed or view to watch (default: all events, or a list of the feeds if the machine offers only feeds); for a StateMachine, read',
    )
    .argument('[json]', 'the argument of the feed or view, or the query; - reads it from standard input')
    .action(
      async (
        wanted: string | undefined,
        feed: string | undefined,
        json: string | undefined,
        flags: WatchFlags,
      ) => {
        const ports = portsOf(flags, io);
        const listFeeds = (): Promise<void> => list(ports, { wanted, kinds: ['feed'] }, flags, io);
        if (wanted === undefined) return listFeeds();
        const argument = await argumentOf(json, io);
        const { members, requestFor, offersWatch, identity } = await findMachine(ports, wanted, flags);
        if (feed === undefined && !(await offersWatch())) return listFeeds();
        const name = feed ?? ALL_EVENTS.name;
        const known = members.filter(({ kind }) => kind !== 'command');
        const member = known.find((each) => each.name === name);
        if (name !== ALL_EVENTS.name && member === undefined) {
          const names = known.map((each) => each.name).join(', ') || 'none';
          throw new CliError(`machine ${wanted} has no feed or view ${name}; it has ${names}`, {
            code: 'UNKNOWN_NAME',
          });
        }
        if (name === ALL_EVENTS.name && argument !== undefined) throw usage('watch takes no argument');
        // It refuses a group that is not named as the machine needs it.
        requestFor(name);
        const { smId, hasSlots, isKeyed } = identity;
        if (plugged.plugin === undefined && member?.kind !== 'view') throw lacksTyped('watching events');
        const query = parseArgument(argument ?? '');
        const watched = {
          name,
          argument: isKeyed ? { key: flags.key, query } : query,
          isView: member?.kind === 'view',
        };
        await withClient(
          plugged.plugin?.connect ?? connectPlain,
          (client: WatchingClient, where) =>
            // The handle of a StateMachine has no `watch`. Through the other handle, the node says why it has no events.
            ((hasSlots && watched.isView) || client.machine === undefined
              ? client.stateMachine(smId, where)
              : client.machine(smId, where)) as Watchable,
          flags,
          io,
          (handle) => follow(handle, watched, flags, io),
        );
      },
    );
  withExamples(
    withWatchOptions(command),
    'gaios watch queues',
    'gaios watch wallet mine --key ann --json',
    'gaios watch wallet balance --key ann',
    `gaios watch 1 read '{"type": "holders"}' --key acme`,
  );
};

const connectPlain: Connect = async (addresses, options) =>
  (await connectBase(Handles, { ports: nodePorts }, addresses, options)).client;

/** Only the plug-in's client has the handles of typed machines. */
interface WatchingClient extends BaseClient {
  readonly machine?: (smId: number, where: HandleOptions) => unknown;
}

interface WatchedEvent {
  readonly event: unknown;
  readonly cursor: string;
}

/** The events of a typed machine. */
interface Watcher extends AsyncIterable<WatchedEvent> {
  readonly cursor: string | undefined;
  onConnection?: (isConnected: boolean) => void;
}

/** The handle of any machine. */
interface Watchable {
  readonly [LIVE]: LiveViewOf;
  readonly watch: (...parameters: readonly unknown[]) => Watcher;
}

interface Watched {
  readonly name: string;
  readonly argument: unknown;
  readonly isView: boolean;
}

/** Resolves when nobody wants more lines. */
const follow = async (handle: Watchable, watched: Watched, flags: WatchFlags, io: CliIo): Promise<void> => {
  const { name, argument, isView } = watched;
  const { after, json = false } = flags;
  const stop = new AbortController();
  const signal = AbortSignal.any([io.signal, stop.signal]);
  // After a cursor, the first answer waits for an event.
  const timer = setTimeout(() => stop.abort(), flags.timeout + (after === undefined ? 0 : EVENTS_WAIT_MS));
  let wasConnected: boolean | undefined;
  const onConnection = (isConnected: boolean): void => {
    if (isConnected === (wasConnected ?? false)) return;
    clearTimeout(timer);
    if (!isConnected) io.err('no node answers; connecting again\n');
    else io.err(wasConnected === undefined ? 'watching\n' : 'connected again\n');
    wasConnected = isConnected;
  };
  try {
    const events = isView
      ? undefined
      : name === ALL_EVENTS.name
        ? handle.watch({ after, signal })
        : handle.watch(name, { after, signal, argument });
    if (events !== undefined) events.onConnection = onConnection;
    let left = flags.count ?? Infinity;
    for await (const item of events ??
      handle[LIVE](name, argument).watch({ signal, onConnection, yieldsThrown: true })) {
      io.out(`${JSON.stringify(isView ? resultJson(item, json) : eventJson(item as WatchedEvent, json))}\n`);
      if (--left === 0 || (await io.drained?.()) === false) return;
    }
    if (!io.signal.aborted)
      throw new CliError('no node of the group has answered in time', { code: 'TIMEOUT' });
    const cursor = events?.cursor;
    throw new CliError(
      `interrupted${cursor === undefined ? '' : `; resume with --after ${printable(cursor)}`}`,
    );
  } finally {
    clearTimeout(timer);
  }
};

const eventJson = ({ event, cursor }: WatchedEvent, json: boolean): unknown =>
  json ? { event: toJson(event), cursor } : toJson(event);

/** As in the body of an HTTP answer. A rejection keeps its wrapper, so that it does not look like a result. */
const resultJson = (result: unknown, json: boolean): unknown => {
  if (isRejection(result)) return { rejection: toJson({ code: result.code, details: result.details }) };
  const body = toJson({ result }) as { readonly result?: unknown };
  return json ? body : (body.result ?? null);
};
