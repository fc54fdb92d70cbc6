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
  /** The round trip without a queue. */
  shortestMs: number;
  /** When an answer last came in time, and when one last came late. */
  inTimeAtMs: number;
  lateAtMs: number;
}

/** Some seconds of heartbeats. A peer that takes longer to answer is down. */
const UNANSWERED_MAX = 64;
/** A round trip is late if it exceeds one and a half of the shortest, as with a full window, by this share of the election timeout. */
const LATE_SHARE = 1 / 4;
/** If all answers are late for this many election timeouts, the route has become longer. */
const REROUTED_TIMEOUTS = 10;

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
      lateAtMs: -Infinity,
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
    if (this.isLate(nodeId, 0)) route.lateAtMs = atMs;
    else route.inTimeAtMs = atMs;
  }

  /** Undefined: the peer has not answered yet. */
  lastMs(nodeId: number): number | undefined {
    return this.#routes.get(nodeId)?.lastMs;
  }

  /** Whether the peer's last answer was late, or an answer is late for which this node has waited so long. */
  isLate(nodeId: number, waitedMs: number): boolean {
    const { lastMs = 0, shortestMs = Infinity } = this.#routes.get(nodeId) ?? {};
    return Math.max(lastMs, waitedMs) > 1.5 * shortestMs + LATE_SHARE * this.#limits.electionTimeoutMs;
  }

  /** Whether an answer of the peer was late within the last election timeout. */
  wasLate(nodeId: number, nowMs: number): boolean {
    return nowMs - (this.#routes.get(nodeId)?.lateAtMs ?? -Infinity) < this.#limits.electionTimeoutMs;
  }

  forget(nodeId: number): void {
    this.#routes.delete(nodeId);
  }
}
