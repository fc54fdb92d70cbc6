/** Checks the option `clients`. No violation shows a token or a key. */

import { parseAddress } from '@gaios/sm-base';
import { isLoopbackIp } from '@gaios/transport-ws';
import { type Violation, whatIs } from '@gaios/engine/internal';
import type { ClientsOptions } from './client-types.ts';

const NAMES = [
  'address',
  'server',
  'path',
  'advertise',
  'token',
  'tls',
  'origins',
  'authenticate',
  'authorize',
];
const TOKEN_BYTES = [16, 4_096] as const;
const URL_LENGTH_MAX = 512;

type Add = (name: string, value: unknown, problem: string) => void;

export const clientsViolations = (clients: ClientsOptions, hasListener: boolean): Violation[] => {
  const violations: Violation[] = [];
  const add: Add = (name, value, problem) => violations.push({ option: `clients.${name}`, value, problem });
  for (const [name, value] of Object.entries(clients))
    if (!NAMES.includes(name))
      add(name, whatIs(value), `is not an option; the options are ${NAMES.join(', ')}`);
  if (!hasListener) checkPlace(clients, add);
  const { path, advertise, authenticate, authorize } = clients;
  if (
    path !== undefined &&
    (typeof path !== 'string' || !/^(\/[\w.~-]+)*\/?$/.test(path) || path.length > 200)
  )
    add('path', path, 'must be a path such as /gaios');
  if (advertise !== undefined && advertisedUrl(advertise, 'ws', '') === undefined)
    add('advertise', advertise, 'must be host:port or a URL at which clients can reach this node');
  if (authenticate !== undefined && typeof authenticate !== 'function')
    add('authenticate', whatIs(authenticate), 'must be a function of the credentials');
  if (authorize !== undefined && typeof authorize !== 'function')
    add('authorize', whatIs(authorize), 'must be a function of the call');
  checkTokens(clients, add);
  checkTls(clients, add);
  checkOrigins(clients, add);
  return violations;
};

export const hasAuthority = ({ tls }: ClientsOptions): boolean => {
  const { ca, caFile } = (tls ?? {}) as { readonly ca?: unknown; readonly caFile?: unknown };
  return (ca ?? caFile) !== undefined;
};

/** A name may resolve to any address, so of all names only `localhost` counts. */
export const isLocalHost = (host: string): boolean =>
  host.toLowerCase() === 'localhost' || isLoopbackIp(host);

export const isWildcard = (host: string): boolean => /^\[?[0:.]+\]?$/.test(host);

export const parseUrl = (text: unknown): URL | undefined =>
  typeof text === 'string' && URL.canParse(text) ? new URL(text) : undefined;

/** `scheme` and `path` complete a `host:port`. Undefined if clients could not dial it. */
export const advertisedUrl = (advertise: unknown, scheme: string, path: string): string | undefined => {
  if (typeof advertise !== 'string' || advertise.length > URL_LENGTH_MAX) return undefined;
  const text = advertise.trim();
  const url = parseUrl(parseAddress(text) ? `${scheme}://${text}${path}` : text.replace(/^http/i, 'ws'));
  if (url === undefined || !/^wss?:$/.test(url.protocol) || url.port === '0' || isWildcard(url.hostname))
    return undefined;
  return url.username + url.password + url.search + url.hash === '' ? url.href.replace(/\/$/, '') : undefined;
};

const checkPlace = (clients: ClientsOptions, add: Add): void => {
  const { address, server, token, tls, authenticate } = clients;
  if (server !== undefined) {
    if (typeof server?.address !== 'function' || typeof server.emit !== 'function')
      add('server', whatIs(server), 'must be an http.Server; with Express, it is what app.listen returns');
    if (address !== undefined) add('address', address, 'cannot be set together with clients.server');
    if (tls !== undefined)
      add('tls', whatIs(tls), 'has no effect on clients.server: configure TLS on that server instead');
    return;
  }
  const parsed = typeof address === 'string' ? parseAddress(address) : undefined;
  if (parsed === undefined) add('address', address, 'must be host:port, unless clients.server is set');
  else if (!isLocalHost(parsed.host) && token === undefined && !authenticate && !hasAuthority(clients))
    add(
      'address',
      address,
      'must be on loopback (localhost, 127.0.0.1, [::1]) unless clients has token, authenticate, or tls with ca',
    );
};

const checkTokens = ({ token }: ClientsOptions, add: Add): void => {
  if (token === undefined) return;
  const tokens: unknown[] = [token].flat();
  if (tokens.length === 0) add('token', 'an empty list', 'must list at least one token');
  const [least, most] = TOKEN_BYTES;
  for (const each of tokens) {
    const bytes = typeof each === 'string' ? Buffer.byteLength(each.trim()) : undefined;
    if (bytes === undefined) add('token', whatIs(each), 'must be a string, or a list of them');
    else if (bytes < least || bytes > most) add('token', bytes, `must have ${least} to ${most} bytes`);
  }
};

const isPem = (value: unknown): boolean =>
  (typeof value === 'string' || Buffer.isBuffer(value)) && value.includes('-----BEGIN ');

const checkTls = ({ tls }: ClientsOptions, add: Add): void => {
  if (tls === undefined) return;
  const given = Object.entries(tls ?? {}).filter(([, value]) => value !== undefined);
  const names = given
    .map(([name]) => name)
    .toSorted()
    .join();
  const areTexts = /^(ca,)?cert,key$/.test(names) && given.every(([, value]) => isPem(value));
  const areFiles =
    /^(caFile,)?certFile,keyFile$/.test(names) &&
    given.every(([, value]) => typeof value === 'string' && !isPem(value));
  if (!areTexts && !areFiles)
    add(
      'tls',
      whatIs(tls),
      'must have either cert, key and optionally ca as PEM text, or certFile, keyFile and optionally caFile',
    );
};

const checkOrigins = ({ origins, token, authenticate }: ClientsOptions, add: Add): void => {
  if (origins === undefined) return;
  if (!Array.isArray(origins)) return add('origins', origins, 'must be a list');
  for (const origin of origins as unknown[]) {
    const url = parseUrl(origin);
    if (origin === '*') {
      if ((token ?? authenticate) === undefined)
        add(
          'origins',
          origin,
          'would allow every site to connect: also set clients.token or clients.authenticate',
        );
    } else if (!url?.host || url.host.includes('*') || url.pathname.length > 1)
      add(
        'origins',
        origin,
        'must be an origin such as https://app.example.com, without a path or a wildcard',
      );
  }
};
