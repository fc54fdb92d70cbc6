/** The token of a client. One that comes from a function is kept until a node no longer takes it. */

import { CLIENT_TOKEN_LENGTH_MAX, TOKEN_EXPIRED } from '@gaios/proto/client';
import { GaiosError } from '@gaios/sm-base';
import type { ClientPorts, ConnectOptions } from './types.ts';

/** One answer of the function, which all connections share. */
export interface Token {
  /** Rejects with UNAVAILABLE or UNAUTHENTICATED. */
  readonly text: string | Promise<string>;
  readonly askedMs: number;
  /** The function has not answered yet. */
  isPending: boolean;
}

/** A function that has not answered for this long is called again, ms. */
const TOKEN_TIMEOUT_MS = 4_000;
/** How long the function may go on returning a token that has expired, ms. A node is as patient if it knows the expiry. */
const TOKEN_RENEWAL_MS = 30_000;
/** A longer gap between two refusals counts only this much, ms. The client was offline, and could get no new token. */
const REFUSAL_GAP_MS = 2_000;

interface Accepted {
  readonly text: string;
  /** By the nodes' clocks. */
  readonly expiresMs: number;
  /** When it was last refused, once it has expired. */
  refusedMs: number | undefined;
  waitedMs: number;
}

export class Tokens {
  readonly #source: ConnectOptions['token'];
  readonly #clock: ClientPorts['clock'];
  #current: Token | undefined;
  /** The last token that a node has accepted. */
  #accepted: Accepted | undefined;

  constructor(source: ConnectOptions['token'], clock: ClientPorts['clock']) {
    this.#clock = clock;
    this.#source = source;
  }

  get isRenewable(): boolean {
    return typeof this.#source === 'function';
  }

  get(): Token {
    const source = this.#source;
    const askedMs = this.#clock.monotonicMs();
    if (typeof source !== 'function') return { text: source ?? '', askedMs, isPending: false };
    const current = this.#current;
    if (current !== undefined && !(current.isPending && askedMs > current.askedMs + TOKEN_TIMEOUT_MS))
      return current;
    const text = obtain(source).finally(() => (token.isPending = false));
    const token: Token = { text, askedMs, isPending: true };
    text.catch(() => this.drop(token));
    return (this.#current = token);
  }

  accepted(text: string, expiresMs: number): void {
    this.#accepted = { text, expiresMs, refusedMs: undefined, waitedMs: 0 };
  }

  /** Goes by the node's time, since this clock may have stood still, and `authenticate` need not give a reason. */
  refused(text: string, { reason, nowMs }: GaiosError['facts']): void {
    const token = this.#accepted;
    if (token?.text !== text) return;
    const hasExpired = reason === TOKEN_EXPIRED || Number(nowMs) >= token.expiresMs;
    if (!hasExpired && token.refusedMs === undefined) return;
    const atMs = this.#clock.monotonicMs();
    token.waitedMs += Math.min(REFUSAL_GAP_MS, atMs - (token.refusedMs ?? atMs));
    token.refusedMs = atMs;
  }

  /** Whether this token has expired, and a new one may come soon. Without a token, a browser may get a new cookie. */
  awaitsRenewal(text: string): boolean {
    const token = this.#accepted;
    if (token?.text !== text || token.refusedMs === undefined) return false;
    return (this.isRenewable || text === '') && token.waitedMs < TOKEN_RENEWAL_MS;
  }

  /** The next connection asks the function again, unless another has done so since. */
  drop(token: Token | undefined): void {
    if (this.#current === token) this.#current = undefined;
  }
}

/** A function that throws may have lost its own network, so that is no reason to end the watchers. */
const obtain = async (source: () => unknown): Promise<string> => {
  let text: unknown;
  try {
    text = (await source()) ?? '';
  } catch (error) {
    const reason = error instanceof Error ? error.message : 'a value that is not an Error';
    throw new GaiosError('UNAVAILABLE', `the token function threw: ${reason}`);
  }
  if (typeof text === 'string' && text.length <= CLIENT_TOKEN_LENGTH_MAX) return text;
  const detail = `the token function must return a string of at most ${CLIENT_TOKEN_LENGTH_MAX} characters`;
  throw new GaiosError('UNAUTHENTICATED', detail);
};
