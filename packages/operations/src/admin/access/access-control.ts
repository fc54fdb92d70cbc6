/**
 * Decides who may send which requests to the admin port (docs/security.md, "The admin port").
 *
 * - Plain text from the network: only the probes, and the metrics if they are public.
 * - `GET` requests: without `adminToken`, everybody who connects to a loopback address, and for public metrics, everybody.
 *   Otherwise the sender needs the token, or a proof as for `POST`. A request that a web site may have sent (hosts.ts)
 *   needs one of them, too.
 * - `POST` requests: only senders that prove that they belong to the cluster. This holds on loopback, too, since not
 *   everybody on the machine is an operator. The proof is either based on the secret of the nodes (proof.ts) or, with
 *   `tls`, a certificate of their authority that names a node or `URI:gaios://admin`. The token is not enough, because
 *   monitoring systems know it.
 */

import { createHash, timingSafeEqual, X509Certificate } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { TLSSocket } from 'node:tls';
import { NO_BYTES, type Clock, type PeerAddress, type Random } from '@gaios/sm-base';
import { isLoopbackIp, namesNode } from '@gaios/transport-ws';
import { provedPsk } from '@gaios/transport-ws/secrets/internal';
import type { NodeOptions } from '../../api/node-types.ts';
import { failure, type Answer } from '../answer.ts';
import { mayBeOfWebSite } from './hosts.ts';
import { PROOF_SCHEME, ProofChecker, type ProofVerdict } from './proof.ts';

export interface AccessOptions {
  readonly token?: string | undefined;
  /** The secret that the nodes share. */
  readonly secret?: NodeOptions['secret'];
  /** Whether the port speaks TLS, with the authority of the nodes. */
  readonly tls: boolean;
  /** Whether something else encrypts the network. */
  readonly encryptedNetwork?: boolean | undefined;
  /** Whether everybody may read the metrics, if there is no token. */
  readonly publicMetrics?: boolean | undefined;
  /** The host name of this machine. */
  readonly ownName: string;
  /** The addresses by whose hosts a certificate may name a node. */
  readonly nodesOnRecord?: (() => readonly PeerAddress[]) | undefined;
}

const NAMED = /^URI:gaios:\/\/(admin|node\/[1-9]\d{0,4})$/;

const REFUSALS: Readonly<Record<Exclude<ProofVerdict, 'proved'>, string>> = {
  absent: `a change needs \`authorization: ${PROOF_SCHEME} <challenge> <proof>\`, made with the secret of the nodes`,
  wrong:
    "the proof is wrong: it was made with a different secret, for a different request, or with another node's challenge",
  expired: 'the challenge has expired',
  used: 'the challenge has already been used',
};

/** These are answered at once, however busy the port is. */
export const PROBES: ReadonlySet<string> = new Set(['/live', '/ready']);

const PLAIN_TEXT =
  'this port answers plain HTTP only on loopback. Use the gaios command of the same version with --secret-file. For the console, use a tunnel to localhost, or the option tls. If something else encrypts the network, set the option encryptedNetwork';

/** The metrics have no values, but they name each command, and say how often it is called. */
const PRIVATE_METRICS =
  'off loopback, the metrics need the option adminToken, with tls or encryptedNetwork. To let everybody who reaches this port read them, set adminPublicMetrics in place of the token';

/** By the node's own end, since a proxy on this computer may forward from loopback to the address on the network. */
const isOverLoopback = ({ socket }: IncomingMessage): boolean => isLoopbackIp(socket.localAddress ?? '');

export class AccessControl {
  readonly #token: Buffer | undefined;
  readonly #checker: ProofChecker | undefined;
  readonly #options: AccessOptions;

  constructor(options: AccessOptions, clock: Pick<Clock, 'monotonicMs'>, random: Random) {
    const { token, secret } = options;
    this.#token = token === undefined ? undefined : digest(token);
    this.#checker = secret === undefined ? undefined : new ProofChecker(secret, clock, random);
    this.#options = options;
  }

  /** Returns undefined if this node accepts no proofs. */
  challenge(): string | undefined {
    return this.#checker?.challenge();
  }

  /** Comes before all other checks. Returns undefined if the connection is safe enough for that path. */
  refusesPlainText(request: IncomingMessage, path: string): Answer | undefined {
    if (request.socket instanceof TLSSocket || this.#options.encryptedNetwork === true) return undefined;
    if (PROBES.has(path) || this.#isPublic(path) || isOverLoopback(request)) return undefined;
    return failure(403, path === '/metrics' ? PRIVATE_METRICS : PLAIN_TEXT);
  }

  /** Returns undefined if the request is allowed. */
  refusesQuery(request: IncomingMessage): Answer | undefined {
    if (this.#token === undefined) return this.#refusesWithoutToken(request);
    if (this.#hasCertificate(request)) return undefined;
    const { authorization } = request.headers;
    const [, token = ''] = /^Bearer (.+)$/i.exec(authorization ?? '') ?? [];
    // Node reads headers as Latin-1, which its own clients send. Most others send UTF-8.
    for (const text of [token, Buffer.from(token, 'latin1').toString()])
      if (text.trim() !== '' && timingSafeEqual(digest(text), this.#token)) return undefined;
    if (this.#verdict(request, NO_BYTES) === 'proved') return undefined;
    return failure(401, 'this request needs `authorization: Bearer <adminToken>`');
  }

  /** Returns undefined if the request is allowed. */
  refusesChange(request: IncomingMessage, body: Uint8Array): Answer | undefined {
    if (this.#hasCertificate(request)) return undefined;
    if (this.#options.tls && this.#checker === undefined)
      return failure(403, 'a change needs a certificate that names a node or gaios://admin');
    if (this.#checker === undefined)
      return failure(
        403,
        'this node has neither `secret` nor `tls`, so it cannot authenticate anyone, and refuses all changes',
      );
    const verdict = this.#verdict(request, body);
    return verdict === 'proved' ? undefined : failure(401, REFUSALS[verdict]);
  }

  #isPublic(path: string | undefined): boolean {
    return path === '/metrics' && this.#options.publicMetrics === true && this.#token === undefined;
  }

  #refusesWithoutToken(request: IncomingMessage): Answer | undefined {
    if (provedPsk(request.socket) !== undefined) return undefined;
    const path = request.url?.split('?')[0];
    if (isOverLoopback(request) || this.#isPublic(path)) return this.#refusesHost(request);
    if (this.#hasCertificate(request) || this.#verdict(request, NO_BYTES) === 'proved') return undefined;
    if (path === '/metrics') return failure(401, PRIVATE_METRICS);
    return failure(
      401,
      'off loopback, this request needs the secret of the nodes, since this node has no adminToken',
    );
  }

  #refusesHost(request: IncomingMessage): Answer | undefined {
    if (!mayBeOfWebSite(request, this.#options.ownName) || this.#verdict(request, NO_BYTES) === 'proved')
      return undefined;
    // After a 401, the `gaios` command sends a proof.
    return failure(
      this.#checker === undefined ? 403 : 401,
      'without adminToken, this port does not answer to a public host name: use localhost or an IP address, or set adminToken',
    );
  }

  #hasCertificate({ socket }: IncomingMessage): boolean {
    if (!(socket instanceof TLSSocket) || !socket.authorized) return false;
    const { raw, subjectaltname = '' } = socket.getPeerCertificate() ?? {};
    if (raw === undefined) return false;
    // Node quotes names that contain a comma. None of ours does.
    if (subjectaltname.split(', ').some((name) => NAMED.test(name))) return true;
    const certificate = new X509Certificate(raw);
    const nodes = this.#options.nodesOnRecord?.() ?? [];
    return nodes.some(({ nodeId, address }) => namesNode(certificate, { nodeId, addresses: [address] }));
  }

  #verdict({ method = '', url = '', headers }: IncomingMessage, body: Uint8Array): ProofVerdict {
    return this.#checker?.check(headers.authorization, { method, path: url, body }) ?? 'absent';
  }
}

/**
 * Digests have equal lengths, as `timingSafeEqual` requires. A header cannot carry the newline or the byte order mark of
 * a token's file, so they do not count.
 */
const digest = (token: string): Buffer => createHash('sha256').update(token.trim()).digest();
