/** `gaios watch`: prints the events of a machine, or the results of a view, whichever nodes fail (docs/terminal.md). */

import type { IncomingMessage } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { printable } from '@gaios/sm-base';
import { withExamples, type Register } from '../command.ts';
import { CliError } from '../failure.ts';
import type { CliIo } from '../io.ts';
import { argumentOf } from '../calls/argument.ts';
import { ALL_EVENTS, findMachine, list } from '../calls/machines.ts';
import { portsOf, usage, withWatchOptions, type WatchFlags } from '../calls/options.ts';
import {
  errorIn,
  objectIn,
  PassingError,
  PAUSE_MS,
  type ClientPorts,
  type PortRequest,
} from '../calls/ports.ts';

export const registerWatch: Register = (parent, io) => {
  const command = parent
    .command('watch')
    .description(
      'print the events of a typed machine as they happen, or each new result of a view; without a machine, list the machines',
    )
    .argument('[machine]', "the machine's smName, its smId, or the name of its class")
    .argument(
      '[name]',
      'the feed or view to watch (default: all events, or a list of the feeds if the machine offers only feeds)',
    )
    .argument('[json]', 'the argument of the feed or view; - reads it from standard input')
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
        const { members, requestFor, offersWatch } = await findMachine(ports, wanted, flags);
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
        const { path, query } = requestFor(name);
        const isLive = member?.kind === 'view';
        const request = { path: isLive ? `${path}/live` : path, query: { ...query, argument } };
        await new Watcher(ports, request, { ...flags, isLive }, io).run();
      },
    );
  withExamples(
    withWatchOptions(command),
    'gaios watch queues',
    'gaios watch wallet mine --key ann --json',
    'gaios watch wallet balance --key ann',
  );
};

type Flags = WatchFlags & { readonly isLive: boolean };

class Watcher {
  readonly #ports: ClientPorts;
  readonly #request: PortRequest;
  readonly #flags: Flags;
  readonly #io: CliIo;
  /** Everything up to this cursor is printed. */
  #after: string | undefined;
  #left: number;
  #state: 'starting' | 'connected' | 'waiting' = 'starting';

  constructor(ports: ClientPorts, request: PortRequest, flags: Flags, io: CliIo) {
    this.#ports = ports;
    this.#request = request;
    this.#flags = flags;
    this.#io = io;
    this.#after = flags.after;
    this.#left = flags.count ?? Infinity;
  }

  async run(): Promise<void> {
    const { signal } = this.#io;
    const { path, query } = this.#request;
    for (;;) {
      try {
        return await this.#read(await this.#ports.events({ path, query: { ...query, after: this.#after } }));
      } catch (error) {
        if (signal.aborted)
          throw new CliError(
            `interrupted${this.#after === undefined || this.#flags.isLive ? '' : `; resume with --after ${printable(this.#after)}`}`,
          );
        if (!mayPass(error) || this.#state === 'starting') throw error;
        if (this.#state === 'connected') this.#io.err(`${printable(error.message)}; connecting again\n`);
        this.#state = 'waiting';
      }
      this.#ports.moveOn();
      await sleep(PAUSE_MS, undefined, { signal }).catch(() => {});
    }
  }

  /** Resolves when nobody wants more events. */
  async #read(response: IncomingMessage): Promise<void> {
    const { json, isLive } = this.#flags;
    const verb = this.#state === 'starting' ? 'watching' : 'connected again';
    this.#state = 'connected';
    this.#io.err(`${verb}\n`);
    for await (const { event, id, data } of messagesIn(response)) {
      if (event === 'failure') throw failureOf(data);
      this.#after = id ?? this.#after;
      if (data !== undefined) {
        this.#io.out(
          isLive
            ? resultLine(data, json)
            : json
              ? `{"event":${data},"cursor":${JSON.stringify(id)}}\n`
              : `${data}\n`,
        );
        this.#left--;
      }
      // Check the output after messages without data, too: a closed pipe is reported only some time after a write.
      if (this.#left === 0 || (await this.#io.drained?.()) === false) return;
    }
    throw new PassingError('the node closed the connection');
  }
}

/** Whether the node lacks the route itself. If only a name in the path were unknown, the error would list the `known` names. */
/** A rejection keeps its wrapper, so that it does not look like a result. */
const resultLine = (data: string, json: boolean | undefined): string => {
  const body = objectIn(data) ?? {};
  return `${json === true || 'rejection' in body ? data : JSON.stringify('result' in body ? body.result : null)}\n`;
};

/** A node gives this reason for a short time after a token has expired. The token file may be renewed late. */
const mayPass = (error: unknown): error is CliError =>
  error instanceof PassingError || (error instanceof CliError && error.facts['reason'] === 'TOKEN_EXPIRED');

/** A token that has expired gets another try, since its file may have a new one by now. */
const failureOf = (data = ''): CliError => {
  const error = errorIn(objectIn(data), false) ?? new PassingError('the node cannot continue the stream');
  return error.code === 'UNAUTHENTICATED' ? new PassingError(error.message) : error;
};

/** Server-sent events as a node writes them, with one line for each field. One that is cut off is dropped. */
async function* messagesIn(response: IncomingMessage): AsyncGenerator<Partial<Record<string, string>>> {
  let rest = '';
  try {
    for await (const piece of response.setEncoding('utf8') as AsyncIterable<string>) {
      const messages = (rest + piece).split('\n\n');
      rest = messages.pop() as string;
      for (const message of messages)
        yield Object.fromEntries(
          message.split('\n').map((line) => /^(\w+): (.*)$/s.exec(line)?.slice(1) ?? []),
        ) as Record<string, string>;
    }
  } catch (error) {
    throw new PassingError(`the connection was lost: ${(error as Error).message}`);
  }
}
