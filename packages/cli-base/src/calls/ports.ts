/**
 * Sends HTTP requests to the client ports of a cluster. It turns to the next node, and repeats a request, only where that is
 * safe. The real client (connection.ts) cannot do this job: only HTTP has the names and schemas of machines.
 */

import type { IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { printable } from '@gaios/sm-base';
import { asksForTls, meansNoTls } from '@gaios/sm-base/internal';
import { bearer } from '../credential-files.ts';
import { CliError } from '../failure.ts';
import { httpRequest } from '../http.ts';
import { isRemote, refusesPlainText } from '../plain-text.ts';

export interface PortsParts {
  readonly urls: readonly URL[];
  readonly tls: Readonly<Record<'ca' | 'cert' | 'key', string | undefined>> | undefined;
  /** Called for each request, so that a long command gets the new token from its file. */
  readonly token: () => string | undefined;
  readonly signal: AbortSignal;
  /** Bounds a request with all its repeats. */
  readonly timeoutMs: number;
}

export interface PortRequest {
  readonly path: string;
  /** Absent for the paths that take none, not even `timeoutMs`. */
  readonly query?: Readonly<Record<string, string | number | undefined>>;
  /** With it, the method is POST. */
  readonly body?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** It is a command that would run again if it were sent again. */
  readonly isOnce?: boolean;
}

/** The longest that a node tries. */
const ATTEMPT_MS_MAX = 60_000;
/** How long a node gets for a request that another node could answer as well. */
const SHARED_ATTEMPT_MS = 3_000;
/** So that the node tells of its timeout before this command gives up. */
const GRACE_MS = 1_000;
const PAUSE_MS = 250;

/** A failure after which the request may be sent again. */
class PassingError extends CliError {}

export class ClientPorts {
  readonly #parts: PortsParts;
  /** Counts the nodes that have failed. */
  #turn = 0;
  /** The ports that were asked, and take plain HTTP. */
  readonly #plain = new Set<URL>();

  constructor(parts: PortsParts) {
    this.#parts = parts;
  }

  /** The body of a result or a rejection. Rejects with CliError. */
  async json<T>(request: PortRequest): Promise<T> {
    const { urls, timeoutMs, signal } = this.#parts;
    const endMs = performance.now() + timeoutMs;
    const attemptMs = urls.length > 1 && request.isOnce !== true ? SHARED_ATTEMPT_MS : ATTEMPT_MS_MAX;
    const unreached: string[] = [];
    // That of a node says more than a later node that is down.
    let refusal: PassingError | undefined;
    for (let count = 1; ; count++) {
      const url = urls[this.#turn % urls.length] as URL;
      try {
        const leftMs = Math.ceil(Math.max(1, Math.min(attemptMs, endMs - performance.now())));
        await this.#checkPlain(url, leftMs);
        const response = await this.#send(url, request, leftMs, this.#parts.token());
        return (await this.#bodyOf(response, url, request)) as T;
      } catch (error) {
        if (!(error instanceof PassingError)) throw error;
        if (error.exit === 'unreachable') unreached.push(error.message);
        else refusal = error;
        const isOver = performance.now() + PAUSE_MS >= endMs;
        if (refusal === undefined && (isOver || count === urls.length))
          throw new PassingError(unreached.join('; '), { exit: 'unreachable' });
        if (isOver) throw refusal as PassingError;
      }
      this.#turn++;
      if (count % urls.length === 0) await sleep(PAUSE_MS, undefined, { signal });
    }
  }

  /** Asks with a preflight, which needs no token, and does not reach `authenticate`. */
  async #checkPlain(url: URL, timeoutMs: number): Promise<void> {
    if (url.protocol === 'https:' || !isRemote(url.hostname) || this.#plain.has(url)) return;
    const request = { path: '/machines', method: 'OPTIONS' };
    const response = await this.#send(url, request, timeoutMs, undefined);
    const body = await this.#textOf(response, url, request);
    if (refusesPlainText(response, body)) this.#answerOf(response, body, url, request);
    this.#plain.add(url);
  }

  #send(
    base: URL,
    request: PortRequest & { readonly method?: string },
    timeoutMs: number,
    token: string | undefined,
  ): Promise<IncomingMessage> {
    const { tls, signal } = this.#parts;
    const { path, query, body, method = body === undefined ? 'GET' : 'POST' } = request;
    const url = new URL(base.href.replace(/\/$/, '') + path);
    for (const [name, value] of Object.entries(query === undefined ? {} : { ...query, timeoutMs }))
      if (value !== undefined) url.searchParams.set(name, String(value));
    const headers = {
      ...request.headers,
      ...(token !== undefined && { authorization: bearer(token) }),
      ...(body !== undefined && { 'content-type': 'application/json' }),
    };
    const isSecure = url.protocol === 'https:';
    const options = { method, headers, agent: false, signal, ...tls };
    return new Promise((resolve, reject) => {
      let isConnected = false;
      const sent = (isSecure ? httpsRequest : httpRequest)(
        url,
        { ...options, timeout: timeoutMs + GRACE_MS },
        resolve,
      );
      sent.on('socket', (socket) =>
        socket.once(isSecure ? 'secureConnect' : 'connect', () => (isConnected = true)),
      );
      sent.on('timeout', () => sent.destroy(new Error('no answer in time')));
      sent.on('error', (cause) => reject(this.#lost(url, whyLost(cause), isConnected ? request : undefined)));
      // With a string, Node.js would write the headers in the encoding of the body.
      sent.end(body === undefined ? undefined : Buffer.from(body));
    });
  }

  async #bodyOf(response: IncomingMessage, url: URL, request: PortRequest): Promise<object> {
    return this.#answerOf(response, await this.#textOf(response, url, request), url, request);
  }

  #textOf(response: IncomingMessage, url: URL, request: PortRequest): Promise<string> {
    return text(response).catch((cause: Error) => {
      throw this.#lost(url, whyLost(cause), request);
    });
  }

  #answerOf(response: IncomingMessage, body: string, url: URL, request: PortRequest): object {
    const { statusCode: status = 0 } = response;
    if (asksForTls(response))
      throw this.#lost(url, 'the port speaks TLS: use --tls-ca, or https://', undefined);
    const answer = objectIn(body);
    if (answer !== undefined && (status === 200 || (status === 422 && 'rejection' in answer))) return answer;
    const error = errorIn(answer, request.isOnce === true);
    if (error !== undefined) throw error;
    // A proxy may have passed the request on before it failed.
    if (status >= 500) throw this.#lost(url, `it answered with status ${status}`, request);
    throw new CliError(
      `${url.host} answered with status ${status}, and does not seem to be a Gaios client port`,
    );
  }

  /** `sent` is undefined if the request has not left. */
  #lost({ host }: URL, why: string, sent: PortRequest | undefined): CliError {
    const isInterrupted = this.#parts.signal.aborted;
    const what = isInterrupted ? 'interrupted' : `cannot reach the node at ${host}: ${printable(why)}`;
    if (sent?.isOnce === true) return new CliError(what, { outcome: 'unknown' });
    return isInterrupted ? new CliError(what) : new PassingError(what, { exit: 'unreachable' });
  }
}

const whyLost = ({ code = '', message }: NodeJS.ErrnoException): string =>
  meansNoTls(message) ? 'the port does not speak TLS' : message || code;

/** Undefined if the text is no JSON object. */
const objectIn = (json: string): object | undefined => {
  try {
    const value: unknown = JSON.parse(json);
    return typeof value === 'object' && value !== null ? value : undefined;
  } catch {
    return undefined;
  }
};

/** Undefined if the body is no error of Gaios. */
const errorIn = (body: object | undefined, isOnce: boolean): CliError | undefined => {
  const { error } = (body ?? {}) as { error?: Partial<CliError> & { retryable?: boolean } };
  const { code, message, facts = {}, outcome, retryable } = error ?? {};
  if (typeof code !== 'string' || typeof message !== 'string' || outcome === undefined) return undefined;
  const isPassing = retryable === true || (outcome === 'unknown' && !isOnce);
  return new (isPassing ? PassingError : CliError)(message, { code, facts, outcome });
};
