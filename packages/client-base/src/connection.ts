/** The connection to one address: hello, frames of requests, and pings. It can be dialled again after it has ended. */

import { answerFromWire, decodeNodeFrame, encodeClientFrame, failureFromWire } from '@gaios/proto/client';
import { CLIENT_CALLS_MAX, CLIENT_FRAME_BYTES_MAX, CLIENT_VERSION, requestToWire } from '@gaios/proto/client';
import { CLIENT_WATCHERS_MAX, isPoll, isUnknownKind, TOKEN_EXPIRED } from '@gaios/proto/client';
import type { FrameSocket, NodeUrl, RequestFields, Route, Welcome, WireAnswer } from '@gaios/proto/client';
import { GaiosError, InvariantViolation, printable } from '@gaios/sm-base';
import type { Attempt } from './attempt.ts';
import type { SeenTime } from './seen-time.ts';
import type { Token, Tokens } from './tokens.ts';
import type { ClientPorts } from './types.ts';

export interface ConnectionListener {
  readonly seen: SeenTime;
  /** @throws GaiosError to refuse the node */
  welcomed(connection: Connection, welcome: Welcome, nodes: readonly NodeUrl[]): void;
  opened(connection: Connection): void;
  closed(connection: Connection, wasOpen: boolean): void;
  learned(connection: Connection, nodes: readonly NodeUrl[]): void;
  routed(connection: Connection, route: Route): void;
  reportedDown(connection: Connection, nodeId: number): void;
  /** How many calls the handles have refused since this was last asked. */
  takeRefusals(): number;
  /** Called before the attempt ends, and may end it otherwise. */
  answered(connection: Connection, attempt: Attempt, error: GaiosError | undefined): void;
}

/** The wait before an address is dialled again doubles from the first to the second, ms. */
const REDIAL_MS = [50, 1_000] as const;
/** More than a request takes besides its texts and its argument. */
const REQUEST_BYTES = 128;
/** A node takes 16 fields for each of `CLIENT_CALLS_MAX` requests in a frame, and a command may have more fields. */
const FRAME_REQUESTS_MAX = CLIENT_CALLS_MAX / 2;
/** The node ends an attempt a little sooner than the client, since only the node can say that it was not executed. */
const ANSWER_SHARE = 0.1;
const ANSWER_MS = 100;

export class Connection {
  readonly url: string;
  state: 'closed' | 'dialling' | 'open' = 'closed';
  /** The node that answered here last, or is said to be here; 0: not known. */
  nodeId = 0;
  /** Why it ended last, until it is open again. Its code is UNAVAILABLE unless dialling again would not help. */
  failure: GaiosError | undefined;
  redialMs = -Infinity;
  heardMs = -Infinity;
  /** The shortest time that an answer has taken since it was last opened, ms. Infinity: none has come yet. */
  distanceMs = Infinity;
  /** For how many ticks the node has owed a frame. Ticks and not time, so that a pause of this process counts as one. */
  silentTicks = 0;
  readonly #ports: ClientPorts;
  readonly #tokens: Tokens;
  /** That of the last hello. */
  #token: Token | undefined;
  /** Empty until the hello is sent, and for a client without a token. */
  #tokenText = '';
  /** It was obtained for an earlier connection, and may have expired since. */
  #isTokenOld = false;
  readonly #listener: ConnectionListener;
  #socket: FrameSocket | undefined;
  #fragments: Uint8Array[] = [];
  #unsent: Attempt[] = [];
  /** The ids of the commands whose cancellation the node has yet to be told. */
  #cancelled: number[] = [];
  /** Includes those that were given up, which still count against the node's limit. */
  readonly #sent = new Map<number, Attempt>();
  #nextId = 0;
  #pings = 0;
  /** When the first ping since the last frame was sent, or the dialling began. */
  #askedMs: number | undefined;
  #roundTripMs = 0;
  /** Nothing was unanswered when that ping was sent, so the next frame answers it. */
  #isPingAlone = false;
  #isMeasured = false;
  #failures = 0;
  #isFlushDue = false;
  #isFrameOwed = false;
  #wasUsed = false;

  constructor(url: string, tokens: Tokens, ports: ClientPorts, listener: ConnectionListener) {
    this.url = url;
    this.#tokens = tokens;
    this.#ports = ports;
    this.#listener = listener;
  }

  /** Whether a request is unanswered. */
  get isAwaited(): boolean {
    return this.#sent.size > 0;
  }

  /** Whether a request is unanswered that the node does not hold back on purpose. */
  get hasCalls(): boolean {
    for (const { request } of this.#sent.values()) if (!isPoll(request)) return true;
    return false;
  }

  /** How much longer a ping has been unanswered than this link explains. -Infinity without such a ping. */
  get overdueMs(): number {
    return this.#ports.clock.monotonicMs() - (this.#askedMs ?? Infinity) - 2 * this.#roundTripMs;
  }

  dial(): void {
    if (this.state !== 'closed' || this.#ports.clock.monotonicMs() < this.redialMs) return;
    this.state = 'dialling';
    this.#askedMs = this.#ports.clock.monotonicMs();
    this.silentTicks = 0;
    this.#isFrameOwed = true;
    const socket: FrameSocket = this.#ports.openSocket(this.url, {
      received: (frame) => void (this.#socket === socket && this.#receive(frame)),
      closed: (reason, isFinal = false) =>
        void (this.#socket === socket && this.end(isFinal ? 'CONNECTION_REFUSED' : 'UNAVAILABLE', reason)),
    });
    this.#socket = socket;
    this.#tokenText = '';
    const greet = (token: string): void => {
      this.#tokenText = token;
      const hello = { versionMin: CLIENT_VERSION, versionMax: CLIENT_VERSION, token, takesFragments: true };
      socket.send(encodeClientFrame({ hello }));
    };
    const { text, isPending } = (this.#token = this.#tokens.get());
    this.#isTokenOld = !isPending && this.#tokens.isRenewable;
    if (typeof text === 'string') return greet(text);
    text.then(
      (token) => this.#socket === socket && greet(token),
      ({ code, message }: GaiosError) => this.#socket === socket && this.end(code, message),
    );
  }

  send(attempt: Attempt): void {
    if (this.state !== 'open') throw new InvariantViolation('H5: only an open connection takes an attempt');
    this.#unsent.push(attempt);
    this.#wasUsed = true;
    this.#flushSoon();
  }

  /** Counts silence, and pings if the connection is in use. */
  tick(): void {
    if (this.#isFrameOwed) this.silentTicks++;
    else if (this.#wasUsed || this.#sent.size > 0 || this.#askedMs !== undefined) this.ping();
    this.#wasUsed = false;
  }

  ping(): void {
    this.#isFrameOwed ||= this.state === 'open';
    this.probe();
  }

  /** Finds `distanceMs` by a ping, as soon as the connection is open. */
  measure(): void {
    this.#isMeasured = true;
    this.dial();
    this.probe();
  }

  /** A ping between two ticks. Silence is counted only from the next tick. */
  probe(): void {
    if (this.state !== 'open' || this.#askedMs !== undefined) return;
    this.#askedMs = this.#ports.clock.monotonicMs();
    this.#pings++;
    this.#isPingAlone = this.#sent.size === 0;
    this.#socket?.send(encodeClientFrame({ ping: true, refusedCalls: this.#listener.takeRefusals() }));
  }

  /**
   * Stops waiting for the answers of a group whose route has an obstacle. What was sent after the ping is spared: the
   * node refuses it at once, and can say that it was not executed. So is a local read, which needs no leader.
   */
  abandon(detail: string, groupIdx: number): void {
    const isLocal = ({ request }: Attempt): boolean =>
      request.kind === 'locate' || (request.kind === 'view' && request.nearby?.staleMs === Infinity);
    for (const attempt of this.#sent.values())
      if (attempt.request.groupIdx === groupIdx && attempt.pingsBefore < this.#pings && !isLocal(attempt))
        attempt.giveUp('UNAVAILABLE', detail);
  }

  end(code: GaiosError['code'], reason: string, facts: GaiosError['facts'] = {}): void {
    if (this.state === 'closed') return;
    const { clock, random } = this.#ports;
    const wasOpen = this.state === 'open';
    const awaited = this.#token?.isPending === true ? ', and the token function has not returned' : '';
    const detail = `${this.url}: ${printable(reason)}${awaited}`;
    const hasExpired = facts['reason'] === TOKEN_EXPIRED;
    const wantsToken = code === 'UNAUTHENTICATED' ? this.#isTokenOld : hasExpired;
    if (hasExpired || code === 'UNAUTHENTICATED') this.#tokens.refused(this.#tokenText, facts);
    if (wantsToken || code === 'UNAUTHENTICATED') this.#tokens.drop(this.#token);
    this.failure = new GaiosError(this.#codeOf(code, hasExpired), detail, {
      facts: { ...facts, url: this.url },
    });
    this.state = 'closed';
    this.#socket?.close();
    this.#socket = undefined;
    this.#fragments = [];
    this.#isFrameOwed = false;
    this.silentTicks = 0;
    const waitMs = Math.min(REDIAL_MS[1], REDIAL_MS[0] * 2 ** this.#failures++) * (0.5 + random.next() / 2);
    this.redialMs = clock.monotonicMs() + (wantsToken ? 0 : waitMs);
    for (const attempt of [...this.#sent.values(), ...this.#unsent])
      if (code === 'UNAVAILABLE' && !hasExpired) attempt.lose(detail);
      else attempt.giveUp('UNAVAILABLE', detail);
    this.#sent.clear();
    this.#unsent = [];
    this.#cancelled = [];
    this.#listener.closed(this, wasOpen);
  }

  /** UNAVAILABLE if the next hello may have a better token than the one that was refused. */
  #codeOf(code: GaiosError['code'], hasExpired: boolean): GaiosError['code'] {
    const tokens = this.#tokens;
    if (code === 'UNAUTHENTICATED')
      return this.#isTokenOld || tokens.awaitsRenewal(this.#tokenText) ? 'UNAVAILABLE' : code;
    // Without a token, a browser may have a new cookie by then.
    const isFixed = !tokens.isRenewable && this.#tokenText !== '';
    return hasExpired && isFixed && this.state !== 'open' ? 'UNAUTHENTICATED' : code;
  }

  #flushSoon(): void {
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    this.#ports.clock.defer(this.#flush);
  }

  readonly #flush = (): void => {
    this.#isFlushDue = false;
    if (this.#cancelled.length > 0)
      this.#socket?.send(encodeClientFrame({ cancelled: this.#cancelled.splice(0) }));
    const nowMs = this.#ports.clock.monotonicMs();
    const seenMs = this.#listener.seen.ms;
    let requests: RequestFields[] = [];
    let bytes = 0;
    let taken = 0;
    for (; taken < this.#unsent.length && this.#sent.size < CLIENT_CALLS_MAX; taken++) {
      const attempt = this.#unsent[taken] as Attempt;
      if (attempt.isOver) continue;
      const request = this.#number(attempt, nowMs);
      const size = sizeOf(request);
      if (
        requests.length >= FRAME_REQUESTS_MAX ||
        (bytes + size > CLIENT_FRAME_BYTES_MAX && requests.length > 0)
      ) {
        this.#socket?.send(encodeClientFrame({ requests, seenMs }));
        [requests, bytes] = [[], 0];
      }
      requests.push(request);
      bytes += size;
    }
    this.#unsent = this.#unsent.slice(taken);
    if (requests.length > 0) this.#socket?.send(encodeClientFrame({ requests, seenMs }));
  };

  #number(attempt: Attempt, nowMs: number): RequestFields {
    if (attempt.isSent) throw new InvariantViolation('H6: an attempt is sent once');
    const id = (this.#nextId = (this.#nextId % 2 ** 30) + 1);
    const leftMs = attempt.endMs - nowMs;
    attempt.isSent = true;
    attempt.sentMs = nowMs;
    attempt.pingsBefore = this.#pings;
    this.#sent.set(id, attempt);
    const timeoutMs = Math.max(1, Math.floor(leftMs - Math.min(ANSWER_MS, leftMs * ANSWER_SHARE)));
    const fields = requestToWire(id, attempt.request, timeoutMs);
    if (!attempt.mayBeCancelled) return fields;
    attempt.cancel = (): void => {
      this.#cancelled.push(id);
      this.#flushSoon();
    };
    fields.mayCancel = true;
    return fields;
  }

  #receive(bytes: Uint8Array): void {
    this.#isFrameOwed = false;
    this.silentTicks = 0;
    this.heardMs = this.#ports.clock.monotonicMs();
    if (this.#askedMs !== undefined) this.#roundTripMs = this.heardMs - this.#askedMs;
    if (this.#isPingAlone) this.distanceMs = Math.min(this.distanceMs, this.#roundTripMs);
    this.#isPingAlone = false;
    this.#askedMs = undefined;
    try {
      let frame = decodeNodeFrame(bytes);
      if (frame.fragment.length > 0) {
        this.#fragments.push(frame.fragment);
        if (!frame.isLastFragment) return;
        frame = decodeNodeFrame(joined(this.#fragments.splice(0)));
      }
      const { welcome, refusal, answers, routes, nodes } = frame;
      if (refusal) throw failureFromWire(refusal);
      const isFirst = this.state === 'dialling';
      if (isFirst) this.#welcome(welcome, nodes);
      if (nodes.length > 0) this.#listener.learned(this, nodes);
      if (isFirst && this.#isMeasured) this.probe();
      if (isFirst) this.#listener.opened(this);
      this.#listener.seen.note(frame.seenMs, this.heardMs);
      for (const answer of answers) this.#answer(answer);
      for (const route of routes) this.#listener.routed(this, route);
      for (const nodeId of frame.downNodeIds) this.#listener.reportedDown(this, nodeId);
    } catch (error) {
      // Not final: the user's own WebSocket server answers until the node is attached to their HTTP server.
      if (!(error instanceof GaiosError))
        return this.end('UNAVAILABLE', `this is not a Gaios client port: ${(error as Error).message}`);
      return this.end(error.code === 'OVERLOADED' ? 'UNAVAILABLE' : error.code, error.message, error.facts);
    }
    if (this.#unsent.length > 0) this.#flushSoon();
  }

  #welcome(welcome: Welcome | null | undefined, nodes: readonly NodeUrl[]): void {
    if (!welcome) throw new Error("it did not answer the client's hello");
    if (welcome.version !== CLIENT_VERSION) {
      const detail = `the node speaks version ${welcome.version} of the client protocol, and this client speaks version ${CLIENT_VERSION}`;
      throw new GaiosError('CONNECTION_REFUSED', detail);
    }
    this.#listener.welcomed(this, welcome, nodes);
    this.#tokens.accepted(this.#tokenText, welcome.expiresMs || Infinity);
    this.nodeId = welcome.nodeId;
    this.state = 'open';
    this.distanceMs = Infinity;
    this.failure = undefined;
  }

  #answer(answer: WireAnswer): void {
    const attempt = this.#sent.get(answer.id);
    if (attempt === undefined) return;
    this.#sent.delete(answer.id);
    this.distanceMs = Math.min(this.distanceMs, this.heardMs - attempt.sentMs);
    this.#failures = 0;
    const error = answer.failure ? this.#explain(failureFromWire(answer.failure), attempt) : undefined;
    this.#listener.answered(this, attempt, error);
    if (error === undefined) attempt.answer(answerFromWire(attempt.request.kind, answer));
    else attempt.fail(error);
  }

  /** The node also counts watchers that have just ended, or are catching up. Only the client knows whether room will come. */
  #explain(error: GaiosError, { request }: Attempt): GaiosError {
    if (isUnknownKind(error)) {
      const why = `node ${this.nodeId} runs a version of Gaios that is too old for this call`;
      return new GaiosError('NOT_DEPLOYED', why, {
        facts: { nodeIds: [this.nodeId] },
        outcome: 'not-executed',
      });
    }
    if (error.code !== 'OVERLOADED' || !('after' in request)) return error;
    const polls = [...this.#sent.values()].filter((each) => !each.isOver && isPoll(each.request));
    const watched = new Set(
      polls.map((each) => (each.request.kind === 'live' ? each : watchedBy(each.request))),
    );
    if (watched.size < CLIENT_WATCHERS_MAX) return error;
    const detail = `this client has reached its limit of ${CLIENT_WATCHERS_MAX} different watchers on node ${this.nodeId}; end some, or connect another client`;
    return new GaiosError('OVERLOADED', detail, {
      facts: { watchersMax: CLIENT_WATCHERS_MAX },
      outcome: 'not-executed',
    });
  }
}

const joined = (pieces: readonly Uint8Array[]): Uint8Array => {
  const whole = new Uint8Array(pieces.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const piece of pieces) {
    whole.set(piece, at);
    at += piece.length;
  }
  return whole;
};

const watchedBy = (request: Attempt['request']): string =>
  `${request.groupIdx}/${request.smId}${request.kind === 'feed' ? `/${request.argument.join()}/${request.name}` : ''}`;

/** A character takes at most three bytes. */
const sizeOf = ({ name, after, argument, idempotencyKey }: RequestFields): number =>
  REQUEST_BYTES +
  3 * ((name?.length ?? 0) + (after?.length ?? 0)) +
  (idempotencyKey?.length ?? 0) +
  (argument?.length ?? 0);
