/** One attempt to reach a peer: DNS, TCP, TLS, then the upgrade. After that, a `Connection` takes over. */

import { isIP, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { IncomingMessage } from 'node:http';
import { WebSocket, type ClientOptions } from 'ws';
import { formatAddress, type Clock, type HostPort, type Timer } from '@gaios/sm-base';
import type { HostAddress, Resolved, Resolver } from '@gaios/sm-base/internal';
import type { Credential } from './credentials.ts';
import { lookupProblem } from './hosts.ts';
import { isLoopbackIp } from './loopback.ts';
import type { TransportTuning } from './options.ts';
import { clientPsk, mismatchOf, type Mismatch } from './secrets/psk.ts';
import { connectTcp } from './tcp.ts';
import { clientTls, isTlsFailure, type NodeOnRecord } from './tls.ts';
import { socketOptions } from './socket-options.ts';

export interface DialParts {
  readonly path: string;
  /**
   * The node that the peer's certificate must name. If undefined, TLS accepts any certificate that the authority has
   * signed.
   */
  readonly node: NodeOnRecord | undefined;
  readonly target: HostPort;
  readonly credential: Credential;
  /** Whether to accept only a peer on a loopback address. It is set if the node has neither a secret nor TLS. */
  readonly loopbackOnly: boolean;
  readonly tuning: TransportTuning;
  readonly clock: Clock;
  readonly resolver: Resolver;
  readonly onOpen: (ws: WebSocket, socket: Socket) => void;
  readonly onFailed: (reason: string, refused: boolean) => void;
  /**
   * Called instead of `onFailed` if the peer does not use the kind of TLS that the credential needs. If both sides have
   * certificates and one is refused, `onFailed` is called.
   */
  readonly onMismatch: (mismatch: Mismatch, reason: string) => void;
  /** Called before `onFailed` if a node answers that it does not serve the path. */
  readonly onNoPath?: () => void;
}

export class Dial {
  readonly #parts: DialParts;
  readonly #timer: Timer;
  #step: 'dns' | 'tcp' | 'upgrade' = 'dns';
  #abortStep: () => void;
  #dnsProblem: string | undefined;
  /** The address that is dialled first. */
  #first: HostAddress | undefined;
  #over = false;

  constructor(parts: DialParts) {
    const { target, clock, tuning, resolver } = parts;
    this.#parts = parts;
    this.#timer = clock.setTimer(tuning.handshakeTimeoutMs, () =>
      this.#fail(this.#step === 'dns' ? lookupProblem(target.host, 'late') : 'no answer in time'),
    );
    this.#abortStep = resolver.resolve(target.host, (resolved) => this.#connect(resolved));
  }

  /** Whether the attempt has got as far as a TCP connection. */
  get connected(): boolean {
    return this.#step === 'upgrade';
  }

  /** Ends the attempt silently. Has no effect after `onOpen` or `onFailed`. */
  giveUp(): void {
    if (this.#end()) this.#abortStep();
  }

  #connect({ addresses, problem }: Resolved): void {
    const { target, clock, tuning } = this.#parts;
    const why = problem && lookupProblem(target.host, problem);
    if (addresses.length === 0) return this.#fail(why ?? `DNS has no address for ${target.host}`);
    this.#step = 'tcp';
    this.#dnsProblem = why;
    [this.#first] = addresses;
    this.#abortStep = connectTcp({
      target,
      addresses,
      retryMs: tuning.connectRetryMs,
      clock,
      onConnect: (socket) => this.#upgrade(socket),
      onError: (error) => this.#failWith(error),
    });
  }

  #upgrade(tcp: Socket): void {
    const { path, target, credential, node, tuning, loopbackOnly, onOpen, onNoPath } = this.#parts;
    const { host } = target;
    const { remoteAddress = '' } = tcp;
    const servername = isIP(host) === 0 ? host : '';
    const tls = credential.psk ? clientPsk(credential.psk) : clientTls(credential.tls!, node);
    const socket = connectTls({ socket: tcp, host, servername, ...tls });
    const options: ClientOptions = {
      ...socketOptions(tuning),
      // Use a WebSocket mask of zeros, which both sides skip. Masks only protect careless proxies, and there are none
      // between peers.
      generateMask: (mask) => void mask.fill(0),
      followRedirects: false,
      createConnection: () => socket,
    };
    // The URL has a placeholder instead of the real address. `ws` would throw for hosts like `node.1`, and for
    // link-local addresses with an interface.
    const ws = new WebSocket(`wss://gaios${path}`, options);
    this.#step = 'upgrade';
    this.#abortStep = () => ws.terminate();
    ws.on('unexpected-response', (_request, response: IncomingMessage) => {
      // The status text `Refused` tells a Gaios node apart from any other HTTP server (peer-port.ts).
      if (response.statusCode === 404 && response.statusMessage === 'Refused') onNoPath?.();
      this.#fail(`Unexpected server response: ${response.statusCode}`);
    });
    ws.on('error', (error) => {
      const mismatch = mismatchOf(error, socket);
      if (mismatch === undefined) this.#failWith(error);
      else if (mismatch === 'certificate' && credential.tls) this.#fail(whyRefused(error, target), true);
      else this.#mismatch(mismatch);
    });
    ws.on('close', () => this.#fail('connection lost'));
    ws.on('open', () => {
      if (loopbackOnly && !isLoopbackIp(remoteAddress))
        this.#fail(`${remoteAddress} is not on loopback, and there is neither a secret nor TLS`, true);
      else if (this.#end()) onOpen(ws, socket.setNoDelay(true));
    });
  }

  #failWith(error: NodeJS.ErrnoException): void {
    this.#fail(describe(error, this.#parts), isTlsFailure(error.code ?? ''));
  }

  #mismatch(mismatch: Mismatch): void {
    if (!this.#end()) return;
    this.#abortStep();
    this.#parts.onMismatch(
      mismatch,
      `${formatAddress(this.#parts.target)} ${whyNoMatch(mismatch, this.#parts)}`,
    );
  }

  #fail(reason: string, refused = false): void {
    if (!this.#end()) return;
    this.#abortStep();
    // Have the next attempt begin with another address of the host. This is done only after a failure, since the system
    // lists first the address that is most likely to work.
    if (this.#first) this.#parts.resolver.passOver(this.#parts.target.host, this.#first);
    const dns =
      this.#dnsProblem === undefined ? '' : ` (its last known address was tried: ${this.#dnsProblem})`;
    this.#parts.onFailed(reason + dns, refused);
  }

  /** Marks the attempt as ended. Returns false if it had already ended. */
  #end(): boolean {
    if (this.#over) return false;
    this.#over = true;
    this.#timer.cancel();
    return true;
  }
}

function whyNoMatch(mismatch: Mismatch, { credential: { tls } }: DialParts): string {
  if (mismatch === 'certificate') return 'has a certificate, and not the secret of this node';
  if (mismatch === 'no key') return 'has no certificate, and this node needs one';
  const advice = tls ? '' : '. If Gaios 0.11.0 or earlier runs there, upgrade it';
  return `does not speak TLS, and this node does${advice}`;
}

/**
 * Describes why TLS has refused the peer's certificate. It cuts Node.js's message at the semicolon, because the rest
 * recommends flags that have no effect on `tls.ca`.
 */
function whyRefused({ code, message }: NodeJS.ErrnoException, target: HostPort): string {
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return message;
  return `${message.replace(/;.*/, '')}, so TLS refuses the certificate at ${formatAddress(target)}`;
}

function describe(error: NodeJS.ErrnoException, { target, credential }: DialParts): string {
  const address = formatAddress(target);
  if (error.code === 'ECONNREFUSED') return `nothing is listening at ${address}`;
  // A TLS server in Node drops a client whose certificate it does not accept without telling it why.
  if (error.code === 'ECONNRESET')
    return `${address} hung up${credential.tls ? ": does it accept this node's certificate?" : ''}`;
  // The error has no message if a name has several addresses and each failed for its own reason.
  return error.message || error.code || `${address} cannot be reached`;
}
