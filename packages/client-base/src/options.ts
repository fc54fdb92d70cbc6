/** Checks what `connect` is given, which in plain JavaScript may be anything, and reads addresses as people type them. */

import { tracingShape } from '@gaios/handles/internal';
import { CLIENT_TOKEN_LENGTH_MAX } from '@gaios/proto/client';
import { GaiosError, printable } from '@gaios/sm-base';
import type { ConnectOptions } from './types.ts';

const DEFAULT_PORT = '7300';
const TIMEOUT_MAX_MS = 2 ** 31 - 1;
const SCHEMES: Readonly<Record<string, string>> = { ws: 'ws', wss: 'wss', http: 'ws', https: 'wss' };

const invalid = (detail: string): GaiosError => new GaiosError('INVALID_OPTIONS', `connect: ${detail}`);

/** @throws GaiosError INVALID_OPTIONS */
export const checkOptions = (options: ConnectOptions): void => {
  checkNames('options', options, ['token', 'tls', 'timeoutMs', 'tracing', 'ports']);
  const { token, tls, timeoutMs, tracing } = options;
  const isText = typeof token === 'string' && token.length <= CLIENT_TOKEN_LENGTH_MAX;
  if (token !== undefined && !isText && typeof token !== 'function')
    throw invalid(`token must be a string of at most ${CLIENT_TOKEN_LENGTH_MAX} characters, or a function`);
  if (
    timeoutMs !== undefined &&
    !(typeof timeoutMs === 'number' && timeoutMs >= 1 && timeoutMs <= TIMEOUT_MAX_MS)
  )
    throw invalid(`timeoutMs must be a number from 1 to ${TIMEOUT_MAX_MS}`);
  if (tracing !== undefined && !tracingShape.is(tracing)) throw invalid(`tracing ${tracingShape.problem}`);
  if (tls !== undefined) checkNames('tls', tls, ['ca', 'cert', 'key']);
};

const checkNames = (what: string, object: unknown, known: readonly string[]): void => {
  if (typeof object !== 'object' || object === null) throw invalid(`${what} must be an object`);
  const unknown = Object.keys(object).find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw invalid(`"${printable(unknown.slice(0, 80))}" is not among the ${what}: ${known.join(', ')}`);
};

/**
 * A string may list several addresses, as variables of the environment do.
 * @param page the URL of the page in a browser, against which a bare path is resolved
 * @throws GaiosError INVALID_ADDRESS
 */
export const urlsOf = (addresses: unknown, hasTls: boolean, page?: string): string[] => {
  const texts = [addresses].flat().map((each) => (each instanceof URL ? each.href : each));
  const typed = texts.every((each) => typeof each === 'string') ? texts.join(',').match(/[^\s,]+/g) : null;
  if (typed === null)
    throw new GaiosError('INVALID_ADDRESS', 'connect needs the address of a node, or a list of them');
  return [...new Set(typed.map((text) => urlOf(text, hasTls, page)))];
};

/** @throws GaiosError INVALID_ADDRESS */
export const urlOf = (text: string, hasTls: boolean, page?: string): string => {
  // Whatever stands before an @, or in a query, may be a secret.
  const bare = /[?#].*@/s.test(text) ? '…' : text.replace(/^(\w+:\/\/)?.*@/s, '$1').replace(/[?#].*/s, '');
  const shown = printable(bare.slice(0, 200));
  const refuse = (why: string): GaiosError =>
    new GaiosError('INVALID_ADDRESS', `"${shown}" ${why}`, { facts: { address: shown } });
  const full = text.startsWith('/') && page !== undefined ? new URL(text, page).href : text;
  const [, named, rest = ''] = /^(?:([a-z]+):\/\/)?(.*)$/is.exec(full) ?? [];
  const isSecure = hasTls || page?.startsWith('https:') === true;
  const scheme = named === undefined ? (isSecure ? 'wss' : 'ws') : SCHEMES[named.toLowerCase()];
  const url = rest.startsWith('/') ? undefined : parse(`${scheme}://${rest}`);
  if (typeof scheme !== 'string' || url === undefined || url.port === '0')
    throw refuse('is not a valid address: write host:port, or a URL with ws, wss, http or https');
  if (url.username + url.password + url.search + url.hash !== '')
    throw refuse('must not have a user, query or fragment: to pass a token, use the option token');
  if (hasTls && scheme === 'ws') throw refuse('would ignore the option tls: write wss://');
  if (named === undefined && !/^[^/]*:\d+(\/|$)/.test(rest)) url.port = DEFAULT_PORT;
  return url.href;
};

const parse = (text: string): URL | undefined => {
  try {
    return new URL(text);
  } catch {
    return undefined;
  }
};

const isLoopback = (url: string): boolean =>
  /^(localhost|127(\.\d+){3}|\[::1\])$/.test(new URL(url).hostname);

/**
 * The URL that a node has advertised, if a client that reached it at `source` should dial it. The token must not leave
 * TLS, nor go to whatever listens on the client's own machine because the nodes listen on their loopback.
 */
export const advertisedUrl = (text: string, source: string): string | undefined => {
  try {
    const url = urlOf(text, source.startsWith('wss:'));
    return isLoopback(url) && !isLoopback(source) ? undefined : url;
  } catch {
    return undefined;
  }
};
