/** The node's side of one client's connection (proto/schema/client.proto). It knows no WebSocket, so the simulator runs it. */

import type { MachineRequest } from '@gaios/handles/internal';
import {
  answerToWire,
  decodeClientFrame,
  encodeNodeFrame,
  failureToWire,
  requestFromWire,
} from '@gaios/proto/client';
import {
  CLIENT_CALLS_MAX,
  CLIENT_VERSION,
  CLIENT_WATCHERS_MAX,
  isPoll,
  TOKEN_EXPIRED,
} from '@gaios/proto/client';
import type { AnswerFields, FrameHandlers, FrameSocket, NodeUrl, WireRequest } from '@gaios/proto/client';
import { GaiosError, type Clock, type Timer } from '@gaios/sm-base';
import { isThenable, reasonOf, TIMEOUT_MAX_MS } from '@gaios/engine/internal';
import type { Access, Peer } from './access.ts';
import { bytesOf, overloaded, type Backend, type GroupRoute } from './backend.ts';
import { hasJustExpired, type Admitted, type Hooks } from './hooks.ts';
import { CALL_BYTES_MAX, EXPIRED_PAUSE_MS, HELLO_MS, IDLE_MS, UNREAD_BYTES_MAX } from './limits.ts';

export interface ConnectionParts {
  readonly backend: Backend;
  readonly access: Access;
  readonly hooks: Hooks;
  readonly clock: Pick<Clock, 'setTimer' | 'wallMs' | 'monotonicMs'>;
  /** Calls back when the answers of this turn have gathered. */
  readonly gather: (callback: () => void) => void;
  readonly ended: (connection: ClientConnection) => void;
}

/** Counts the connection as the subject's, or says why the subject can have no more. */
export type Seat = (subject: string | undefined) => GaiosError | undefined;

interface Call {
  readonly id: number;
  readonly request: MachineRequest;
  readonly timeoutMs: number;
  readonly bytes: number;
  readonly mayCancel: boolean;
}

interface GroupUse {
  calls: number;
  /** Since the last ping. */
  wasUsed: boolean;
}

/** A frame is sent when its answers reach this size, so that nothing large gathers outside the socket's count. */
const FRAME_BYTES = 256 * 1024;
/** An answer of this size is no larger than the error that would replace it. */
const SMALL_BYTES = 256;
/** At 64 kbit/s, a fragment arrives before the client takes the node for silent. */
const FRAGMENT_BYTES = 8 * 1024;
/** How often a client hears from the node while its own frame is still arriving, ms. */
const RECEIVING_MS = 250;

export class ClientConnection implements FrameHandlers {
  readonly #socket: FrameSocket;
  readonly #peer: Peer;
  readonly #parts: ConnectionParts;
  readonly #seat: Seat | undefined;
  #wasGreeted = false;
  #takesFragments = false;
  #reassuredMs = -Infinity;
  #client: Admitted | undefined;
  #expiry: Timer | undefined;
  #reauthentication: Timer | undefined;
  #isClosed = false;
  #timer: Timer;
  #wasHeard = false;
  #calls = 0;
  #watchers = 0;
  #callBytes = 0;
  readonly #groups = new Map<number, GroupUse>();
  /** What this connection adds to each request. */
  readonly #origin: { readonly lane: string };
  /** By id, the commands that the client may still cancel. */
  readonly #cancellable = new Map<number, AbortController>();
  #toldUrls: readonly NodeUrl[] | undefined;
  #answers: AnswerFields[] = [];
  #answerBytes = 0;
  #routes: GroupRoute[] = [];
  #isFlushDue = false;

  constructor(socket: FrameSocket, peer: Peer, parts: ConnectionParts, seat?: Seat) {
    this.#seat = seat;
    this.#socket = socket;
    this.#peer = peer;
    this.#parts = parts;
    this.#origin = { lane: parts.backend.newLane() };
    this.#timer = parts.clock.setTimer(HELLO_MS, () =>
      this.#refuse(new GaiosError('UNAVAILABLE', `the client sent no hello within ${HELLO_MS} ms`)),
    );
  }

  get isWelcomed(): boolean {
    return this.#client !== undefined;
  }

  received(bytes: Uint8Array): void {
    if (this.#isClosed) return;
    this.#wasHeard = true;
    let frame: ReturnType<typeof decodeClientFrame>;
    try {
      frame = decodeClientFrame(bytes);
    } catch (error) {
      return this.#refuse(
        new GaiosError('CONNECTION_REFUSED', `the frame cannot be read: ${reasonOf(error)}`),
      );
    }
    const client = this.#client;
    if (!this.#wasGreeted) return this.#greet(frame.hello);
    if (client === undefined)
      return this.#refuse(new GaiosError('CONNECTION_REFUSED', 'a client must wait for its welcome'));
    if (this.#parts.hooks.hasExpired(client)) return this.#expire();
    // The last first: the end of a command makes room for later ones, which must not enter the log any more.
    for (const id of frame.cancelled.toSorted((a, b) => b - a)) this.#cancellable.get(id)?.abort();
    this.#parts.backend.seen.note(frame.seenMs);
    for (const request of frame.requests) if (!this.#isClosed) this.#take(request, client);
    if (frame.refusedCalls > 0) this.#parts.backend.countRefusals('handles', frame.refusedCalls);
    if (frame.ping) this.#pong();
  }

  /** A part of a frame has arrived. The client's ping waits behind the rest, so the node answers in advance. */
  receiving(): void {
    const nowMs = this.#parts.clock.monotonicMs();
    if (!this.isWelcomed || nowMs < this.#reassuredMs + RECEIVING_MS) return;
    this.#reassuredMs = nowMs;
    this.#flush();
  }

  closed(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#timer.cancel();
    this.#expiry?.cancel();
    this.#reauthentication?.cancel();
    this.#answers = [];
    this.#parts.ended(this);
  }

  /** Sends the answers that have gathered, and disconnects. */
  close(): void {
    if (this.#answers.length > 0) this.#flush();
    this.#socket.close();
    this.closed();
  }

  /** Tells an idle client of the nodes that have come since its last call. They may be the only ones that stay. */
  sendNews(): void {
    if (this.#client !== undefined && this.#parts.backend.urls !== this.#toldUrls) this.#flush();
  }

  #greet(hello: ReturnType<typeof decodeClientFrame>['hello']): void {
    if (!hello) return this.#refuse(new GaiosError('CONNECTION_REFUSED', 'the first frame must be a hello'));
    const [least, most] = [hello.versionMin ?? 0, hello.versionMax ?? 0];
    if (least > CLIENT_VERSION || most < CLIENT_VERSION) {
      const older = least > CLIENT_VERSION ? 'node' : 'client';
      const detail = `this node speaks version ${CLIENT_VERSION} of the client protocol, and the client speaks ${least} to ${most}: upgrade the ${older}`;
      return this.#refuse(
        new GaiosError('CONNECTION_REFUSED', detail, { facts: { version: CLIENT_VERSION } }),
      );
    }
    const refuse = (error: unknown): void => this.#turnAway(error as GaiosError);
    this.#wasGreeted = true;
    this.#takesFragments = hello.takesFragments;
    this.#timer.cancel();
    let client: Admitted | Promise<Admitted>;
    try {
      client = this.#parts.access.admit(this.#peer, hello.token?.trim() || undefined);
    } catch (error) {
      return refuse(error);
    }
    if (isThenable(client)) client.then((admitted) => this.#welcome(admitted), refuse);
    else this.#welcome(client);
  }

  #turnAway(error: GaiosError): void {
    const facts = { nowMs: this.#parts.clock.wallMs(), ...error.facts };
    if (this.#isClosed || !hasJustExpired(error))
      return this.#refuse(new GaiosError(error.code, error.message, { facts, outcome: 'not-executed' }));
    this.#timer = this.#parts.clock.setTimer(EXPIRED_PAUSE_MS, () => this.#expire());
  }

  #welcome(client: Admitted): void {
    if (this.#isClosed) return;
    const { access, backend, clock } = this.#parts;
    const { caller, expiresMs } = client;
    const full = this.#seat?.(caller?.subject);
    if (full !== undefined) return this.#refuse(full);
    this.#client = client;
    this.#checkIdle();
    if (expiresMs !== undefined)
      this.#expiry = clock.setTimer(Math.min(expiresMs - clock.wallMs(), TIMEOUT_MAX_MS), () =>
        this.#expire(),
      );
    this.#reauthentication = access.reauthenticate(this.#peer, client, () => this.#expire());
    const machines = Array.from(backend.staticGroups, ([smId, groups]) => ({
      smId,
      groups,
      derivesKeys: backend.derivesKeys(smId),
    }));
    const welcome = {
      version: CLIENT_VERSION,
      subject: caller?.subject ?? '',
      machines,
      expiresMs: expiresMs ?? 0,
      ...backend.welcome,
    };
    this.#socket.send(encodeNodeFrame({ welcome, nodes: this.#news() }));
  }

  /** The client dials again, with a new token or cookie. Its sessions and cursors make that safe. */
  #expire(): void {
    if (this.#answers.length > 0) this.#flush();
    this.#refuse(
      new GaiosError('UNAVAILABLE', 'the token has expired', { facts: { reason: TOKEN_EXPIRED } }),
    );
  }

  #checkIdle(): void {
    if (!this.#wasHeard) return this.close();
    this.#wasHeard = false;
    this.#timer = this.#parts.clock.setTimer(IDLE_MS, () => this.#checkIdle());
  }

  #refuse(error: GaiosError): void {
    if (this.#isClosed) return;
    this.#socket.send(encodeNodeFrame({ refusal: failureToWire(error) }));
    this.close();
  }

  #pong(): void {
    for (const [groupIdx, use] of this.#groups) {
      if (use.calls > 0 || use.wasUsed) this.#routes.push(this.#parts.backend.route(groupIdx));
      else this.#groups.delete(groupIdx);
      use.wasUsed = false;
    }
    this.#flush(this.#parts.backend.downNodeIds);
  }

  // Calls

  #take(wire: WireRequest, client: Admitted): void {
    const { id, timeoutMs, mayCancel } = wire;
    let request: MachineRequest;
    try {
      request = Object.assign(requestFromWire(wire), this.#origin);
    } catch (error) {
      return this.#fail(id, error as GaiosError);
    }
    const call = { id, request, timeoutMs, bytes: bytesOf(request), mayCancel };
    const full = this.#whyFull(call);
    if (full !== undefined) this.#parts.backend.countRefusals('client_port');
    const refusal = full ?? this.#parts.backend.admit(client, call.bytes);
    if (refusal !== undefined) return this.#fail(id, refusal);
    this.#count(call, 1);
    this.#start(call, client);
  }

  #whyFull({ request, bytes }: Call): GaiosError | undefined {
    if (this.#calls >= CLIENT_CALLS_MAX || this.#callBytes + bytes > CALL_BYTES_MAX)
      return overloaded('this connection has too many unanswered calls');
    if (isPoll(request) && this.#watchers >= CLIENT_WATCHERS_MAX)
      return overloaded(`a connection may have at most ${CLIENT_WATCHERS_MAX} watchers`);
    return this.#socket.bufferedBytes > UNREAD_BYTES_MAX ? overloaded(UNREAD) : undefined;
  }

  #count({ id, request, bytes, mayCancel }: Call, by: 1 | -1): void {
    const { groupIdx } = request;
    if (mayCancel && by > 0) this.#cancellable.set(id, new AbortController());
    else if (mayCancel) this.#cancellable.delete(id);
    this.#calls += by;
    this.#callBytes += by * bytes;
    if (isPoll(request)) this.#watchers += by;
    if (by < 0) this.#parts.backend.release(this.#client as Admitted, bytes);
    const use = this.#groups.get(groupIdx);
    if (use !== undefined) {
      use.calls += by;
      use.wasUsed = true;
      if (use.calls === 0 && this.#groups.size > CLIENT_CALLS_MAX) this.#groups.delete(groupIdx);
      return;
    }
    this.#groups.set(groupIdx, { calls: 1, wasUsed: true });
    // The call itself is refused with the obstacle, and with a better outcome than the client could give it.
    this.#routes.push({ ...this.#parts.backend.route(groupIdx), obstacle: '' });
  }

  #start(call: Call, client: Admitted): void {
    const { backend } = this.#parts;
    const { id, request, timeoutMs } = call;
    // Names, routes and the search for a slot need no leader. A handle needs the names to tell an argument from options.
    const refusal =
      request.kind === 'describe' || request.kind === 'route' || request.kind === 'locate'
        ? undefined
        : backend.obstacle(request.groupIdx, request.kind !== 'view' || request.nearby?.staleMs !== Infinity);
    if (refusal !== undefined) {
      this.#count(call, -1);
      return this.#fail(id, refusal);
    }
    const signal = call.mayCancel ? this.#cancellable.get(id)?.signal : undefined;
    backend.request(request, { timeoutMs, signal }, client).then(
      (answer) => {
        this.#count(call, -1);
        // The timer of the expiry is late if the node was busy, or its clock has jumped.
        if (isPoll(request) && this.#parts.hooks.hasExpired(client)) return this.#expire();
        return this.#succeed(request, answerToWire(id, request.kind, answer));
      },
      (error: unknown) => {
        this.#count(call, -1);
        this.#fail(id, backend.explain(error, request));
      },
    );
  }

  // Answers

  #succeed(request: MachineRequest, answer: AnswerFields): void {
    const bytes =
      (answer.value?.length ?? 0) + (answer.events?.reduce((sum, each) => sum + each.length, 0) ?? 0);
    if (bytes <= SMALL_BYTES || this.#socket.bufferedBytes <= UNREAD_BYTES_MAX)
      return this.#add(answer, bytes);
    // The session has recorded the result of a command, and a repeat gets it.
    const outcome = request.kind === 'command' ? 'executed' : 'not-executed';
    this.#fail(answer.id ?? 0, new GaiosError('OVERLOADED', UNREAD, { outcome }));
  }

  #fail(id: number, error: GaiosError): void {
    this.#add({ id, failure: failureToWire(error) }, 2 * error.message.length);
  }

  #add(answer: AnswerFields, bytes: number): void {
    if (this.#isClosed) return;
    this.#answers.push(answer);
    this.#answerBytes += bytes;
    if (this.#answerBytes >= FRAME_BYTES) return this.#flush();
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    this.#parts.gather(this.#gathered);
  }

  readonly #gathered = (): void => {
    this.#isFlushDue = false;
    if (this.#answers.length > 0) this.#flush();
  };

  #flush(downNodeIds: number[] = []): void {
    if (this.#isClosed) return;
    const nodes = this.#news();
    const seenMs = this.#parts.backend.seen.ms;
    const frame = encodeNodeFrame({
      answers: this.#answers,
      routes: this.#routes,
      nodes,
      downNodeIds,
      seenMs,
    });
    this.#answers = [];
    this.#routes = [];
    this.#answerBytes = 0;
    if (this.#takesFragments && frame.length > FRAGMENT_BYTES) this.#sendFragments(frame);
    else this.#socket.send(frame);
    if (this.#socket.bufferedBytes > 2 * UNREAD_BYTES_MAX) this.close();
  }

  #sendFragments(frame: Uint8Array): void {
    for (let at = 0; at < frame.length; at += FRAGMENT_BYTES) {
      const end = at + FRAGMENT_BYTES;
      this.#socket.send(
        encodeNodeFrame({ fragment: frame.subarray(at, end), isLastFragment: end >= frame.length }),
      );
    }
  }

  /** The URLs of the nodes, if they have changed since the client was told. */
  #news(): NodeUrl[] {
    const { urls } = this.#parts.backend;
    if (urls === this.#toldUrls) return [];
    this.#toldUrls = urls;
    return [...urls];
  }
}

const UNREAD = 'the client does not read its answers fast enough';
