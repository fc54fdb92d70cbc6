/**
 * The `DiscoveryNetwork` of a transport, over which nodes with `discover` ask each other questions before they are
 * peers. Each question has its own connection, under a different URL path than connections between peers. After the
 * usual handshake, each side sends one frame. A node without `discover` answers that it does not serve that path.
 */

import { randomBytes, X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import { formatAddress, GaiosError, parseAddress, type Clock } from '@gaios/sm-base';
import type { DiscoveryNetwork, DiscoveryOptions } from '@gaios/sm-base/internal';
import type { Resolver } from '@gaios/sm-base/internal';
import type { WebSocket } from 'ws';
import { Connection, type Closed, type ConnectionOwner } from './connection.ts';
import { provingWith, stillFitting, type Credential, type Credentials } from './credentials.ts';
import { Dial } from './dial.ts';
import { Handshake } from './handshake.ts';
import { protocolVersions } from './hello.ts';
import { canonicalIp, interfaceIps, resolveAll, sourceFor, SrvResolver } from './hosts.ts';
import { isSecured, type TransportOptions, type TransportTuning } from './options.ts';
import type { Mismatch } from './secrets/psk.ts';
import { questionPath } from './socket-options.ts';
import { certified, hasOwnUri, namesNode, whyNoNode } from './tls.ts';

/** The parts of the transport that discovery shares with the connections between peers. */
export interface QuestionParts {
  readonly options: TransportOptions;
  readonly tuning: TransportTuning;
  readonly clock: Clock;
  readonly credentials: Credentials;
  readonly resolver: Resolver;
  readonly listen: (address: string) => Promise<void>;
  readonly peerAddresses: () => readonly string[];
  readonly onTurnedAway: () => void;
  readonly onHandshakeFailed: ConnectionOwner['onClosed'];
}

/** The result of an attempt in which the other side did not have the credential that was tried. */
interface Unfit {
  readonly failure: Mismatch | 'auth';
  readonly reason: string;
}

const messageBytesMax = 64 * 1024;
/** How many addresses `#asked` remembers. It is more than the option `discover` may yield. */
const askedMax = 1_024;
/**
 * The placeholder identity in the hello of a question. It names no real node, so it tells a stranger nothing. Its
 * `kind` keeps it from being taken for the hello of a peer.
 */
const noId = '0'.repeat(32);
const nobody = { kind: 'discovery', nodeId: 1, storageId: noId, boot: 1, commits: 0, session: noId } as const;

const refusalOf = (reason: string): string => `it refuses this node: ${reason}`;

export class Questions implements DiscoveryNetwork {
  readonly resolveSrv = (name: string): Promise<string[]> => this.#srv.resolve(name);
  readonly sourceFor = sourceFor;
  readonly #srv = new SrvResolver();
  readonly #options: DiscoveryOptions;
  readonly #parts: QuestionParts;
  /** For each exchange under way, the function that ends it. Oldest first. */
  readonly #incoming = new Set<() => void>();
  readonly #outgoing = new Set<() => void>();
  /**
   * The addresses that this node has asked, the latest last. A certificate for one of their hosts is accepted as a
   * node's certificate.
   */
  readonly #asked = new Set<string>();
  /**
   * The DNS lookups under way, by host. They are shared, because the system cannot cancel a lookup, and repeats would
   * pile up in libuv's thread pool.
   */
  readonly #lookups = new Map<string, Promise<string[]>>();
  /**
   * This computer's IP addresses, cached for the one turn in which all discovered addresses are checked. Listing them
   * is slow on a container host with hundreds of interfaces.
   */
  #ownIps: readonly string[] | undefined;
  #answer: (question: string) => string = () => '';
  #isClosed = false;

  constructor(options: DiscoveryOptions, parts: QuestionParts) {
    this.#options = options;
    this.#parts = parts;
  }

  resolve(host: string): Promise<string[]> {
    const lookup = this.#lookups.get(host) ?? resolveAll(host).finally(() => this.#lookups.delete(host));
    this.#lookups.set(host, lookup);
    return lookup;
  }

  isOwn(ip: string): boolean {
    if (this.#ownIps === undefined) void Promise.resolve().then(() => (this.#ownIps = undefined));
    return (this.#ownIps ??= interfaceIps()).includes(canonicalIp(ip));
  }

  async listen(address: string, answer: (question: string) => string): Promise<void> {
    this.#answer = answer;
    await this.#parts.listen(address);
    this.#checkCertificate(this.#options.address ?? address);
  }

  async ask(address: string, question: string, timeoutMs: number): Promise<string | undefined> {
    const { clock, credentials } = this.#parts;
    const endMs = clock.monotonicMs() + timeoutMs;
    this.#asked.delete(address);
    for (const oldest of this.#asked.add(address))
      if (this.#asked.size > askedMax) this.#asked.delete(oldest);
    for (let left: readonly Credential[] = credentials.forDialling(); ;) {
      const answer = await this.#askOnce(address, question, { credential: left[0]!, endMs });
      if (typeof answer !== 'object') return answer;
      left = stillFitting(left.slice(1), answer.failure);
      if (left.length === 0) throw new GaiosError('UNAVAILABLE', answer.reason);
    }
  }

  /**
   * Answers a question on an incoming connection. At most `handshakesMax` such exchanges run at once, and a further one
   * ends the oldest.
   */
  accept(ws: WebSocket, socket: Socket, credential: Credential): void {
    const { tuning, clock, onTurnedAway, onHandshakeFailed } = this.#parts;
    const connection = this.#connection(ws, socket, credential, undefined, {
      onUp: () => {},
      onPayload: (_, question) => {
        try {
          connection.send(Buffer.from(this.#answer(question.toString())));
          connection.close('goingAway', 'answered');
        } catch {
          connection.close('refused', 'the node has failed to answer');
        }
      },
      onClosed: (gone, closed) => (gone.wasUp ? undefined : onHandshakeFailed(gone, closed)),
    });
    const end = (): void => {
      timer.cancel();
      this.#incoming.delete(end);
      ws.terminate();
    };
    const timer = clock.setTimer(tuning.handshakeTimeoutMs, end);
    ws.on('close', end);
    const [oldest] = this.#incoming.add(end);
    if (this.#incoming.size <= tuning.handshakesMax) return;
    onTurnedAway();
    oldest?.();
  }

  close(): void {
    this.#isClosed = true;
    for (const end of [...this.#incoming, ...this.#outgoing]) end();
  }

  #askOnce(
    address: string,
    question: string,
    { credential, endMs }: { credential: Credential; endMs: number },
  ): Promise<string | undefined | Unfit> {
    const { options, tuning, clock, resolver, credentials } = this.#parts;
    const { psk, secret } = credential;
    let connection: Connection | undefined;
    let end = (): void => {};
    return new Promise<string | undefined | Unfit>((resolve, reject) => {
      const fail = (reason: string): void => reject(new GaiosError('UNAVAILABLE', reason));
      const abort = (): void => fail('this node is closing');
      if (this.#isClosed) return abort();
      const onClosed = (_: Connection, { name, byPeer, refused, reason }: Closed): void => {
        if (secret && name === 'auth' && byPeer) resolve({ failure: 'auth', reason: refusalOf(reason) });
        else fail(refused && byPeer ? refusalOf(reason) : reason);
      };
      const dial = new Dial({
        path: questionPath,
        node: undefined,
        target: parseAddress(address)!,
        credential,
        loopbackOnly: !isSecured(options),
        tuning,
        clock,
        resolver,
        onOpen: (ws, socket) => {
          connection = this.#connection(ws, socket, credential, address, {
            onUp: (up) => up.send(Buffer.from(question)),
            onPayload: (_, answer) => resolve(answer.toString()),
            onClosed,
          });
        },
        onFailed: fail,
        onNoPath: () => resolve(undefined),
        onMismatch: (failure, reason) =>
          resolve({
            failure,
            reason: failure === 'no key' && psk ? refusalOf(credentials.whyNoKey) : reason,
          }),
      });
      const timer = clock.setTimer(Math.max(0, endMs - clock.monotonicMs()), () => fail('no answer in time'));
      this.#outgoing.add(abort);
      end = () => {
        this.#outgoing.delete(abort);
        timer.cancel();
        dial.giveUp();
        connection?.terminate();
      };
    }).finally(() => end());
  }

  /**
   * Creates the connection for one question. `dialled` is the address that this side has dialled, or undefined on the
   * side that answers.
   */
  #connection(
    ws: WebSocket,
    socket: Socket,
    credential: Credential,
    dialled: string | undefined,
    owner: Pick<ConnectionOwner, 'onUp' | 'onPayload' | 'onClosed'>,
  ): Connection {
    const { options, tuning, clock } = this.#parts;
    const { auth, ...proving } = provingWith(credential);
    const handshake = new Handshake({
      own: {
        ...nobody,
        versions: protocolVersions,
        cluster: options.clusterName,
        role: dialled === undefined ? 'acceptor' : 'dialler',
        auth,
        nonce: randomBytes(32).toString('hex'),
      },
      ...(dialled !== undefined && { target: { to: nobody.nodeId, channel: 'consensus' } }),
      ...proving,
      messageBytesMax: tuning.handshakeBytesMax,
      judge: (peer) => {
        if (peer.channel !== 'consensus')
          return { code: 'badHandshake', reason: 'a question has no bulk channel' };
        // Check the names in the certificate here and not during TLS, so that a node without `discover` is recognized
        // whatever its certificate names.
        const reason = whyNoNode(certified(socket, credential), [
          ...this.#options.shared,
          ...(dialled === undefined ? this.#asked : [dialled]),
          ...this.#parts.peerAddresses(),
        ]);
        return reason === undefined ? undefined : { code: 'auth', reason };
      },
      admit: () => undefined,
    });
    return new Connection({
      ws,
      socket,
      handshake,
      tuning: { ...tuning, consensusPayloadBytesMax: messageBytesMax },
      clock,
      owner: { ...owner, onFault: () => {}, onUnknownType: () => {} },
    });
  }

  /**
   * Checks that this node's certificate can identify it at this address. A node that already has an id passes with any
   * host names, since its host on record may not be known here.
   * @throws GaiosError INVALID_OPTIONS
   */
  #checkCertificate(address: string): void {
    const { cert } = this.#parts.credentials.tls ?? {};
    if (cert === undefined) return;
    const certificate = new X509Certificate(cert);
    const { shared, nodeId: storedId } = this.#options;
    const nodeId = storedId() ?? 0;
    const own = /^(0\.0\.0\.0|\[::\]):/.test(address)
      ? interfaceIps().map((host) => formatAddress({ host, port: 0 }))
      : [address];
    if (namesNode(certificate, { nodeId, addresses: [...shared, ...own] })) return;
    if (nodeId !== 0 && !hasOwnUri(certificate)) return;
    const hosts = [...new Set([...shared, ...own].map((each) => parseAddress(each)?.host))].join(', ');
    const who = nodeId === 0 ? 'a new node, which has no id yet' : `node ${nodeId}`;
    const problem = `cannot stand for ${who}. It needs one of these hosts, without a wildcard, and no gaios:// URI: ${hosts}`;
    const value = certificate.subjectAltName ?? '';
    throw new GaiosError('INVALID_OPTIONS', `tls.cert ${JSON.stringify(value)} ${problem}`, {
      facts: { violations: [{ option: 'tls.cert', value, problem }] },
    });
  }
}
