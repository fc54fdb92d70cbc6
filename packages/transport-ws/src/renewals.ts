/**
 * Replaces the connections that were made with earlier certificates. TLS checks certificates only in its handshake. So
 * a peer would otherwise never see a renewed certificate, and an authority that was removed from `ca` would stay in
 * force.
 *
 * The new connection is made before the old one is closed. If it cannot be made, the old connection stays, since a bad
 * renewal must not cause an outage. The exception is the removal of an authority, after which the old connection is
 * closed in any case.
 */

import type { Connection } from './connection.ts';
import type { Link } from './link.ts';
import type { TransportTls, TransportTuning } from './options.ts';

interface Made {
  readonly tls: TransportTls;
  redialledMs: number;
  /** When the connection was first found to rely on an authority that may have been removed. */
  distrustedMs?: number;
}

export class Renewals {
  readonly #tuning: TransportTuning;
  readonly #made = new WeakMap<Connection, Made>();

  constructor(tuning: TransportTuning) {
    this.#tuning = tuning;
  }

  add(connection: Connection, tls: TransportTls | undefined): void {
    if (tls) this.#made.set(connection, { tls, redialledMs: -Infinity });
  }

  isOutdated(connection: Connection, current: TransportTls | undefined): boolean {
    return (this.#made.get(connection)?.tls ?? current) !== current;
  }

  /** Replaces the link's connection if it was made with earlier certificates. Call this at short intervals. */
  sweep(link: Link, current: TransportTls, nowMs: number): void {
    const { active } = link;
    const made = active && this.#made.get(active);
    if (!made || made.tls === current || nowMs - made.redialledMs < this.#tuning.backoffMaxMs) return;
    if (dropsAuthority(made.tls, current)) made.distrustedMs ??= nowMs;
    if (nowMs - (made.distrustedMs ?? nowMs) >= this.#tuning.handshakeTimeoutMs) {
      // Close with a code that is not a refusal, so that the peer dials again at once. The new handshake decides
      // whether the peer is still trusted.
      active.close('goingAway', 'the authorities have changed');
      return;
    }
    made.redialledMs = nowMs;
    link.renew();
  }
}

function dropsAuthority(before: TransportTls, after: TransportTls): boolean {
  const kept = new Set(authoritiesOf(after));
  return authoritiesOf(before).some((authority) => !kept.has(authority));
}

function authoritiesOf({ ca }: TransportTls): string[] {
  const text = ca.toString().replaceAll(/\s/g, '');
  return text.match(/(?<=CERTIFICATE-----)[^-]+(?=-----END)/g) ?? [];
}
