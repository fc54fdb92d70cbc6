/**
 * Limits the bytes that were sent to a peer and have not arrived yet, wherever they wait: in the transport, the kernel or
 * a router. The limit is what the link carries in a round trip and a little more, so the link stays busy, and a heartbeat
 * waits only for that little. Acknowledged marks measure the delivery rate and the round trip, as in TCP's BBR.
 */

import type { Channel } from '@gaios/sm-base';

const KiB = 1024;
const MiB = 1024 * KiB;

/** What each channel may always have under way. A link of 1 Mbit/s carries it in a quarter of a second. */
const BYTES_MIN = 32 * KiB;
/** Half of what the default transport queues on each channel. */
const BYTES_MAX = { consensus: 4 * MiB, bulk: 64 * MiB };
/** The smallest fragment, and the least distance between two marks. */
export const PIECE_BYTES_MIN = 16 * KiB;
/** How many pieces fill the window. */
const PIECES = 8;

/** These are shares of the election timeout: the queue on a link without delay, and the longest round trip with a queue. */
const QUEUE_SHARE = 0.1;
const ROUND_TRIP_SHARE = 0.55;
/** A longer link gets a longer queue, by this share of its round trip. That also lets the window grow quickly. */
const QUEUE_GROWTH = 0.5;
/** A round trip that exceeds the expected one by this factor shows that the link has become slower. */
const LATE = 1.25;
/** A rate is forgotten after this many election timeouts without a measurement. */
const RATE_LIFE = 10;
/** After this many without an acknowledgement, nobody is asked to wait for the bulk channel. */
const STUCK = 3;
/**
 * On a longer round trip, the consensus channel gets only `BYTES_MIN`. TCP needs many round trips to send a sudden burst,
 * whatever the link could carry, and heartbeats would wait for that.
 */
const NEAR_MS = 20;

/** A position in a channel that the peer is asked to acknowledge. */
interface Mark {
  readonly id: number;
  readonly upTo: number;
  readonly sentMs: number;
  /** The channel's `acked` and `ackedMs` when the mark was sent. */
  readonly acked: number;
  readonly ackedMs: number;
  /** No other mark was under way, so its round trip includes no queue of this node's making. */
  readonly isAlone: boolean;
  /** `isSkipped`: a later mark was acknowledged first, so this one or its acknowledgement is lost. */
  readonly settled: (isSkipped: boolean) => void;
}

/** Positions count the bytes since the peer came up. */
class Positions {
  sent = 0;
  marked = 0;
  acked = 0;
  /** When `acked` last moved, or the channel ceased to be idle. */
  ackedMs = 0;
  /** Oldest first. */
  readonly marks: Mark[] = [];
}

export class SendWindow {
  readonly #channels: Record<Channel, Positions> = { consensus: new Positions(), bulk: new Positions() };
  readonly #limits: { readonly electionTimeoutMs: number };
  #bytesPerMs = 0;
  #measuredMs = -Infinity;
  /** The round trip without a queue, as it is now, and the shortest that there ever was. */
  #baseMs = Infinity;
  #shortestMs = Infinity;

  constructor(limits: { readonly electionTimeoutMs: number }) {
    this.#limits = limits;
  }

  /** The largest payload that is sent whole. */
  get pieceBytes(): number {
    return Math.max(PIECE_BYTES_MIN, Math.floor(this.#bytes / PIECES));
  }

  /** Whether the bulk channel may send another piece. */
  get hasRoom(): boolean {
    const bulk = this.#unacked('bulk');
    return bulk < BYTES_MIN || bulk + this.#unacked('consensus') < this.#bytes;
  }

  get awaitsAck(): boolean {
    return this.#channels.consensus.marks.length + this.#channels.bulk.marks.length > 0;
  }

  /** Whether the bulk channel has delivered nothing for far longer than a piece takes. */
  isStuck(nowMs: number): boolean {
    const { marks, ackedMs } = this.#channels.bulk;
    return marks.length > 0 && nowMs - ackedMs > STUCK * this.#limits.electionTimeoutMs;
  }

  /** Whether the consensus channel may send these bytes. `isShared`: the bulk channel waits for room, too. */
  admits(bytes: number, isShared: boolean): boolean {
    return this.#unacked('consensus') + bytes <= (isShared ? BYTES_MIN : this.#consensusBytes);
  }

  /** Whether so much was sent since the last mark that the window would soon close without another one. */
  needsMark(channel: Channel): boolean {
    const { sent, marked } = this.#channels[channel];
    if (sent - marked < PIECE_BYTES_MIN) return false;
    return sent - marked >= (channel === 'bulk' ? this.pieceBytes : this.#consensusBytes / 4);
  }

  /** The newest mark of a channel that is not acknowledged. */
  lastMark(channel: Channel): Pick<Mark, 'id' | 'sentMs' | 'settled'> | undefined {
    return this.#channels[channel].marks.at(-1);
  }

  /** Call this before the window is asked for room after a pause. The link may have changed meanwhile. */
  age(nowMs: number): void {
    if (nowMs - this.#measuredMs > RATE_LIFE * this.#limits.electionTimeoutMs) this.#bytesPerMs = 0;
  }

  sent(channel: Channel, bytes: number, nowMs: number): void {
    const positions = this.#channels[channel];
    if (positions.sent === positions.acked) positions.ackedMs = nowMs;
    positions.sent += bytes;
  }

  marked(channel: Channel, id: number, nowMs: number, settled: Mark['settled']): void {
    const positions = this.#channels[channel];
    const { sent: upTo, acked, ackedMs } = positions;
    positions.marks.push({ id, upTo, sentMs: nowMs, acked, ackedMs, isAlone: !this.awaitsAck, settled });
    positions.marked = upTo;
  }

  /** Something has taken so long to the peer and back. */
  timed(roundTripMs: number): void {
    this.#shortestMs = Math.min(this.#shortestMs, roundTripMs);
  }

  /** A channel keeps its order, so everything before that mark has arrived or is lost. */
  acknowledged(id: number, nowMs: number): void {
    for (const positions of Object.values(this.#channels)) {
      const passed = positions.marks.splice(0, positions.marks.findIndex((mark) => mark.id === id) + 1);
      const mark = passed.at(-1);
      if (mark === undefined) continue;
      positions.acked = mark.upTo;
      positions.ackedMs = nowMs;
      this.#measure(mark, nowMs);
      for (const each of passed) each.settled(each !== mark);
    }
  }

  /** A sample of the rate is never too high, but it is too low if there was little to send. So only a late one lowers it. */
  #measure({ upTo, sentMs, acked, ackedMs, isAlone }: Mark, nowMs: number): void {
    const tookMs = nowMs - sentMs;
    const expectedMs = this.#roundTripMs;
    const isLate = tookMs > LATE * expectedMs;
    // If even the smallest window takes too long, the route has become longer.
    const isBase = isAlone || (tookMs > expectedMs && this.#bytes <= BYTES_MIN);
    this.#baseMs = isBase ? tookMs : Math.min(this.#baseMs, tookMs);
    this.timed(tookMs);
    const sample = (upTo - acked) / Math.max(1, nowMs - ackedMs);
    this.#bytesPerMs = Math.max(sample, this.#bytesPerMs * (isLate ? expectedMs / tookMs : 1));
    this.#measuredMs = nowMs;
  }

  /** How long a round trip takes while the window is full. */
  get #roundTripMs(): number {
    const { electionTimeoutMs } = this.#limits;
    const queueMs = QUEUE_SHARE * electionTimeoutMs + QUEUE_GROWTH * this.#baseMs;
    return Math.min(this.#baseMs + queueMs, ROUND_TRIP_SHARE * electionTimeoutMs);
  }

  get #bytes(): number {
    return Math.min(Math.max(BYTES_MIN, this.#bytesPerMs * this.#roundTripMs), BYTES_MAX.bulk);
  }

  get #consensusBytes(): number {
    return this.#shortestMs > NEAR_MS ? BYTES_MIN : Math.min(this.#bytes, BYTES_MAX.consensus);
  }

  #unacked(channel: Channel): number {
    const { sent, acked } = this.#channels[channel];
    return sent - acked;
  }
}
