/** One request of a connection, from its arrival until its reply is written. */

import { replyOf, type Call, type Client, type ServerContext } from '../commands/command.ts';
import type { Protocol, Reply } from '../resp/reply.ts';

/** The connection that sent the request. */
export interface Caller extends Client {
  readonly server: ServerContext;
  onAnswer(call: SessionCall): void;
}

export class SessionCall implements Call {
  readonly client: Caller;
  readonly args: readonly Buffer[];
  /** Memory that the request uses. */
  readonly bytes: number;
  arrivedAtMs: number;
  /** Undefined until the request is answered. */
  reply: Reply | undefined = undefined;
  /** That of the connection after this command. A later HELLO may change it before the reply is written. */
  protocol: Protocol = 2;
  /** The next call in the queue. */
  next: SessionCall | undefined = undefined;

  constructor(client: Caller, args: readonly Buffer[], bytes: number, arrivedAtMs: number) {
    this.client = client;
    this.args = args;
    this.bytes = bytes;
    this.arrivedAtMs = arrivedAtMs;
  }

  get server(): ServerContext {
    return this.client.server;
  }

  answer(reply: Reply): void {
    this.reply = reply;
    this.client.onAnswer(this);
  }

  fail(error: unknown): void {
    this.answer(replyOf(error));
  }
}
