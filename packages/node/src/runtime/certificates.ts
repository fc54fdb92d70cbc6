/**
 * Checks the TLS certificate of this node at the start, and warns before it expires. Connections outlive their
 * certificates, so an expiry would otherwise show only at the next restart, as an outage.
 */

import { X509Certificate } from 'node:crypto';
import type { Clock, Timer } from '@gaios/sm-base';
import { formatDate, parseDate } from '../adapters/dates.ts';
import type { TlsOptions } from '../api/types.ts';
import { invalidOptions } from '../api/options.ts';

const DAY_MS = 86_400_000;
/** The warning begins this long before the end, or with the last quarter of a shorter life; tools renew before that. */
const WARN_MS = 30 * DAY_MS;
const WARN_SHARE = 1 / 4;
const CHECK_EVERY_MS = 60_000;
const PEM = /-----BEGIN ([A-Z0-9 ]*CERTIFICATE)-----[^-]+-----END \1-----/g;

export class OwnCertificate {
  /** The certificate of this node, and those of its issuers as far as they are known. */
  readonly #chain: readonly X509Certificate[];
  readonly #isTrusted: boolean;
  readonly #clock: Clock;
  #timer: Timer | undefined;

  /**
   * @param nodeId the node that it must name; undefined if only the admin port uses it
   * @throws GaiosError INVALID_OPTIONS if it cannot be read, has expired, or does not name the node
   */
  constructor(tls: TlsOptions, nodeId: number | undefined, clock: Clock) {
    const [own, ...intermediates] = read(tls, 'cert');
    const authorities = read(tls, 'ca');
    this.#chain = chainOf(own, [...authorities, ...intermediates]);
    this.#isTrusted = this.#chain.some((each) => authorities.some(({ raw }) => raw.equals(each.raw)));
    this.#clock = clock;
    const uri = `URI:gaios://node/${nodeId}`;
    const names = own.subjectAltName ?? '';
    const problems = [
      ...(nodeId === undefined || names.split(', ').includes(uri) ? [] : [`must name this node as ${uri}`]),
      ...this.#chain.filter((each) => endOf(each) < clock.wallMs()).map((each) => this.#expiry(each)),
    ];
    if (problems.length > 0)
      throw invalidOptions(problems.map((problem) => ({ option: 'tls.cert', value: names, problem })));
  }

  /** When the first certificate of the chain expires, ms since 1970. */
  get expiresMs(): number {
    return Math.min(...this.#chain.map(endOf));
  }

  /** For people. What is listed here does not prevent a start: the peers may have other clocks and authorities. */
  get notices(): string[] {
    const nowMs = this.#clock.wallMs();
    const lines = this.#chain.flatMap((each) => {
      const [startMs, endMs] = [parseDate(each.validFrom), endOf(each)];
      if (nowMs < startMs) return `${this.#name(each)} is not valid before ${formatDate(startMs)}`;
      if (endMs - nowMs > Math.min(WARN_MS, (endMs - startMs) * WARN_SHARE)) return [];
      return `${this.#expiry(each)}: renew it and restart this node, since no connection can be opened with an expired one`;
    });
    if (!this.#isTrusted)
      lines.push(
        'the certificate of this node is not signed by `tls.ca`: peers with the same `ca` refuse it',
      );
    return lines;
  }

  /** Passes on each notice when it appears, and again every day. */
  watch(warn: (notice: string) => void, warnedMs: ReadonlyMap<string, number> = new Map()): void {
    const nowMs = this.#clock.monotonicMs();
    const next = new Map<string, number>();
    for (const notice of this.notices) {
      const lastMs = warnedMs.get(notice) ?? -Infinity;
      const isDue = nowMs - lastMs >= DAY_MS;
      if (isDue) warn(notice);
      next.set(notice, isDue ? nowMs : lastMs);
    }
    this.#timer = this.#clock.setTimer(CHECK_EVERY_MS, () => this.watch(warn, next));
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #expiry(certificate: X509Certificate): string {
    const endMs = endOf(certificate);
    const verb = endMs < this.#clock.wallMs() ? 'expired' : 'expires';
    return `${this.#name(certificate)} ${verb} at ${formatDate(endMs)}`;
  }

  #name(certificate: X509Certificate): string {
    if (certificate === this.#chain[0]) return 'the certificate of this node';
    return `the certificate of the authority ${JSON.stringify(certificate.subject)}`;
  }
}

const endOf = ({ validTo }: X509Certificate): number => parseDate(validTo);

const read = (tls: TlsOptions, field: 'ca' | 'cert'): [X509Certificate, ...X509Certificate[]] => {
  const [first = '', ...others] = tls[field].toString().match(PEM) ?? [];
  try {
    return [new X509Certificate(first), ...others.map((pem) => new X509Certificate(pem))];
  } catch (error) {
    const problem = `is not a certificate: ${(error as Error).message}`;
    throw invalidOptions([{ option: `tls.${field}`, value: 'a PEM text', problem }]);
  }
};

/** An authority that was renewed may be there twice. The later one counts. */
const chainOf = (certificate: X509Certificate, others: readonly X509Certificate[]): X509Certificate[] => {
  const hasIssued = (issuer: X509Certificate): boolean =>
    certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
  const [issuer] = others.filter(hasIssued).toSorted((a, b) => endOf(b) - endOf(a));
  if (issuer === undefined || hasIssued(certificate)) return [certificate];
  return [
    certificate,
    ...chainOf(
      issuer,
      others.filter((each) => each !== issuer),
    ),
  ];
};
