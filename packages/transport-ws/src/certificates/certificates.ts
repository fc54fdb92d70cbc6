/**
 * Checks the TLS certificate of this node at the start and when its files change, and warns before it expires.
 * Connections outlive their certificates, so an expiry would otherwise show only at the next restart, as an outage.
 */

import type { X509Certificate } from 'node:crypto';
import type { Clock, PeerAddress, Timer } from '@gaios/sm-base';
import { formatDate, invalidOptions, parseDate } from '@gaios/sm-base/internal';
import { namesNode } from '../tls.ts';
import type { TlsSource } from './tls-source.ts';
import { certificatesOf } from './pem.ts';
import { TlsReloader, type Log, type Reading } from './tls-files.ts';
import { whyTlsRefuses } from './self-test.ts';
import type { TlsFiles, TlsOptions } from './types.ts';

const DAY_MS = 86_400_000;
/**
 * The node warns this long before a certificate expires. For a short-lived certificate, it warns only in the last
 * quarter of its life. Renewal tools act earlier than that.
 */
const WARN_MS = 30 * DAY_MS;
const WARN_SHARE = 1 / 4;
const CHECK_EVERY_MS = 60_000;
/** The extended key usages `serverAuth` and `clientAuth` (RFC 5280 section 4.2.1.12). */
const USAGES = ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2'];

interface Chain {
  /** The certificate of this node, and those of its issuers as far as they are known. */
  readonly certificates: readonly [X509Certificate, ...X509Certificate[]];
  readonly isTrusted: boolean;
  /** Why the handshake of the self-test has failed. */
  readonly refusal?: string | undefined;
}

/** The options of a node that decide what its certificate must prove. */
interface CertificateOptions {
  readonly nodeId?: number | undefined;
  readonly nodes?: readonly PeerAddress[] | undefined;
  readonly secret?: unknown;
  readonly ports?: { readonly transport?: unknown } | undefined;
}

export class OwnCertificate {
  readonly #reloader: TlsReloader;
  readonly #node: PeerAddress | undefined;
  readonly #isShownToPeers: boolean;
  readonly #hasSecret: boolean;
  readonly #clock: Clock;
  #chain: Chain;
  /** When each current warning was last logged. */
  #warnedMs = new Map<string, number>();
  #timer: Timer | undefined;

  /**
   * Reads and checks the certificate. @throws GaiosError INVALID_OPTIONS if it cannot be read or used, has expired, or
   * does not name the node
   */
  constructor(
    tls: TlsOptions | TlsFiles,
    { nodeId, nodes, secret, ports }: CertificateOptions,
    clock: Clock,
  ) {
    // If the user supplies a transport, no peer sees this certificate.
    this.#isShownToPeers = ports?.transport === undefined;
    // With `discover` there are no `nodes`, and the transport checks the names when it knows its address.
    this.#node = this.#isShownToPeers ? nodes?.find((node) => node.nodeId === nodeId) : undefined;
    this.#hasSecret = secret !== undefined;
    this.#clock = clock;
    this.#reloader = new TlsReloader(tls, clock, (next) => this.#renew(next));
    this.#chain = this.#checked(this.#reloader.current);
  }

  get tls(): TlsSource {
    return this.#reloader;
  }

  /** The earliest time at which any certificate of the chain expires, ms since 1970. */
  get expiresMs(): number {
    return Math.min(...this.#chain.certificates.map(endOf));
  }

  /**
   * The warnings about the certificate for the operator. They do not prevent a start, since the peers may have other
   * clocks and authorities.
   */
  get notices(): string[] {
    const { notice } = this.#reloader;
    return notice === undefined ? this.#warnings : [...this.#warnings, notice];
  }

  get gauges(): Reading[] {
    return this.#reloader.gauges('peers');
  }

  /** Starts to watch the certificate files for changes. Logs each warning when it appears, and again every day. */
  watch(log: Log): void {
    this.#reloader.watch(log);
    this.#warn(log);
    void this.#tried(this.#reloader.current).then((chain) => {
      this.#chain = chain;
      return this.#timer && this.#warn(log);
    });
  }

  stop(): void {
    this.#reloader.stop();
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  get #warnings(): string[] {
    const nowMs = this.#clock.wallMs();
    const remedy = this.#reloader.hasFiles ? 'renew it' : 'renew it and restart this node';
    const lines = this.#chain.certificates.flatMap((each, at) => {
      const [startMs, endMs] = [parseDate(each.validFrom), endOf(each)];
      if (endMs - nowMs > Math.min(WARN_MS, (endMs - startMs) * WARN_SHARE)) return [];
      return `${this.#expiry(each, at)}: ${remedy}, since no connection can be opened with an expired one`;
    });
    if (this.#hasSecret)
      lines.push('this node accepts the secret in place of TLS: remove `secret` when all nodes have `tls`');
    return [...lines, ...this.#doubts(this.#chain)];
  }

  #warn(log: Log): void {
    const nowMs = this.#clock.monotonicMs();
    const next = new Map<string, number>();
    for (const warning of this.#warnings) {
      const lastMs = this.#warnedMs.get(warning) ?? -Infinity;
      const isDue = nowMs - lastMs >= DAY_MS;
      if (isDue) log('warn', warning);
      next.set(warning, isDue ? nowMs : lastMs);
    }
    this.#warnedMs = next;
    this.#timer?.cancel();
    this.#timer = this.#clock.setTimer(CHECK_EVERY_MS, () => this.#warn(log));
  }

  #checked(tls: TlsOptions): Chain {
    const chain = chainOf(tls);
    const [own] = chain.certificates;
    const problems = chain.certificates.flatMap((each, at) =>
      endOf(each) < this.#clock.wallMs() ? this.#expiry(each, at) : [],
    );
    const node = this.#node;
    if (node !== undefined && !namesNode(own, { nodeId: node.nodeId, addresses: [node.address] })) {
      const byHost = `or have no gaios:// URI and name the host of ${node.address}, without a wildcard`;
      problems.unshift(`must name this node as URI:gaios://node/${node.nodeId}, ${byHost}`);
    }
    const value = own.subjectAltName ?? '';
    if (problems.length > 0)
      throw invalidOptions(problems.map((problem) => ({ option: 'tls.cert', value, problem })));
    return chain;
  }

  /**
   * Accepts a renewed certificate, or throws if peers might refuse it for a reason that the current one does not have.
   * This is stricter than at the start, since the node can keep the current certificate.
   */
  async #renew(next: TlsOptions): Promise<void> {
    const chain = await this.#tried(next, this.#checked(next));
    const known = this.#doubts(this.#chain);
    const doubts = this.#doubts(chain).filter((doubt) => !known.includes(doubt));
    if (doubts.length > 0) throw new Error(doubts.join('; '));
    this.#chain = chain;
  }

  /**
   * Runs a TLS handshake with the certificate as a self-test, and adds any refusal to the chain. The test is skipped if
   * `#doubts` already knows a problem, which is described better than OpenSSL would, and may go away with time.
   */
  async #tried(tls: TlsOptions, chain = this.#chain): Promise<Chain> {
    if (!this.#isShownToPeers || this.#doubts(chain).length > 0) return chain;
    return { ...chain, refusal: await whyTlsRefuses(tls) };
  }

  /** Returns the reasons why peers will probably refuse the certificate. */
  #doubts({ certificates, isTrusted, refusal }: Chain): string[] {
    const lines = certificates.flatMap((each, at) => {
      const startMs = parseDate(each.validFrom);
      return this.#clock.wallMs() < startMs
        ? `${nameOf(each, at)} is not valid before ${formatDate(startMs)}`
        : [];
    });
    if (!isTrusted)
      lines.push(
        'the certificate of this node is not signed by `tls.ca`: peers with the same `ca` refuse it',
      );
    // Despite its name, `keyUsage` is the extended key usage. A certificate without one may be used for anything.
    const usages = certificates[0].keyUsage ?? USAGES;
    if (this.#isShownToPeers && !USAGES.every((usage) => usages.includes(usage)))
      lines.push(
        'the certificate of this node needs the usages serverAuth and clientAuth, since nodes dial each other',
      );
    if (refusal !== undefined)
      lines.push(`TLS refuses the certificate of this node ${refusal}: issue a new one (docs/security.md)`);
    return lines;
  }

  #expiry(certificate: X509Certificate, at: number): string {
    const endMs = endOf(certificate);
    const verb = endMs < this.#clock.wallMs() ? 'expired' : 'expires';
    return `${nameOf(certificate, at)} ${verb} at ${formatDate(endMs)}`;
  }
}

/** Names a certificate for a message. `at` is its position in the chain. */
const nameOf = ({ subject }: X509Certificate, at: number): string =>
  at === 0 ? 'the certificate of this node' : `the certificate of the authority ${JSON.stringify(subject)}`;

const endOf = ({ validTo }: X509Certificate): number => parseDate(validTo);

const chainOf = (tls: TlsOptions): Chain => {
  const [own, ...intermediates] = certificatesOf(tls, 'cert');
  const authorities = certificatesOf(tls, 'ca');
  const certificates = [own, ...issuersOf(own, [...authorities, ...intermediates])] as const;
  const isTrusted = certificates.some((each) => authorities.some(({ raw }) => raw.equals(each.raw)));
  return { certificates, isTrusted };
};

/**
 * Returns the chain of a certificate's issuers among `others`. A renewed authority may be listed twice, and then the
 * certificate that expires later is used.
 */
const issuersOf = (certificate: X509Certificate, others: readonly X509Certificate[]): X509Certificate[] => {
  const hasIssued = (issuer: X509Certificate): boolean =>
    certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
  const [issuer] = others.filter(hasIssued).toSorted((a, b) => endOf(b) - endOf(a));
  if (issuer === undefined || hasIssued(certificate)) return [];
  const rest = others.filter((each) => each !== issuer);
  return [issuer, ...issuersOf(issuer, rest)];
};
