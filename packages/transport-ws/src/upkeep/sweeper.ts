/** Pings the connections to all peers, and replaces or closes those that are silent or outdated. One timer serves all. */

import type { Clock } from '@gaios/sm-base';
import type { Timer } from '@gaios/sm-base';
import type { Connection } from '../connection.ts';
import type { Credentials } from '../credentials.ts';
import type { TransportTuning } from '../options.ts';
import type { Peer } from '../peer.ts';
import type { Renewals } from '../renewals.ts';

interface SweeperParts {
  readonly clock: Clock;
  readonly tuning: TransportTuning;
  readonly peers: ReadonlyMap<number, Peer>;
  readonly credentials: Credentials;
  readonly renewals: Renewals;
  readonly isClosing: () => boolean;
  /** Called for each peer once in each ping interval, also if it has no connection. */
  readonly pinged: (peer: Peer) => void;
}

/** How many sweeps run within `redialAfterMs`. That sets the precision with which silence is measured. */
const sweepsPerRedial = 8;
/**
 * Once this share of the interval between sweeps has passed, sending a heartbeat triggers the next sweep early (see
 * `hurry`).
 */
const earlySweepShare = 3 / 4;

export class Sweeper {
  readonly #parts: SweeperParts;
  readonly #clock: Clock;
  readonly #tuning: TransportTuning;
  #timer: Timer | undefined;
  #sweptMs = 0;
  #pingedMs = 0;

  constructor(parts: SweeperParts) {
    this.#parts = parts;
    this.#clock = parts.clock;
    this.#tuning = parts.tuning;
  }

  start(): void {
    this.#pingedMs = this.#clock.monotonicMs();
    this.#schedule();
  }

  stop(): void {
    this.#timer?.cancel();
  }

  /** Sets the timer for the next sweep. */
  #schedule(): void {
    this.#sweptMs = this.#clock.monotonicMs();
    this.#timer = this.#clock.setTimer(this.#sweepEveryMs, () => this.#sweep());
  }

  get #sweepEveryMs(): number {
    return Math.min(this.#tuning.pingIntervalMs, this.#tuning.redialAfterMs / sweepsPerRedial);
  }

  /** Moves a sweep that is nearly due into this turn of the event loop, so that an idle process need not wake for it. */
  hurry(): void {
    const clock = this.#clock;
    const isNearlyDue = clock.monotonicMs() - this.#sweptMs >= earlySweepShare * this.#sweepEveryMs;
    if (this.#timer === undefined || !isNearlyDue) return;
    this.#timer.cancel();
    this.#timer = undefined;
    // Defer the sweep, because it calls the node's handlers, which must not run within a send.
    clock.defer(() => this.#sweep());
  }

  #sweep(): void {
    const { peers, credentials, renewals, isClosing, pinged } = this.#parts;
    this.#timer = undefined;
    if (isClosing()) return;
    const nowMs = this.#clock.monotonicMs();
    // A sweep that is very late means that this process was suspended. The peers' silence then does not count, since
    // their messages are waiting in sockets that were not read yet.
    const late = nowMs - this.#sweptMs > this.#tuning.pingIntervalMs * 2;
    const pings = nowMs - this.#pingedMs >= this.#tuning.pingIntervalMs;
    if (pings) this.#pingedMs = nowMs;
    const { tls } = credentials;
    for (const peer of peers.values()) {
      for (const { active } of peer.links) {
        if (!active) continue;
        if (late) active.forgiveSilence(nowMs);
        if (nowMs - active.heard(nowMs) > this.#tuning.silenceMaxMs) this.#endSilent(active);
        else if (pings) active.ping();
      }
      peer.redialIfSilent(nowMs);
      if (pings) pinged(peer);
      if (tls) for (const link of peer.links) renewals.sweep(link, tls, nowMs);
    }
    this.#schedule();
  }

  #endSilent(connection: Connection): void {
    connection.close('silent', `nothing was received for ${this.#tuning.silenceMaxMs} ms`);
    // A silent peer would not answer the close frame either.
    connection.terminate();
  }
}
