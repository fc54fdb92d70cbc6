/**
 * Client for the admin port of one node, over HTTP or HTTPS. Changes need a proof that the sender belongs to the
 * cluster: a client certificate, or the answer to a challenge of the node, computed with the shared secret. The secret
 * itself is never sent. It also encrypts the connection (encrypt.ts).
 */

import type { IncomingMessage, OutgoingHttpHeaders, RequestOptions } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { text } from 'node:stream/consumers';
import { checkServerIdentity as checkHost, type PeerCertificate } from 'node:tls';
import type { NodeStatus, Progress } from 'gaios/engine';
import type { ActionPath, AnswerOf, QueryPath } from '@gaios/operations/internal';
import { PROGRESS_HEADER, proveRequest } from '@gaios/operations/client/internal';
import { parseAddress, parseJson, printable } from '@gaios/sm-base';
import { asksForTls, meansNoTls } from '@gaios/sm-base/internal';
import { bearer } from '../credential-files.ts';
import { CliError, CutOffError, usageError, TooOldError } from '../failure.ts';
import { httpRequest } from '../http.ts';
import { isRemote, refusesPlainText } from '../plain-text.ts';
import { encrypted, type Refusal } from './encrypt.ts';
import { linesIn } from './lines.ts';

export interface Credentials {
  /** The shared secret of the nodes, or several while it is being changed. They are tried in turn. */
  readonly secrets?: readonly Uint8Array[];
  /** `adminToken` of the nodes; allows only reading. */
  readonly token?: string;
  /** Whether a port off loopback that speaks no TLS is asked in plain HTTP, although there is a secret. */
  readonly allowsPlainHttp?: boolean;
  readonly tls?: {
    readonly ca: string;
    readonly cert?: string;
    readonly key?: string;
    readonly servername?: string;
  };
}

export interface PostOptions {
  readonly signal: AbortSignal;
  /** Time limit that the node itself applies to the call, ms. */
  readonly timeoutMs: number;
  readonly onProgress?: (event: unknown) => void;
  /** Gets the node's long operations now and then. */
  readonly onUnderWay?: (operations: readonly Progress[]) => void;
  /** Makes the timeout limit only the time without progress. It needs `onUnderWay`. */
  readonly byProgress?: boolean;
}

export interface GetOptions {
  /** The parameters, without the question mark. */
  readonly query?: string;
  readonly also?: readonly number[];
  readonly timeout?: number;
  readonly signal?: AbortSignal;
}

interface Call {
  readonly options: Omit<RequestOptions, 'headers'> & { readonly headers?: OutgoingHttpHeaders };
  readonly body?: string;
  readonly signal?: AbortSignal;
}

/** Time limit for reads, ms. A healthy node answers them at once. */
const LOOK_MS = 10_000;
/** Added to the time limit of the node, so that the node reports a timeout before this client gives up, ms. */
const GRACE_MS = 10_000;

const NOT_ALLOWED = [401, 403];

/**
 * Whoever can change the traffic can cause each of these. In plain HTTP, they would read the token and the request, forge
 * the answer, and get a proof for a challenge of their choice.
 */
const REFUSALS: Readonly<Record<Refusal, string>> = {
  'no key': 'has a different secret. Check --secret-file',
  certificate: 'shows a certificate, and does not take this secret. Check --secret-file, or use --tls-ca',
  'no TLS':
    'does not encrypt with the secret, so nothing was sent. If that node has no secret or is behind an HTTP proxy, and you trust the network, add --allow-plain-http',
};

export class AdminClient {
  readonly address: string;
  /** The last answer to `status`. It tells which node to ask first. */
  knownStatus: NodeStatus | undefined;
  readonly #credentials: Credentials;
  /** Whether the token may be sent without asking first if the port takes plain HTTP. */
  #isTokenSafe: boolean;

  constructor(address: string, credentials: Credentials) {
    this.address = address;
    this.#credentials = credentials;
    const { tls, secrets = [], allowsPlainHttp = false } = credentials;
    this.#isTokenSafe =
      tls !== undefined ||
      secrets.length > 0 ||
      allowsPlainHttp ||
      !isRemote(parseAddress(address)?.host ?? '');
  }

  /**
   * Sends a GET request, and returns the node's answer. Rejects with CliError: `unreachable`, or the error that the
   * node returned.
   * @param options `also`: HTTP statuses from 400 on that count as answers; `timeout`: ms, default 10,000
   */
  async get<P extends QueryPath>(path: P, options: GetOptions = {}): Promise<AnswerOf<P>> {
    const response = await this.#getResponse(path, options, this.#credentials.token === undefined);
    return this.#answerOf(response, await text(response), options.also) as AnswerOf<P>;
  }

  /**
   * Gets an answer that holds users' values, which may need a proof. Returns undefined if the node does not show them
   * to this sender.
   */
  async getValues<P extends QueryPath>(path: P, options: GetOptions = {}): Promise<AnswerOf<P> | undefined> {
    const response = await this.#getResponse(path, options, true);
    const answer = this.#answerOf(response, await text(response), [...NOT_ALLOWED, ...(options.also ?? [])]);
    return NOT_ALLOWED.includes(response.statusCode ?? 0) ? undefined : (answer as AnswerOf<P>);
  }

  /** Rejects like `get`. Checks the answer, since the port of some other service may answer `/status`, too. */
  async status(options?: GetOptions): Promise<NodeStatus> {
    const answer: Partial<NodeStatus> | null = await this.get('/status', options);
    if (Array.isArray(answer?.groups) && Array.isArray(answer.notices))
      return (this.knownStatus = answer as NodeStatus);
    throw new CliError(`${this.address} is not the admin port of a Gaios node (option \`adminAddress\`)`);
  }

  /**
   * Resolves with the final result. Rejects with CliError. After `unreachable` the node may still have received the
   * request, so only what may be repeated is sent this way.
   */
  async post<P extends ActionPath>(path: P, fields: unknown, options: PostOptions): Promise<AnswerOf<P>> {
    return (await this.#endOf(await this.#posted(path, fields, options), options)) as AnswerOf<P>;
  }

  /**
   * Posts a request whose answer is a stream of bytes. The caller reads or destroys the stream.
   * @param options `extraMs`: how much longer the node may be silent before it begins to answer
   */
  async download(
    path: ActionPath,
    fields: unknown,
    options: PostOptions & { readonly extraMs?: number },
  ): Promise<IncomingMessage> {
    const { signal, timeoutMs, extraMs = 0 } = options;
    const response = await this.#posted(path, fields, { signal, timeoutMs: timeoutMs + extraMs });
    if (response.statusCode === 200) return response.setTimeout(timeoutMs + GRACE_MS);
    this.#answerOf(response, await text(response));
    throw new CliError(`${this.address} answered with status ${response.statusCode}`);
  }

  /** `mayProve`: a refused request is repeated with a proof of the secret. */
  async #getResponse(path: string, given: GetOptions, mayProve: boolean): Promise<IncomingMessage> {
    const { query, timeout = LOOK_MS, signal } = given;
    const options = { path: query ? `${path}?${query}` : path, timeout, signal };
    const { token, secrets } = this.#credentials;
    if (token !== undefined && !this.#isTokenSafe) {
      const asked = await this.#send({ options: { ...options, path: '/challenge' } });
      const body = await text(asked);
      if (refusesPlainText(asked, body)) this.#answerOf(asked, body);
      this.#isTokenSafe = true;
    }
    const headers = token === undefined ? {} : { authorization: bearer(token) };
    const response = await this.#send({ options: { ...options, headers } });
    if (response.statusCode !== 401 || !mayProve || secrets === undefined) return response;
    response.resume();
    return this.#sendProved(secrets, { options });
  }

  async #posted(path: string, fields: unknown, options: PostOptions): Promise<IncomingMessage> {
    const { secrets = [], tls } = this.#credentials;
    const body = JSON.stringify(fields);
    const headers: Record<string, string | number> = {
      'content-type': 'application/json',
      'content-length': Buffer.byteLength(body),
      ...(options.onUnderWay && { [PROGRESS_HEADER]: options.byProgress ? 'extend' : 'show' }),
    };
    if (tls?.cert === undefined && secrets.length === 0) {
      const how =
        'this command needs the secret of the nodes (--secret-file) or a certificate (--tls-cert, --tls-key)';
      throw usageError(how);
    }
    const timeout = options.timeoutMs + GRACE_MS;
    const { signal } = options;
    const call = { options: { method: 'POST', path, headers, timeout }, body, signal };
    const response = await (tls?.cert === undefined ? this.#sendProved(secrets, call) : this.#send(call));
    // A port that does not know the path takes the request for a query.
    if (response.statusCode !== 405) return response;
    response.resume();
    throw new TooOldError(this.address, path);
  }

  /** A request that was answered with 401 has had no effect, so it may be repeated with the next secret. */
  async #sendProved([secret, ...others]: readonly Uint8Array[], call: Call): Promise<IncomingMessage> {
    const { method = 'GET', path, headers } = call.options;
    const authorization = await this.#prove(secret!, method, path!, call.body ?? '');
    const response = await this.#send({
      ...call,
      options: { ...call.options, headers: { ...headers, authorization } },
    });
    if (response.statusCode !== 401 || others.length === 0) return response;
    response.resume();
    return this.#sendProved(others, call);
  }

  async #prove(secret: Uint8Array, method: string, path: string, body: string): Promise<string> {
    const response = await this.#send({ options: { path: '/challenge', timeout: LOOK_MS } });
    const answer = this.#answerOf(response, await text(response)) as { challenge?: unknown };
    if (typeof answer.challenge !== 'string')
      throw new CliError(`${this.address} is not the admin port of a Gaios node: it returned no challenge`);
    return proveRequest(secret, answer.challenge, { method, path, body });
  }

  async #endOf(response: IncomingMessage, { signal, onProgress, onUnderWay }: PostOptions): Promise<unknown> {
    const type = response.headers['content-type'] ?? '';
    if (!type.startsWith('application/x-ndjson'))
      return doneOf(this.#answerOf(response, await text(response)));
    let last: unknown;
    let hasSteps = false;
    try {
      for await (const line of linesIn(response)) {
        last = parseJson(line);
        const { progress, underWay } = last as { progress?: unknown; underWay?: Progress[] };
        hasSteps ||= underWay === undefined;
        if (underWay !== undefined) onUnderWay?.(underWay);
        if (progress !== undefined) onProgress?.(progress);
      }
    } catch (cause) {
      // If the node has only said that it is at work, another one may take over.
      throw hasSteps || last === undefined
        ? this.#cutOff(signal, cause)
        : this.#unreachable(cause as Error, signal);
    }
    const { error } = (last ?? {}) as { error?: unknown };
    if (error !== undefined) throw this.#refusal(error, 200);
    // A connection may also end without an error of the stream.
    if (!response.complete || typeof last !== 'object' || last === null || !('done' in last))
      throw this.#cutOff(signal);
    return doneOf(last);
  }

  #cutOff(signal: AbortSignal, cause?: unknown): CliError {
    const why = signal.aborted ? 'interrupted' : `the connection to ${this.address} ended`;
    const what = 'before the result was known; completed steps were not undone';
    return new CutOffError(`${why} ${what}`, cause);
  }

  async #send({ options, body, signal }: Call): Promise<IncomingMessage> {
    const { host, port } = parseAddress(this.address) ?? { host: '', port: 0 };
    const { tls, secrets = [], allowsPlainHttp = false } = this.#credentials;
    const target = { method: 'GET', ...options, host, port, ...(signal && { signal }) };
    const socket = await encrypted(target, tls === undefined ? secrets : []).catch((cause: Error) =>
      Promise.reject(this.#unreachable(cause, signal)),
    );
    if (typeof socket === 'string' && !(socket === 'no TLS' && allowsPlainHttp))
      throw new CliError(`${this.address} ${REFUSALS[socket]}`);
    return new Promise((resolve, reject) => {
      const all = {
        ...target,
        ...(typeof socket === 'object' ? { createConnection: () => socket } : { agent: false }),
      };
      const request =
        tls === undefined
          ? httpRequest(all, resolve)
          : httpsRequest(
              {
                ...all,
                ...tls,
                minVersion: 'TLSv1.3',
                maxVersion: 'TLSv1.3',
                allowPartialTrustChain: true,
                checkServerIdentity,
              },
              resolve,
            );
      request.on('timeout', () => request.destroy(new Error('no answer in time')));
      // Once the response has begun, this `reject` has no effect, and the reader of the response sees the error.
      request.on('error', (cause) => reject(this.#unreachable(cause, signal)));
      request.end(body);
    });
  }

  #unreachable(cause: Error, signal?: AbortSignal): CliError {
    if (signal?.aborted === true) return this.#cutOff(signal, cause);
    const { code = '' } = cause as NodeJS.ErrnoException;
    const why = this.#tlsMismatch(cause) ?? (cause.message === '' ? code : cause.message);
    return new CliError(`cannot reach the node at ${this.address}: ${why}`, {
      exit: 'unreachable',
      cause,
    });
  }

  #tlsMismatch({ code, message }: NodeJS.ErrnoException): string | undefined {
    // The second are OpenSSL's words for a port that has only a secret.
    if (meansNoTls(message) || message.includes('alert handshake failure'))
      return 'the port does not speak TLS with a certificate: leave out --tls-ca, --tls-cert and --tls-key';
    // A TLS port may hang up on plain HTTP.
    const mayBeTls = code === 'ECONNRESET' && this.#credentials.tls === undefined;
    return mayBeTls ? `${message} (if the port speaks TLS, use --tls-ca)` : undefined;
  }

  #answerOf(
    { statusCode = 0, headers }: IncomingMessage,
    body: string,
    also: readonly number[] = [],
  ): unknown {
    if (asksForTls({ statusCode, headers }))
      throw this.#unreachable(new Error('the port speaks TLS: use --tls-ca'));
    let value: unknown;
    try {
      value = parseJson(body);
    } catch (cause) {
      throw new CliError(`${this.address} answered with status ${statusCode}, and not in JSON`, { cause });
    }
    if (statusCode < 400 || also.includes(statusCode)) return value;
    throw this.#refusal((value as { error?: unknown } | null)?.error, statusCode);
  }

  #tokenRefusal(): string {
    const { token, secrets } = this.#credentials;
    if (token !== undefined) return 'has a different admin token. Check --token-file';
    return secrets === undefined
      ? 'needs its admin token (--token-file), or the secret of the nodes (--secret-file)'
      : 'does not take this secret. Check --secret-file, or give its admin token with --token-file';
  }

  #refusal(error: unknown, statusCode: number): CliError {
    // The node names the HTTP header, which is of no use at a command line.
    if (statusCode === 401 && typeof error === 'string' && error.includes('<adminToken>'))
      return new CliError(`${this.address} ${this.#tokenRefusal()}`);
    if (typeof error === 'string') return new CliError(`${this.address}: ${printable(error)}`);
    const { code, message, facts, outcome } = (error ?? {}) as Partial<CliError>;
    // `tellFailure` escapes the messages of errors that have a code.
    const said = code === undefined && typeof message === 'string' ? printable(message) : message;
    return new CliError(said ?? `${this.address} answered with status ${statusCode}`, {
      ...(code === undefined ? {} : { code }),
      ...(facts === undefined ? {} : { facts }),
      ...(outcome === undefined ? {} : { outcome }),
    });
  }
}

const doneOf = (value: unknown): unknown => (value as { done?: unknown } | null)?.done;

/**
 * Any node is accepted: its answer says which one it is. An ordinary certificate must name the host that was asked,
 * since its authority may sign those of other services, too.
 */
const checkServerIdentity = (host: string, certificate: PeerCertificate): Error | undefined => {
  const names = (certificate.subjectaltname ?? '').split(', ');
  if (names.some((name) => /^URI:gaios:\/\/node\/\d+$/.test(name))) return undefined;
  const isOrdinary =
    names.some((name) => /^(DNS|IP Address):/.test(name)) && !names.includes('URI:gaios://admin');
  if (!isOrdinary) return new Error('its certificate does not name a node');
  if (checkHost(host, certificate) === undefined) return undefined;
  return new Error(
    `its certificate does not name a node, nor ${host}: use --tls-server-name with one of ${printable(names.join(', '))}`,
  );
};
