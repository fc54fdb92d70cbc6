/**
 * One connection. Its commands start as they arrive, run at the same time, and are answered in order. Three limits
 * apply:
 * - At most `PIPELINE_MAX` commands run at once. Further ones wait in the socket, which is paused.
 * - While the client does not read its replies, no further command starts.
 * - All connections share a budget for the memory of requests.
 */

import type { Socket } from 'node:net';

import { CallQueue } from './call-queue.ts';
import { runCommand, type Command, type Multi, type ServerContext } from '../commands/command.ts';
import { Lanes } from '../store/lanes.ts';
import {
  AUTH_MS_MAX,
  KEEP_ALIVE_MS,
  LINGER_MS,
  PIPELINE_MAX,
  UNAUTHENTICATED_BYTES_MAX,
} from '../resp/limits.ts';
import { ReadMode } from '../store/read-level.ts';
import { ErrorReply, ReplyWriter, type Protocol } from '../resp/reply.ts';
import { RequestReader } from '../resp/resp.ts';
import { SessionCall, type Caller } from './session-call.ts';

/** Memory of the requests of all connections, bytes. */
export interface Budget {
  used: number;
  readonly max: number;
}

export interface SessionOptions {
  readonly id: number;
  readonly socket: Socket;
  readonly server: ServerContext;
  readonly commands: ReadonlyMap<string, Command>;
  readonly budget: Budget;
  /** Asks for a call of `flush` later in this turn of the event loop, so that replies leave together. */
  readonly flushSoon: (session: Session) => void;
  readonly onClose: () => void;
}

export class Session implements Caller {
  readonly id: number;
  readonly address: string;
  readonly localAddress: string;
  readonly connectedAtMs: number;
  readonly lanes: Lanes;
  readonly reads: ReadMode;
  protocol: Protocol = 2;
  multi: Multi | undefined = undefined;
  name = '';
  libName = '';
  libVersion = '';
  lastCommand = '';
  lastCommandAtMs: number;

  readonly #options: SessionOptions;
  readonly #socket: Socket;
  readonly #reader: RequestReader;
  readonly #writer = new ReplyWriter();
  /** Calls that were read, but not started. */
  readonly #waiting = new CallQueue();
  /** Calls that were started, in order. They may already have a reply. */
  readonly #pending = new CallQueue();
  /** Memory of the calls in `#waiting` and `#pending`. */
  #requestBytes = 0;
  /** The share of this session in `budget.used`. */
  #charged = 0;
  /** Arrival time of the current chunk, so that the clock is read once for all of its requests. */
  #arrivedAtMs: number;
  #flushing = false;
  /** No more input is accepted. The connection ends when all commands are answered. */
  #closing = false;
  #protocolError: string | undefined;
  readonly #authTimer: NodeJS.Timeout | undefined;

  constructor(options: SessionOptions) {
    const { socket, server } = options;
    this.#options = options;
    this.#socket = socket;
    this.id = options.id;
    this.address = `${socket.remoteAddress ?? '?'}:${socket.remotePort ?? 0}`;
    this.localAddress = `${socket.localAddress ?? '?'}:${socket.localPort ?? 0}`;
    this.lanes = new Lanes();
    this.reads = new ReadMode(server.readLevel, (groupIdx) => server.store.gidOf(groupIdx));
    this.connectedAtMs = server.now();
    this.lastCommandAtMs = this.connectedAtMs;
    this.#arrivedAtMs = this.connectedAtMs;
    this.#reader = new RequestReader({
      onRequest: (args, bytes) => this.#onRequest(args, bytes),
      onProtocolError: (text) => this.#onProtocolError(text),
    });
    this.isAuthenticated = server.password === undefined;
    if (!this.isAuthenticated) this.#authTimer = setTimeout(() => this.destroy(), AUTH_MS_MAX);
    socket.setNoDelay(true);
    socket.setKeepAlive(true, KEEP_ALIVE_MS);
    socket.on('data', (chunk: Buffer) => this.#onData(chunk));
    socket.on('drain', () => {
      this.#flushSoon();
      this.#advance();
    });
    // A client may close its side after its last command, and still wait for the replies.
    socket.on('end', () => this.close());
    // 'close' follows.
    socket.on('error', () => {});
    socket.on('close', () => this.#onSocketClose());
  }

  get server(): ServerContext {
    return this.#options.server;
  }

  get isAuthenticated(): boolean {
    return this.#reader.isAuthenticated;
  }

  set isAuthenticated(isIt: boolean) {
    this.#reader.isAuthenticated = isIt;
    if (isIt) clearTimeout(this.#authTimer);
  }

  /** For QUIT: drops all later commands. */
  quit(): void {
    this.#waiting.clear();
    this.close();
  }

  /** Accepts no more input, answers the commands that were read, then ends the connection. */
  close(): void {
    this.#closing = true;
    this.#advance();
  }

  destroy(): void {
    this.#socket.destroy();
  }

  #onData(chunk: Buffer): void {
    if (this.#closing || this.#protocolError !== undefined) return;
    this.#arrivedAtMs = this.server.now();
    this.#reader.push(chunk);
    if (!this.isAuthenticated && this.#reader.partialBytes > UNAUTHENTICATED_BYTES_MAX) {
      this.#onProtocolError('ERR Protocol error: too big unauthenticated request');
    }
    this.#charge();
    const { budget } = this.#options;
    if (budget.used > budget.max && this.#protocolError === undefined) {
      this.#onProtocolError('ERR the server holds too many bytes of requests, try again later');
    }
    this.#advance();
  }

  #onRequest(args: readonly Buffer[], bytes: number): void {
    if (this.#closing) return;
    this.#requestBytes += bytes;
    this.#waiting.push(new SessionCall(this, args, bytes, this.#arrivedAtMs));
    if (this.isAuthenticated) return;
    // If this is AUTH, it must lift the limits before the next request of the pipeline is read.
    this.#advance();
    if (this.isAuthenticated) return;
    // Only a client that sends requests faster than it reads the refusals gets here with many.
    if (this.#requestBytes > UNAUTHENTICATED_BYTES_MAX)
      this.#onProtocolError('NOAUTH Authentication required.');
  }

  /** The error is sent after the replies to all earlier commands. */
  #onProtocolError(text: string): void {
    this.#protocolError = text;
    this.#closing = true;
    this.#reader.stop();
  }

  /** Starts waiting commands as far as the limits allow, and pauses or resumes the socket. */
  #advance(): void {
    if (this.#mayStart()) this.lastCommandAtMs = this.server.now();
    while (this.#mayStart()) {
      const next = this.#waiting.shift();
      if (next !== undefined) this.#start(next);
    }
    if (this.#closing) {
      // Keep reading, and ignore the input, to notice the end of the connection.
      this.#socket.resume();
      this.#flushSoon();
    } else if (this.#waiting.length > 0 || this.#socket.writableNeedDrain) this.#socket.pause();
    else this.#socket.resume();
  }

  #mayStart(): boolean {
    if (this.#waiting.length === 0 || this.#pending.length >= PIPELINE_MAX) return false;
    return !this.#socket.writableNeedDrain;
  }

  #start(call: SessionCall): void {
    this.#pending.push(call);
    this.server.stats.commands++;
    // The time limit begins anew with each success of earlier commands (store/lanes.ts).
    call.arrivedAtMs = Math.max(call.arrivedAtMs, this.lanes.succeededAtMs);
    runCommand(this.#options.commands, call);
    call.protocol = this.protocol;
  }

  /** @internal */
  onAnswer(call: SessionCall): void {
    if (this.#pending.first === call) this.#flushSoon();
  }

  #flushSoon(): void {
    if (this.#flushing) return;
    this.#flushing = true;
    this.#options.flushSoon(this);
  }

  /** Writes replies up to the first missing one, as long as the socket accepts them. */
  flush(): void {
    this.#flushing = false;
    if (this.#socket.destroyed || this.#socket.writableNeedDrain) return;
    let answered = 0;
    for (let call = this.#pending.first; call?.reply !== undefined; call = this.#pending.first) {
      this.#writer.add(call.reply, call.protocol);
      this.#requestBytes -= call.bytes;
      this.#pending.shift();
      answered++;
      if (!this.#writer.isFull) continue;
      this.#writer.writeTo(this.#socket);
      if (this.#socket.writableNeedDrain) break;
    }
    const done = this.#closing && this.#pending.length === 0 && this.#waiting.length === 0;
    if (done && this.#protocolError !== undefined) this.#writer.add(new ErrorReply(this.#protocolError));
    this.#writer.writeTo(this.#socket);
    this.#charge();
    if (done) this.#end();
    else if (answered > 0) this.#advance();
  }

  /** Gives the client some time to read the last replies and to close its side. */
  #end(): void {
    this.#socket.end();
    setTimeout(() => this.#socket.destroy(), LINGER_MS).unref();
  }

  /** Updates the budget with the memory that this session holds now. */
  #charge(): void {
    const bytes = this.#requestBytes + this.#reader.partialBytes + (this.multi?.bytes ?? 0);
    const held = this.#socket.destroyed ? 0 : bytes;
    this.#options.budget.used += held - this.#charged;
    this.#charged = held;
  }

  /** Drops the waiting commands. Those that are running cannot be cancelled. */
  #onSocketClose(): void {
    clearTimeout(this.#authTimer);
    this.#closing = true;
    this.#waiting.clear();
    this.#charge();
    this.#options.onClose();
  }
}
