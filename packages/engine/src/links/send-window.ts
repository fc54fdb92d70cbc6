/**
 * Limits the bytes in flight to a peer, wherever they wait: in the transport, the kernel or a router. The limit is what the link
 * carries in a round trip plus a short queue. So the link stays busy, and a heartbeat waits only behind that queue. Acknowledgements
 * measure the delivery rate and the round trip, as in TCP's BBR.
 *
 * Invariants:
 * 1. The window covers at least one and a half round trips at the measured rate, whatever the election timeout is (up to
 *    `BYTES_MAX`). So only the link limits the rate, and a window that is too small grows by half in each round trip.
 * 2. While both channels have values to send, each may have `BYTES_MIN` in flight. So neither channel starves the other.
 * 3. On each channel, acked <= requested <= sent.
 */

import { InvariantViolation, type Channel } from '@gaios/sm-base';

const KiB = 1024;
const MiB = 1024 * KiB;

/** The smallest fragment, and the fewest bytes between two requests for an acknowledgement on the bulk channel. */
export const SEGMENT_BYTES_MIN = 16 * KiB;
/** The smallest window of each channel. A link of 1 Mbit/s delivers that much in a quarter of a second. */
export const BYTES_MIN = 2 * SEGMENT_BYTES_MIN;
/** The largest window of each channel. It is half of what the default transport queues on that channel. */
const BYTES_MAX = { consensus: 4 * MiB, bulk: 64 * MiB };
/** How many segments fill the window. */
const SEGMENTS = 8;

/** How many round trips the window covers (invariant 1). */
const GAIN = 1.5;
/** The window also covers this share of the election timeout, so that a busy peer need not acknowledge at once. */
const QUEUE_SHARE = 0.1;
/** A round trip that exceeds the target by this factor shows that the link has become slower. */
const LATE = 1.25;
/** In this many round trips, the smallest window grows to 4 MiB or more. */
const RAMP_ROUND_TRIPS = 12;
/** A rate is forgotten after this many election timeouts without a measurement. */
const RATE_LIFETIME = 10;
/** A link is far if its round trip is longer than this. */
const NEAR_MS = 20;
/**
 * The window of the consensus channel on a link with a long round trip. It is TCP's initial window (RFC 6928), less
 * some room for votes. TCP would hold back any more for a round trip. Heartbeats would then wait behind those bytes,
 * and later values would overtake them on the bulk channel. A leader refuses forwarded proposals that come out of
 * order, so all of them would have to be sent again.
 */
const FAR_BYTES = 12 * KiB;

/** A position in a channel that the peer was asked to acknowledge. On the wire, that is a `Mark` or a `Fragment`. */
interface AckRequest {
  readonly id: number;
  readonly upTo: number;
  readonly sentMs: number;
  /** The channel's `acked` and `ackedMs` when the request was sent. */
  readonly acked: number;
  readonly ackedMs: number;
  /**
   * Whether no other request was in flight when this one was sent. If so, its round trip includes no queueing that this
   * node has caused.
   */
  readonly isAlone: boolean;
  /**
   * Is called when this request or a later one is acknowledged. `isSkipped` means that a later one was acknowledged
   * first, so this request or its acknowledgement is lost.
   */
  readonly settled: (isSkipped: boolean) => void;
}

/** Counts the bytes that were sent and acknowledged on one channel since the peer came up. */
class Progress {
  sent = 0;
  /** The value of `sent` at the newest request for an acknowledgement. */
  requested = 0;
  acked = 0;
  /** When `acked` last moved, or when the channel ceased to be idle. */
  ackedMs = 0;
  /**
   * When values were last known to arrive. Unlike `ackedMs`, it ignores an acknowledgement that skips lost values. A
   * transport replaces a connection that is stuck, and the first mark on the new connection gets through, although all
   * values before it are lost.
   */
  deliveredMs = 0;
  /** The requests in flight, oldest first. */
  readonly requests: AckRequest[] = [];

  get inFlight(): number {
    return this.sent - this.acked;
  }
}

export class SendWindow {
  readonly #channels: Record<Channel, Progress> = { consensus: new Progress(), bulk: new Progress() };
  readonly #limits: { readonly electionTimeoutMs: number };
  /** The delivery rate, and when it was last measured. */
  #bytesPerMs = 0;
  #measuredMs = -Infinity;
  /** The estimated round trip without any queueing. It can rise as well as fall, so it follows a change of route. */
  #baseMs = Infinity;
  /** The shortest round trip on this route. Unlike `#baseMs`, it does not rise while the peer is busy. */
  #shortestMs = Infinity;

  constructor(limits: { readonly electionTimeoutMs: number }) {
    this.#limits = limits;
  }

  /** The size of the window, which both channels share. */
  get bytes(): number {
    const bytes = this.#bytesPerMs === 0 ? 0 : this.#bytesPerMs * this.#targetMs;
    return Math.min(Math.max(BYTES_MIN, bytes), BYTES_MAX.bulk);
  }

  /** The largest payload that is sent whole. */
  get segmentBytes(): number {
    return Math.max(SEGMENT_BYTES_MIN, Math.floor(this.bytes / SEGMENTS));
  }

  /** Whether the bulk channel may send another segment. */
  get hasRoom(): boolean {
    const { consensus, bulk } = this.#channels;
    return bulk.inFlight < BYTES_MIN || bulk.inFlight + consensus.inFlight < this.bytes;
  }

  /**
   * Whether the consensus channel has room for these bytes. `isShared` says that values wait for the bulk channel, too.
   * The consensus channel then gets only `BYTES_MIN`.
   */
  admits(bytes: number, isShared: boolean): boolean {
    return this.#channels.consensus.inFlight + bytes <= (isShared ? BYTES_MIN : this.#consensusBytes);
  }

  get awaitsAck(): boolean {
    return this.#channels.consensus.requests.length + this.#channels.bulk.requests.length > 0;
  }

  /** The bytes that the peer has acknowledged. */
  get deliveredBytes(): number {
    return this.#channels.consensus.acked + this.#channels.bulk.acked;
  }

  /**
   * How long the window may need to grow to its full size. Until then, values may wait for the window although the link
   * has room.
   */
  get rampMs(): number {
    return RAMP_ROUND_TRIPS * Math.min(this.#shortestMs, this.#limits.electionTimeoutMs);
  }

  /** Returns for how long the bulk channel has delivered nothing, or 0 if nothing is in flight. */
  stalledMs(nowMs: number): number {
    const { requests, deliveredMs } = this.#channels.bulk;
    return requests.length === 0 ? 0 : nowMs - deliveredMs;
  }

  /** Returns for how long the oldest request of the bulk channel has been in flight, or 0 if there is none. */
  oldestMs(nowMs: number): number {
    return nowMs - (this.#channels.bulk.requests[0]?.sentMs ?? nowMs);
  }

  /**
   * Whether it is time to ask for an acknowledgement, because so much was sent since the last request that the window
   * would soon be full.
   */
  needsAck(channel: Channel): boolean {
    const { sent, requested } = this.#channels[channel];
    if (channel === 'bulk') return sent - requested >= this.segmentBytes;
    const bytes = this.#consensusBytes;
    return sent - requested >= Math.max(bytes / 4, Math.min(bytes / 2, SEGMENT_BYTES_MIN));
  }

  /** The newest request of a channel that is not acknowledged. */
  lastRequest(channel: Channel): Pick<AckRequest, 'id' | 'sentMs' | 'settled'> | undefined {
    return this.#channels[channel].requests.at(-1);
  }

  /**
   * Forgets the measured rate if it is old, since the link may have changed during a pause. Call this before you ask
   * the window for room.
   */
  expire(nowMs: number): void {
    if (nowMs - this.#measuredMs > RATE_LIFETIME * this.#limits.electionTimeoutMs) this.#bytesPerMs = 0;
  }

  sent(channel: Channel, bytes: number, nowMs: number): void {
    const progress = this.#channels[channel];
    if (progress.inFlight === 0) {
      const followsLoss = progress.deliveredMs < progress.ackedMs;
      if (!followsLoss || nowMs - progress.ackedMs > this.#limits.electionTimeoutMs)
        progress.deliveredMs = nowMs;
      progress.ackedMs = nowMs;
    }
    progress.sent += bytes;
  }

  /** Records that the peer was asked to acknowledge all that has been sent on this channel so far. */
  requested(channel: Channel, id: number, nowMs: number, settled: AckRequest['settled']): void {
    const progress = this.#channels[channel];
    const { sent: upTo, acked, ackedMs } = progress;
    progress.requests.push({ id, upTo, sentMs: nowMs, acked, ackedMs, isAlone: !this.awaitsAck, settled });
    progress.requested = upTo;
  }

  /**
   * Records the round trip of a heartbeat. If a heartbeat on an idle link takes longer than a full window should, the
   * route has changed, and the measurements of the old route are dropped.
   */
  heartbeatAnswered(roundTripMs: number, nowMs: number): void {
    const isIdle = !this.awaitsAck && nowMs - this.#measuredMs > this.#limits.electionTimeoutMs;
    if (isIdle && roundTripMs > this.#targetMs) {
      this.#bytesPerMs = 0;
      this.#baseMs = this.#shortestMs = Infinity;
    }
    this.#timed(roundTripMs, false);
  }

  /**
   * Handles the acknowledgement of a request, and settles all earlier requests of its channel with it. A channel keeps
   * its order, so whatever was sent before that request has either arrived or is lost.
   */
  acknowledged(id: number, nowMs: number): void {
    for (const progress of Object.values(this.#channels)) {
      const { requests, acked, requested } = progress;
      const passed = requests.splice(0, requests.findIndex((request) => request.id === id) + 1);
      const request = passed.at(-1);
      if (request === undefined) continue;
      if (request.upTo < acked || request.upTo > requested)
        throw new InvariantViolation('acked <= requested <= sent', { acked, upTo: request.upTo, requested });
      progress.acked = request.upTo;
      progress.ackedMs = nowMs;
      const skippedUpTo = passed.at(-2)?.upTo ?? acked;
      if (skippedUpTo === acked) progress.deliveredMs = nowMs;
      this.#measure(request, nowMs);
      for (const each of passed) each.settled(each !== request);
    }
  }

  /**
   * Updates the round trip and the delivery rate from an acknowledged request. A sample of the rate is never too high,
   * but it is too low if there was little to send. So a high sample raises the rate, and only a late acknowledgement
   * lowers it.
   */
  #measure({ upTo, sentMs, acked, ackedMs, isAlone }: AckRequest, nowMs: number): void {
    const tookMs = nowMs - sentMs;
    const targetMs = this.#targetMs;
    // Also treat the round trip as free of queueing if even the smallest window takes too long, since the route has
    // then become longer.
    const hasNoQueue = isAlone || (tookMs > targetMs && this.bytes <= BYTES_MIN);
    // Only a request for few bytes may raise the base round trip. The time for many bytes depends more on the bandwidth
    // than on the route.
    this.#timed(tookMs, hasNoQueue && upTo - acked <= 2 * BYTES_MIN);
    const sample = (upTo - acked) / Math.max(1, nowMs - ackedMs);
    this.#bytesPerMs = Math.max(
      sample,
      this.#bytesPerMs * (tookMs > LATE * targetMs ? targetMs / tookMs : 1),
    );
    this.#measuredMs = nowMs;
  }

  /** Records a round trip. Any round trip may lower `#baseMs`, but only one without queueing may raise it. */
  #timed(roundTripMs: number, hasNoQueue: boolean): void {
    this.#baseMs = hasNoQueue ? roundTripMs : Math.min(this.#baseMs, roundTripMs);
    this.#shortestMs = Math.min(this.#shortestMs, roundTripMs);
  }

  /**
   * The round trip that the window aims at while it is full. The window is the measured rate times this duration, which
   * keeps invariant 1.
   */
  get #targetMs(): number {
    return GAIN * this.#baseMs + QUEUE_SHARE * this.#limits.electionTimeoutMs;
  }

  get #consensusBytes(): number {
    return this.#shortestMs > NEAR_MS ? FAR_BYTES : Math.min(this.bytes, BYTES_MAX.consensus);
  }
}
