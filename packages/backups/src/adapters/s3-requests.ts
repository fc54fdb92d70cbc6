/** Sends requests to one bucket of S3: signs them with aws4fetch, limits their time, and repeats them. */

import { clearTimeout, setTimeout } from 'node:timers';
import { GaiosError, printable, type Clock } from '@gaios/sm-base';
import type { S3Settings } from '../api/backup-types.ts';
import { providerOf, type CredentialProvider, type Credentials } from './s3-credentials.ts';
import { textsOf } from './s3-xml.ts';
import { libraries, loadLibraries } from './lazy-libraries.ts';

/** After a lost connection, a silence, or an answer that says to try again. */
const RETRY_AFTER_MS = [200, 1_000, 5_000];
/** How often a patient caller repeats a request, mostly after the longest wait: for about five minutes. */
const PATIENT_RETRIES = 60;
/** How long S3 may take to begin an answer, and then to send each piece of it. */
const SILENCE_MS = 20_000;
/** For giving up an upload, which also happens while a node closes. */
const LAST_REQUEST_MS = 5_000;

/** These may come with a status that looks final, such as 200 or 400. The last two mean damage on the way. */
const TEMPORARY_CODES: ReadonlySet<unknown> = new Set([
  'InternalError',
  'OperationAborted',
  'RequestTimeout',
  'ServiceUnavailable',
  'SlowDown',
  'BadDigest',
  'IncompleteBody',
]);

/** S3 refuses the key itself, which may have been replaced since it was fetched. */
const KEY_CODES: ReadonlySet<unknown> = new Set([
  'ExpiredToken',
  'TokenRefreshRequired',
  'InvalidToken',
  'InvalidAccessKeyId',
  'SignatureDoesNotMatch',
]);

const RENEW = 'get new credentials; a server renews them only with the option s3.credentials';

const ADVICE: Readonly<Record<string, string>> = {
  AccessDenied: 'check the credentials, and their permissions for the bucket',
  ExpiredToken: RENEW,
  TokenRefreshRequired: RENEW,
  InvalidToken: 'check the session token',
  InvalidAccessKeyId: 'check the access key id and the endpoint',
  SignatureDoesNotMatch: 'check the secret access key and the region',
  NoSuchBucket: 'create the bucket first',
  RequestTimeTooSkewed: 'correct the clock of this computer',
};

/** Unlike those of the system clock, its timers keep the process alive. A command may have nothing else to wait for. */
const waitingClock: Pick<Clock, 'setTimer'> = {
  setTimer(delayMs, callback) {
    const timer = setTimeout(callback, delayMs);
    return { cancel: () => clearTimeout(timer) };
  },
};

export interface S3Ports {
  readonly signal: AbortSignal;
  readonly clock?: Pick<Clock, 'setTimer'> | undefined;
  /**
   * Whether to wait out an outage of some minutes, for a caller that would otherwise have to begin anew. A server that
   * has never answered is not waited for, since its address may be wrong.
   */
  readonly isPatient?: boolean;
  /** A request has failed, and will be sent again. */
  readonly onS3Retry?: ((error: GaiosError) => void) | undefined;
}

export interface Call {
  readonly method: string;
  readonly key: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array<ArrayBuffer>;
  readonly headers?: Readonly<Record<string, string>>;
  /** Statuses that are answers, besides those of success. */
  readonly also?: readonly number[];
  /** Whether the text is the whole answer. One of status 200 may report a failure, or break off. */
  readonly isWhole?: (xml: string) => boolean;
  /** Further time before the answer begins, for a request that is large or slow. */
  readonly extraMs?: number;
}

export interface Answer extends Pick<Response, 'ok' | 'status' | 'headers'> {
  readonly xml: string;
}

/** Amazon prefers the bucket in the host name, but its certificate does not cover a name with dots. */
export const bucketUrl = (bucket: string, { endpoint, region = '' }: S3Settings): string => {
  if (endpoint !== undefined) return `${endpoint.replace(/\/+$/, '')}/${bucket}`;
  const host = `s3.${region}.amazonaws.com${region.startsWith('cn-') ? '.cn' : ''}`;
  return /^[a-z\d-]+$/.test(bucket) ? `https://${bucket}.${host}` : `https://${host}/${bucket}`;
};

/** Every method rejects with GaiosError S3_FAILED, or with the reason of the signal. */
export class Requests {
  readonly #name: string;
  readonly #options: S3Settings;
  readonly #ports: S3Ports;
  readonly #clock: Pick<Clock, 'setTimer'>;
  #provider: CredentialProvider | undefined;
  #lastCredentials: Credentials | undefined;
  #hasAnswered = false;

  constructor(name: string, options: S3Settings, ports: S3Ports) {
    this.#name = name;
    this.#options = options;
    this.#ports = ports;
    this.#clock = ports.clock ?? waitingClock;
  }

  /** An attempt lasts until the end of its answer, which must be short. */
  async send(call: Call): Promise<Answer> {
    for (let failures = 0; ; failures++) {
      try {
        return await this.#sendOnce(call);
      } catch (error) {
        await this.#waitToRetry(error, failures);
      }
    }
  }

  /** Goes on where the connection broke. It gives up only after several attempts in a row have brought nothing. */
  async *download(key: string): AsyncGenerator<Uint8Array> {
    let first: Headers | undefined;
    for (let offset = 0, failures = 0; ; failures++) {
      // `fetch` decodes an object that is stored with an encoding, so its offsets are not those of S3.
      const isRange = offset > 0 && first?.has('content-encoding') === false;
      const call = { method: 'GET', key, headers: isRange ? { range: `bytes=${offset}-` } : {} };
      const stop = new AbortController();
      try {
        const response = await this.#begin(call, stop.signal);
        const { ok, status, headers } = response;
        if (!ok) throw this.#refusal(call, status, await this.#text(call, response));
        if (offset === 0) first = headers;
        if (headers.get('etag') !== first?.get('etag'))
          throw this.#failure(key, 'the object was replaced during the download', { facts: { status } });
        // A server may ignore the range, and send the whole object.
        let at = status === 206 ? offset : 0;
        for await (const piece of this.#pieces(call, response)) {
          const skipped = offset - at;
          at += piece.length;
          if (at <= offset) continue;
          [offset, failures] = [at, 0];
          yield piece.subarray(skipped);
        }
        return;
      } catch (error) {
        stop.abort();
        await this.#waitToRetry(error, failures);
      } finally {
        stop.abort();
      }
    }
  }

  /** For cleaning up: it ignores the signal, is not repeated, and never rejects. */
  async sendLast(call: Call): Promise<void> {
    if (this.#lastCredentials === undefined) return;
    const sent = this.#fetch(call, this.#lastCredentials, AbortSignal.timeout(LAST_REQUEST_MS));
    await sent.then(({ body }) => body?.cancel()).catch(() => {});
  }

  async #sendOnce(call: Call): Promise<Answer> {
    const stop = new AbortController();
    try {
      const response = await this.#begin(call, stop.signal);
      const { ok, status, headers } = response;
      const xml = await this.#text(call, response);
      const isAnswer = ok || call.also?.includes(status) === true;
      if (isAnswer && call.isWhole?.(xml) !== false) return { ok, status, headers, xml };
      // While S3 completes an upload, it sends the head of a document and then spaces.
      if (ok && !/<Code>.*<\/Code>|<html/is.test(xml))
        throw this.#failure(call.key, 'the answer was incomplete');
      throw this.#refusal(call, status, xml);
    } finally {
      stop.abort();
    }
  }

  /** Throws the error if it is final. */
  async #waitToRetry(error: unknown, failures: number): Promise<void> {
    const { signal, onS3Retry, isPatient = false } = this.#ports;
    signal.throwIfAborted();
    if (!(error instanceof GaiosError)) throw error;
    const { status, s3Code } = error.facts;
    const mayRenew = this.#options.credentials !== undefined && KEY_CODES.has(s3Code);
    // A new provider has no credentials to remember. A denial is final, but the session may have been revoked.
    if (mayRenew || status === 401 || status === 403) this.#provider = undefined;
    const isOutage = isTemporary(error.facts);
    const retries = isOutage && isPatient && this.#hasAnswered ? PATIENT_RETRIES : RETRY_AFTER_MS.length;
    if (failures >= retries || !(isOutage || mayRenew)) throw error;
    onS3Retry?.(error);
    await this.#pause(RETRY_AFTER_MS[Math.min(failures, RETRY_AFTER_MS.length - 1)]!);
  }

  async #pause(waitMs: number): Promise<void> {
    await this.#within(waitMs, new Promise(() => {})).catch(() => this.#ports.signal.throwIfAborted());
  }

  async #begin(call: Call, stop: AbortSignal): Promise<Response> {
    const credentials = await this.#credentials(call);
    try {
      this.#ports.signal.throwIfAborted();
      const sent = this.#fetch(call, credentials, stop);
      const response = await this.#within(SILENCE_MS + (call.extraMs ?? 0), sent);
      this.#hasAnswered = true;
      return response;
    } catch (cause) {
      const { origin } = new URL(bucketUrl(this.#name, this.#options));
      throw this.#failure(call.key, `cannot reach ${origin}: ${whyOf(cause)}`, { cause });
    }
  }

  async #credentials({ key }: Call): Promise<Credentials> {
    try {
      this.#provider ??= providerOf(this.#options);
      return (this.#lastCredentials = await this.#within(SILENCE_MS, this.#provider()));
    } catch (cause) {
      // The provider would let the next attempt wait for the same request.
      this.#provider = undefined;
      throw this.#failure(key, `the AWS SDK has no credentials: ${printable(whyOf(cause))}`, { cause });
    }
  }

  /** The time that the reader takes between two pieces does not count as silence. */
  async *#pieces({ key }: Call, { body }: Response): AsyncGenerator<Uint8Array> {
    if (body === null) return;
    const reader = (body as ReadableStream<Uint8Array>).getReader();
    for (;;) {
      const { value } = await this.#within(SILENCE_MS, reader.read()).catch((cause: unknown) => {
        throw this.#failure(key, `the answer was interrupted: ${whyOf(cause)}`, { cause });
      });
      if (value === undefined) return;
      yield value;
    }
  }

  async #text(call: Call, response: Response): Promise<string> {
    const pieces: Uint8Array[] = [];
    for await (const piece of this.#pieces(call, response)) pieces.push(piece);
    return Buffer.concat(pieces).toString();
  }

  /** Settles as `work` does, unless the time runs out or the signal aborts first. */
  async #within<T>(limitMs: number, work: Promise<T>): Promise<T> {
    const { signal } = this.#ports;
    let giveUp!: () => void;
    const givenUp = new Promise<never>((_, reject) => {
      giveUp = (): void => reject(new Error(`the server was silent for ${Math.round(limitMs / 1000)} s`));
    });
    const timer = this.#clock.setTimer(limitMs, giveUp);
    signal.addEventListener('abort', giveUp);
    if (signal.aborted) giveUp();
    try {
      return await Promise.race([givenUp, work]);
    } finally {
      timer.cancel();
      signal.removeEventListener('abort', giveUp);
    }
  }

  async #fetch(
    { method, key, query = {}, body, headers = {} }: Call,
    { accessKeyId, secretAccessKey, sessionToken }: Credentials,
    signal: AbortSignal,
  ): Promise<Response> {
    const { region = 'us-east-1' } = this.#options;
    const search = Object.entries(query).map(([name, value]) => `${name}=${encode(value)}`);
    const path = key.split('/').map(encode).join('/');
    const url = `${bucketUrl(this.#name, this.#options)}/${path}${search.length > 0 ? '?' : ''}${search.join('&')}`;
    const credentials = { accessKeyId, secretAccessKey, ...(sessionToken !== undefined && { sessionToken }) };
    const { signS3 } = libraries.loaded ?? (await loadLibraries());
    const signed = await signS3({ ...credentials, region, method, url, headers });
    // Data and credentials go to the endpoint and nowhere else.
    return fetch(url, { method, headers: signed.headers, body: body ?? null, redirect: 'manual', signal });
  }

  #refusal({ key }: Call, status: number, xml: string): GaiosError {
    const [[s3Code], [message = '']] = [textsOf(xml, 'Code'), textsOf(xml, 'Message')];
    if (s3Code === undefined) {
      const why = isTemporary({ status })
        ? `the server is unavailable (status ${status})`
        : `the answer (status ${status}) does not look like an answer from S3: check the endpoint and the region`;
      return this.#failure(key, why, { facts: { status } });
    }
    const advice = Object.hasOwn(ADVICE, s3Code) ? `; ${ADVICE[s3Code]}` : '';
    const said = printable(`${s3Code}: ${message.replace(/\.$/, '')}`.slice(0, 300));
    return this.#failure(key, said + advice, { facts: { status, s3Code } });
  }

  #failure(key: string, why: string, options?: ConstructorParameters<typeof GaiosError>[2]): GaiosError {
    return new GaiosError('S3_FAILED', `s3://${this.#name}/${key}: ${why}`, options);
  }
}

/** A failure without a status had no complete answer. */
const isTemporary = ({ status, s3Code }: GaiosError['facts']): boolean =>
  typeof status !== 'number' ||
  status >= 500 ||
  status === 408 ||
  status === 429 ||
  TEMPORARY_CODES.has(s3Code);

/** As the signature does it: everything but the unreserved characters of RFC 3986. */
const encode = (text: string): string =>
  encodeURIComponent(text).replaceAll(
    /[!'()*]/g,
    (each) => `%${each.charCodeAt(0).toString(16).toUpperCase()}`,
  );

/** `fetch` says only "fetch failed", and has the reason as its cause. */
const whyOf = (error: unknown): string => {
  const { message, cause } = error as { readonly message?: string; readonly cause?: NodeJS.ErrnoException };
  return (
    [cause?.message, cause?.code, message].find((text) => text !== undefined && text !== '') ?? 'no answer'
  );
};
