/**
 * Measures the time from each heartbeat to its answer, and knows which round trips are late. A heartbeat waits behind all that
 * is in its connection, so a late one shows a queue in the network.
 */

import type { Telemetry } from '../api/telemetry.ts';

interface Route {
  readonly labels: { readonly peer: string };
  /** Heartbeats without an answer, oldest first. */
  readonly sent: { readonly seq: number; readonly atMs: number }[];
  lastMs: number | undefined;
  /** The shortest round trip on this route, which is taken as the round trip without any queueing. */
  shortestMs: number;
  /** When an answer last came in time. */
  inTimeAtMs: number;
  /** A moving average of the share of the answers that are late. */
  lateShare: number;
}

/**
 * The most unanswered heartbeats that are remembered for a peer. They cover some seconds, and a peer that takes longer
 * to answer is down.
 */
const UNANSWERED_MAX = 64;
/** A round trip is late if it exceeds the shortest by this share of the election timeout. */
const QUEUE_SHARE = 1 / 8;
/**
 * A peer counts as often late if more than `share` of its recent answers were late. The average covers about the last
 * `answers` answers.
 */
const OFTEN = { share: 1 / 3, answers: 10 };
/**
 * A delay that has lasted this many election timeouts is not expected to end soon, and even a preferred leader gives up
 * the lead.
 */
export const LASTING_TIMEOUTS = 12;
/**
 * If all answers are late for this many election timeouts, the route is taken to have become longer, and the delay
 * counts as normal from then on. The value exceeds `LASTING_TIMEOUTS`, so that a preferred leader has time to give up
 * first.
 */
const REROUTED_TIMEOUTS = LASTING_TIMEOUTS + 10;

export class RoundTrips {
  readonly #telemetry: Pick<Telemetry, 'observe'>;
  readonly #limits: { readonly electionTimeoutMs: number };
  readonly #routes = new Map<number, Route>();

  constructor(telemetry: Pick<Telemetry, 'observe'>, limits: { readonly electionTimeoutMs: number }) {
    this.#telemetry = telemetry;
    this.#limits = limits;
  }

  sent(nodeId: number, seq: number, atMs: number): void {
    const route = this.#routes.get(nodeId) ?? {
      labels: { peer: String(nodeId) },
      sent: [],
      lastMs: undefined,
      shortestMs: Infinity,
      inTimeAtMs: -Infinity,
      lateShare: 0,
    };
    this.#routes.set(nodeId, route);
    if (route.sent.push({ seq, atMs }) > UNANSWERED_MAX) route.sent.shift();
  }

  answered(nodeId: number, seq: number, atMs: number): void {
    const route = this.#routes.get(nodeId);
    const at = route?.sent.findIndex((each) => each.seq === seq) ?? -1;
    if (route === undefined || at < 0) return;
    route.lastMs = atMs - route.sent[at]!.atMs;
    route.sent.splice(0, at + 1);
    this.#telemetry.observe('gaios_peer_round_trip_seconds', route.lastMs / 1000, route.labels);
    const isRerouted = atMs - route.inTimeAtMs > REROUTED_TIMEOUTS * this.#limits.electionTimeoutMs;
    if (isRerouted || route.lastMs < route.shortestMs) route.shortestMs = route.lastMs;
    const isLate = this.isLate(nodeId, 0);
    route.lateShare += (Number(isLate) - route.lateShare) / OFTEN.answers;
    if (!isLate) route.inTimeAtMs = atMs;
  }

  /** Returns the round trip of the last heartbeat that the peer has answered, or undefined if it has answered none. */
  lastMs(nodeId: number): number | undefined {
    return this.#routes.get(nodeId)?.lastMs;
  }

  /** The round trip to the farthest peer, without a queue. It is 0 if no peer has answered. */
  get farthestMs(): number {
    let farthestMs = 0;
    for (const { shortestMs } of this.#routes.values())
      if (shortestMs < Infinity) farthestMs = Math.max(farthestMs, shortestMs);
    return farthestMs;
  }

  /**
   * Whether the peer's last heartbeat answer was late, or an acknowledgement of values that has been outstanding for
   * `waitedMs` is late. Values get twice the time of a heartbeat, since TCP's slow start may hold them back for a round
   * trip.
   */
  isLate(nodeId: number, waitedMs: number): boolean {
    const { lastMs = 0, shortestMs = Infinity } = this.#routes.get(nodeId) ?? {};
    return Math.max(lastMs, waitedMs / 2) > shortestMs + QUEUE_SHARE * this.#limits.electionTimeoutMs;
  }

  isOftenLate(nodeId: number): boolean {
    return (this.#routes.get(nodeId)?.lateShare ?? 0) > OFTEN.share;
  }

  forget(nodeId: number): void {
    this.#routes.delete(nodeId);
  }
}
