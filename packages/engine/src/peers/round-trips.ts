/** Measures the time from each heartbeat to its answer. */

import type { Telemetry } from '../api/telemetry.ts';

interface Link {
  readonly labels: { readonly peer: string };
  /** Heartbeats without an answer, oldest first. */
  readonly sent: { readonly seq: number; readonly atMs: number }[];
  lastMs: number | undefined;
}

/** Some seconds of heartbeats. A peer that takes longer to answer is down. */
const UNANSWERED_MAX = 64;

export class RoundTrips {
  readonly #telemetry: Pick<Telemetry, 'observe'>;
  readonly #links = new Map<number, Link>();

  constructor(telemetry: Pick<Telemetry, 'observe'>) {
    this.#telemetry = telemetry;
  }

  sent(nodeId: number, seq: number, atMs: number): void {
    const link = this.#links.get(nodeId) ?? { labels: { peer: String(nodeId) }, sent: [], lastMs: undefined };
    this.#links.set(nodeId, link);
    if (link.sent.push({ seq, atMs }) > UNANSWERED_MAX) link.sent.shift();
  }

  answered(nodeId: number, seq: number, atMs: number): void {
    const link = this.#links.get(nodeId);
    const at = link?.sent.findIndex((each) => each.seq === seq) ?? -1;
    if (link === undefined || at < 0) return;
    link.lastMs = atMs - link.sent[at]!.atMs;
    link.sent.splice(0, at + 1);
    this.#telemetry.observe('gaios_peer_round_trip_seconds', link.lastMs / 1000, link.labels);
  }

  /** Undefined: the peer has not answered yet. */
  lastMs(nodeId: number): number | undefined {
    return this.#links.get(nodeId)?.lastMs;
  }

  forget(nodeId: number): void {
    this.#links.delete(nodeId);
  }
}
