/**
 * One channel to one peer, across all its connections. A link dials, resolves duplicate connections, and queues and
 * sends payloads.
 *
 * Both sides dial when they have no connection, and the node with the higher id dials a little later. If this still
 * results in two connections, the one that the lower id has dialled stays. Each side decides this alone, with the same
 * result. The higher node gives up its own dial as soon as it has a connection from the lower node. The lower node
 * never gives up a dial that has reached the peer, and lets the new connection replace the present one. Until then it
 * sends nothing, so that nothing is lost with the old connection. A side whose connection was closed as a duplicate
 * waits for the winning connection before it reports the peer as down, so the state does not flap.
 *
 * A side that hears nothing on its connection also dials, and names the silent connection in its hello. The new
 * connection then replaces the silent one, whichever side had dialled that. If something arrives on the old connection
 * first, the dial is given up, so a slow link or a paused peer loses nothing.
 */

import type { Channel, Clock, LinkState, Random, Timer } from '@gaios/sm-base';
import type { Closed, Connection, ConnectionOwner } from './connection.ts';
import type { TransportTuning } from './options.ts';
import { SendQueue, type QueueBounds } from './queue.ts';

export interface DialAttempt {
  /** Whether the attempt has got as far as a TCP connection. */
  isConnected(): boolean;
  giveUp(): void;
}

export interface LinkObserver {
  onLinkUp(link: Link, connection: Connection): void;
  onLinkDown(link: Link, reason: string, name?: Closed['name']): void;
  /** Called when `count` payloads were dropped, and so will never be sent. */
  onDropped(link: Link, count: number, why: string): void;
  /** A dial failed. `closed` is set if it got as far as a handshake. */
  onDialFailed(link: Link, reason: string, refused: boolean, closed?: Closed): void;
  /** Starts an attempt that ends in the link's `onUp`, `onClosed` or `dialFailed`. */
  dial(link: Link): DialAttempt;
}

export interface LinkParts {
  readonly selfId: number;
  readonly peerId: number;
  readonly channel: Channel;
  readonly tuning: TransportTuning;
  readonly clock: Clock;
  readonly random: Random;
  readonly observer: LinkObserver;
  /** Another link to the same peer. It carries this link's payloads while only that link can get a connection. */
  readonly fallback?: Link;
}

/** After 20 doublings, any backoff exceeds every permitted maximum. */
const doublingsMax = 20;

export class Link implements Pick<ConnectionOwner, 'onUp' | 'onClosed'> {
  readonly peerId: number;
  readonly channel: Channel;
  readonly #parts: LinkParts;
  readonly #queue: SendQueue;
  #urgent: Uint8Array[] = [];
  /** How many bytes of the first payload in the queue were already sent as chunks. */
  #chunkedBytes = 0;
  #active: Connection | undefined;
  /** The peer's run id that was last reported as up; undefined while the peer is down. */
  #upRunId: string | undefined;
  #upSinceMs = 0;
  #dial: DialAttempt | undefined;
  #dialledMs = 0;
  /**
   * The connection that the fallback link had when this link's last dial failed. While it is up, payloads go through
   * the fallback.
   */
  #reachedOn: Connection | undefined;
  /** The connection that `redial` was last called for, and when something had last arrived on it. */
  #silent: { readonly connection: Connection; readonly heardMs: number } | undefined;
  #retry: Timer | undefined;
  #settle: Timer | undefined;
  /** The timer that pauses sending. It is set while a dial under way may still replace the connection. */
  #hold: Timer | undefined;
  #failures = 0;
  #triesOther = false;
  #state: LinkState = 'connecting';
  #reason: string | undefined;
  #droppedElse = 0;
  #pumpDeferred = false;
  #stopped = false;

  constructor(parts: LinkParts) {
    this.#parts = parts;
    this.peerId = parts.peerId;
    this.channel = parts.channel;
    this.#queue = new SendQueue(parts.channel === 'consensus', this.#bounds(false));
  }

  get active(): Connection | undefined {
    return this.#active;
  }

  get usesFallback(): boolean {
    return !this.#active && this.#reachedOn?.isUp === true;
  }

  get state(): LinkState {
    return this.#state;
  }

  get reason(): string | undefined {
    return this.#reason;
  }

  get dropped(): number {
    return this.#queue.dropped + this.#droppedElse;
  }

  get queuedBytes(): number {
    const urgent = this.#urgent.reduce((sum, payload) => sum + payload.length, 0);
    return this.#queue.bytes - this.#chunkedBytes + urgent + (this.#active?.unsentBytes ?? 0);
  }

  /**
   * Whether the next dial goes to the peer's other address, if it has one. That is so after a dial to its first address
   * has failed.
   */
  get triesOther(): boolean {
    return this.#triesOther;
  }

  start(): void {
    this.#dialAfter(this.#staggerMs());
  }

  /** Dials without waiting for the present backoff, because something has changed. */
  dialSoon(): void {
    this.#failures = 0;
    this.#triesOther = false;
    if (!this.#active && !this.#settling) this.#dialAfter(this.#staggerMs());
  }

  /**
   * Dials the peer's first address after the shortest backoff. Unlike `dialSoon`, it does not reset the backoff for
   * later failures.
   */
  dialOnce(): void {
    if (this.#active || this.#dial || this.#settling) return;
    this.#triesOther = false;
    this.#dialAfter(this.#parts.tuning.backoffMinMs);
  }

  /** The connection that `redial` is replacing. It is undefined once something has arrived on that connection again. */
  get silent(): Connection | undefined {
    const { connection, heardMs } = this.#silent ?? {};
    if (!connection || connection !== this.#active) return undefined;
    return connection.heard(this.#parts.clock.monotonicMs()) === heardMs ? connection : undefined;
  }

  /** Dials a replacement for the present connection, unless a dial is under way. */
  redial(): void {
    const connection = this.#active;
    if (!connection || this.#stopped) return;
    this.#silent = { connection, heardMs: connection.heard(this.#parts.clock.monotonicMs()) };
    if (!this.#dial) this.#startDial();
  }

  /** Dials a replacement for a connection that still works, for example because the certificates have changed. */
  renew(): void {
    if (this.#active && !this.#dial && !this.#stopped) this.#startDial();
  }

  /** Stops dialling. The connection stays until its owner closes it. */
  stop(): void {
    this.#stopped = true;
    this.#retry?.cancel();
    this.#settle?.cancel();
    this.#dial?.giveUp();
    this.#dial = undefined;
    this.#release();
  }

  /** True if nothing is left to send, or there is no connection. */
  get flushed(): boolean {
    return !this.#active || (!this.#hasMore() && this.#active.unsentBytes === 0);
  }

  send(payload: Uint8Array): void {
    if (payload.length > this.#payloadBytesMax()) return this.#drop('too-large');
    // Send a payload of the consensus channel directly if nothing is queued before it.
    const isDirect = this.channel === 'consensus' && !this.#hold && !this.#hasMore();
    if (isDirect && this.#active?.writable === true) return this.#active.send(payload);
    const before = this.#queue.dropped;
    this.#queue.push(payload);
    const dropped = this.#queue.dropped - before;
    if (dropped > 0) this.#parts.observer.onDropped(this, dropped, 'queue-full');
    this.#pump();
  }

  sendUrgent(payload: Uint8Array): void {
    if (payload.length > this.#payloadBytesMax()) return this.#drop('too-large');
    // Drop an urgent payload if there is no connection. These are heartbeats, which become stale quickly.
    if (!this.#active) return this.#drop('down');
    this.#urgent.push(payload);
    if (this.#urgent.length > this.#parts.tuning.urgentQueueMax) {
      this.#urgent.shift();
      this.#drop('queue-full');
    }
    this.#pump();
  }

  /**
   * Whether the link accepts a new connection from the same process of the peer, either as its first connection or in
   * place of the present one.
   */
  wants(dialledBySelf: boolean, replaces: string | undefined): boolean {
    if (this.#stopped) return false;
    const active = this.#active;
    if (!active || active.id === replaces) return true;
    return this.#isPreferred(dialledBySelf) || !this.#isPreferred(active.dialled);
  }

  // Methods of `ConnectionOwner`

  onUp(connection: Connection): void {
    if (connection.dialled) this.#dial = undefined;
    if (!this.wants(connection.dialled, connection.replaces)) {
      connection.close('duplicate', 'there is another connection already');
      return;
    }
    const previous = this.#active;
    this.#active = connection;
    this.#reachedOn = undefined;
    this.#silent = undefined;
    this.#chunkedBytes = 0;
    this.#retry?.cancel();
    this.#settle?.cancel();
    this.#hold?.cancel();
    this.#hold = undefined;
    if (this.#dial?.isConnected() && this.#isPreferred(true)) {
      this.#hold = this.#parts.clock.setTimer(this.#parts.tuning.settleMs, () => this.#release());
    } else {
      this.#dial?.giveUp();
      this.#dial = undefined;
    }
    this.#tellUp(connection);
    previous?.close('duplicate', 'replaced by another connection');
    this.#pump();
  }

  onClosed(connection: Connection, closed: Closed): void {
    if (connection === this.#active) this.#lost(closed);
    else if (connection.dialled && !connection.wasUp) this.#dialClosed(closed);
  }

  /** Records a failed dial, and schedules the next one. `closed` is set if the attempt got as far as a handshake. */
  dialFailed(reason: string, refused: boolean, closed?: Closed): void {
    this.#dial = undefined;
    this.#triesOther = !this.#triesOther;
    this.#reachedOn = this.#parts.fallback?.active;
    this.#parts.observer.onDialFailed(this, reason, refused, closed);
    this.#release();
    if (this.#active || this.#settling || this.#stopped) return;
    this.#queue.rebound(this.#bounds(this.usesFallback));
    // Use the long delay only after two refusals in a row. A single refusal says nothing about the peer's other
    // address, which is dialled next.
    const refusedAgain = refused && this.#state === 'refused';
    this.#state = refused ? 'refused' : 'down';
    this.#reason = reason;
    // Subtract the time that this dial took from the backoff, since a dial that got no answer has waited long enough.
    this.#dialAgain(refusedAgain, this.#parts.clock.monotonicMs() - this.#dialledMs);
  }

  /**
   * Handles a dialled connection that was closed during its handshake. A refusal as a duplicate is no failure, since
   * the winning connection is already up or about to be.
   */
  #dialClosed(closed: Closed): void {
    if (closed.name !== 'duplicate') {
      this.dialFailed(closed.reason, closed.refused, closed);
      return;
    }
    this.#dial = undefined;
    this.#release();
    if (!this.#active && !this.#settling) this.#dialAgain(false);
  }

  /** Resumes sending: the dial that might have replaced the connection has ended, or takes too long. */
  #release(): void {
    this.#hold?.cancel();
    this.#hold = undefined;
    this.#pump();
  }

  #lost(closed: Closed): void {
    this.#active = undefined;
    this.#chunkedBytes = 0;
    if (this.#stopped) {
      this.#state = 'down';
      this.#reason = closed.reason;
      this.#parts.observer.onLinkDown(this, closed.reason, closed.name);
      return;
    }
    if (this.#parts.clock.monotonicMs() - this.#upSinceMs >= this.#parts.tuning.backoffMaxMs)
      this.#failures = 0;
    if (closed.name === 'duplicate' && closed.byPeer) {
      this.#settle = this.#parts.clock.setTimer(this.#parts.tuning.settleMs, () => this.#tellDown(closed));
      return;
    }
    this.#tellDown(closed);
  }

  get #settling(): boolean {
    return !this.#active && this.#upRunId !== undefined;
  }

  #tellUp(connection: Connection): void {
    this.#state = 'up';
    this.#reason = undefined;
    this.#queue.rebound(this.#bounds(true));
    if (this.#upRunId === connection.runId) return;
    if (this.#upRunId !== undefined) this.#parts.observer.onLinkDown(this, 'the peer was restarted');
    this.#upRunId = connection.runId;
    this.#upSinceMs = this.#parts.clock.monotonicMs();
    this.#parts.observer.onLinkUp(this, connection);
  }

  #tellDown(closed: Closed): void {
    this.#state = closed.refused ? 'refused' : 'down';
    this.#reason = closed.reason;
    this.#upRunId = undefined;
    const before = this.dropped;
    this.#queue.rebound(this.#bounds(false));
    this.#droppedElse += this.#urgent.length;
    this.#urgent = [];
    if (this.dropped > before) this.#parts.observer.onDropped(this, this.dropped - before, 'down');
    this.#dialAgain(closed.refused);
    this.#parts.observer.onLinkDown(this, closed.reason, closed.name);
  }

  #isPreferred(dialledBySelf: boolean): boolean {
    return dialledBySelf === this.#parts.selfId < this.peerId;
  }

  #staggerMs(): number {
    return this.#isPreferred(true) ? 0 : this.#parts.tuning.dialStaggerMs;
  }

  /**
   * Schedules the next dial with exponential backoff. It waits a random time between half and all of the backoff, so
   * that nodes that failed together do not retry together.
   */
  #dialAgain(refused: boolean, waitedMs = 0): void {
    const { tuning, random } = this.#parts;
    const doubled = tuning.backoffMinMs * 2 ** Math.min(this.#failures++, doublingsMax);
    const waitMs = refused ? tuning.refusedRetryMs : Math.min(doubled, tuning.backoffMaxMs);
    this.#dialAfter(Math.max(0, waitMs * (0.5 + random.next() / 2) - waitedMs) + this.#staggerMs());
  }

  #dialAfter(delayMs: number): void {
    this.#retry?.cancel();
    if (this.#stopped) return;
    this.#retry = this.#parts.clock.setTimer(delayMs, () => {
      if (this.#active || this.#dial || this.#stopped) return;
      if (this.#state !== 'refused') this.#state = 'connecting';
      this.#startDial();
    });
  }

  #startDial(): void {
    this.#dialledMs = this.#parts.clock.monotonicMs();
    this.#dial = this.#parts.observer.dial(this);
  }

  #bounds(up: boolean): QueueBounds {
    const { tuning } = this.#parts;
    const bytesMax = this.channel === 'consensus' ? tuning.consensusQueueBytesMax : tuning.bulkQueueBytesMax;
    const payloadsMax = tuning.queuePayloadsMax;
    if (up) return { bytesMax, payloadsMax };
    return {
      bytesMax: Math.min(bytesMax, tuning.downQueueBytesMax),
      payloadsMax: Math.min(payloadsMax, tuning.downQueuePayloadsMax),
    };
  }

  #payloadBytesMax(): number {
    const { consensusPayloadBytesMax, bulkPayloadBytesMax } = this.#parts.tuning;
    return this.channel === 'consensus' ? consensusPayloadBytesMax : bulkPayloadBytesMax;
  }

  #drop(why: string): void {
    this.#droppedElse++;
    this.#parts.observer.onDropped(this, 1, why);
  }

  #hasMore(): boolean {
    return this.#urgent.length > 0 || this.#queue.length > 0;
  }

  /** Writes as many payloads as the socket accepts now, first the urgent ones and then the queue. */
  readonly #pump = (): void => {
    if (this.usesFallback) return this.#passTo(this.#parts.fallback as Link);
    const connection = this.#active;
    if (!connection || this.#hold || !this.#hasMore()) return;
    connection.cork();
    while (this.#hasMore() && connection.writable) this.#sendNext(connection);
    connection.uncork();
    if (!this.#hasMore() || !connection.isUp) return;
    if (!connection.writable) connection.onceDrained(this.#pump);
    else this.#pumpLater();
  };

  /**
   * Moves queued payloads to the fallback link, but fills at most half of its queue, so that there is room for votes.
   * The rest is moved at the next `send` or dial.
   */
  #passTo(fallback: Link): void {
    const bytesMax = this.#parts.tuning.consensusQueueBytesMax / 2;
    for (let next = this.#queue.peek(); next && fallback.queuedBytes < bytesMax; next = this.#queue.peek()) {
      this.#queue.shift();
      fallback.send(next);
    }
  }

  /**
   * Defers the rest of the sending, so that other work gets a turn. It is used when the kernel has accepted everything
   * at once, so that there is no drain to wait for.
   */
  #pumpLater(): void {
    if (this.#pumpDeferred) return;
    this.#pumpDeferred = true;
    this.#parts.clock.defer(() => {
      this.#pumpDeferred = false;
      this.#pump();
    });
  }

  #sendNext(connection: Connection): void {
    const urgent = this.#urgent.shift();
    if (urgent) {
      connection.send(urgent, true);
      return;
    }
    const payload = this.#queue.peek();
    if (!payload) return;
    const { chunkBytes } = this.#parts.tuning;
    if (this.channel === 'consensus' || payload.length <= chunkBytes) {
      this.#queue.shift();
      connection.send(payload);
      return;
    }
    const from = this.#chunkedBytes;
    connection.sendChunk(payload.length, from, payload.subarray(from, from + chunkBytes));
    this.#chunkedBytes = from + chunkBytes;
    if (this.#chunkedBytes < payload.length) return;
    this.#chunkedBytes = 0;
    this.#queue.shift();
  }
}
