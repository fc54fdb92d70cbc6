/** The other end of child.ts: answers the requests of the benchmark, and exits when the benchmark is gone. */

import { inspect } from 'node:util';

interface Request {
  readonly id: number;
  readonly name: string;
  readonly argument: unknown;
}

export type Handlers = Readonly<Record<string, (argument: never) => unknown>>;

/** `leave` closes what is open when the benchmark disconnects. */
export const serveChild = (
  handlers: Handlers,
  leave: () => Promise<void> = () => Promise.resolve(),
): void => {
  process.on('message', ({ id, name, argument }: Request) => {
    void answer(handlers, name, argument).then(
      (value) => process.send?.({ id, value }),
      (error: unknown) =>
        process.send?.({
          id,
          error: error instanceof Error ? (error.stack ?? error.message) : inspect(error),
        }),
    );
  });
  process.on('disconnect', () => {
    void leave().finally(() => process.exit(0));
  });
  // Ctrl-C in a terminal reaches both parent and child. The parent decides what happens.
  process.on('SIGINT', () => {});
};

/** Turns an exception in a handler into a rejection, which is an answer too. */
const answer = (handlers: Handlers, name: string, argument: unknown): Promise<unknown> =>
  new Promise((resolve) => {
    const handler = handlers[name];
    if (handler === undefined) throw new RangeError(`nothing here is called ${name}`);
    resolve(handler(argument as never));
  });
