/** Requests to the node that has served the page. Token and secret stay in memory, and the secret is never sent. */

/** A node that is paused or cut off does not refuse connections; it just never answers. */
const TIMEOUT_MS = 5_000;
const utf8 = new TextEncoder();

/** The node has answered, but not with what was asked for. */
export class Refusal extends Error {
  readonly status: number;
  readonly code: string | undefined;

  constructor(status: number, { message, code }: Reason) {
    super(message);
    this.status = status;
    this.code = code;
  }
}

export const isUnauthorized = (error: unknown): boolean => error instanceof Refusal && error.status === 401;

/** The node has not joined a cluster yet. */
export const isWaiting = (error: unknown): boolean =>
  error instanceof Refusal && error.code === 'NOT_A_MEMBER';

export class Client {
  readonly #authorization: string | undefined;

  constructor(token?: string) {
    // A header holds bytes, one in each character.
    this.#authorization = token && `Bearer ${String.fromCharCode(...utf8.encode(token.trim()))}`;
  }

  get hasToken(): boolean {
    return this.#authorization !== undefined;
  }

  text(path: string): Promise<string> {
    return get(path, this.#authorization);
  }

  /** With a key, the request carries the proof that changes need (packages/operations/src/admin/access/proof.ts). */
  async json<T>(path: string, key?: CryptoKey, timeoutMs?: number): Promise<T> {
    return JSON.parse(await get(path, key ? await prove(path, key) : this.#authorization, timeoutMs)) as T;
  }
}

/** Browsers offer WebCrypto only over HTTPS and on loopback. */
export const canProve = (): boolean => window.isSecureContext;

/** The key signs, but not even this page can read the secret back from it. */
export const keyOf = (secret: string): Promise<CryptoKey> =>
  crypto.subtle.importKey('raw', utf8.encode(secret.trim()), { name: 'HMAC', hash: 'SHA-256' }, false, [
    'sign',
  ]);

const prove = async (path: string, key: CryptoKey): Promise<string> => {
  const { challenge } = JSON.parse(await get('/challenge', undefined)) as { challenge: string };
  const bodyHash = hex(await crypto.subtle.digest('SHA-256', new Uint8Array(0)));
  const signed = utf8.encode(`gaios admin 1\nGET\n${path}\n${challenge}\n${bodyHash}\n`);
  return `Gaios-HMAC-SHA256 ${challenge} ${hex(await crypto.subtle.sign('HMAC', key, signed))}`;
};

const hex = (bytes: ArrayBuffer): string =>
  Array.from(new Uint8Array(bytes), (byte) => byte.toString(16).padStart(2, '0')).join('');

const get = async (
  path: string,
  authorization: string | undefined,
  timeoutMs = TIMEOUT_MS,
): Promise<string> => {
  const headers = authorization === undefined ? {} : { authorization };
  const response = await fetch(`.${path}`, { headers, signal: AbortSignal.timeout(timeoutMs) });
  const text = await response.text();
  if (!response.ok)
    throw new Refusal(response.status, reasonIn(text) ?? { message: `status ${response.status}` });
  return text;
};

interface Reason {
  readonly message: string;
  readonly code?: string;
}

/** Undefined if the answer is not the node's own, but that of a proxy, for example. */
const reasonIn = (body: string): Reason | undefined => {
  try {
    const { error } = JSON.parse(body) as { error: string | Reason };
    return typeof error === 'string' ? { message: error } : error;
  } catch {
    return undefined;
  }
};
