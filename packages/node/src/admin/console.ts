/** `/console`: the files of the page, and the data that it asks for (docs/console.md). */

import type { IncomingMessage } from 'node:http';
import { parseAddress } from '@gaios/sm-base';
import { isLoopbackIp } from '@gaios/transport-ws';
import { GROUP_MAX } from '../api/limits.ts';
import type { NodeConsole } from '../console/console.ts';
import type { LogTail } from '../console/data.ts';
import { files } from '../console/gen/files.ts';
import { failure, type Answer } from './answer.ts';
import { invalid } from './body.ts';
import type { Gate } from './gate.ts';

/** The page runs only its own script, talks only to its node, and cannot turn a text into markup. */
const POLICY = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self'",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  "require-trusted-types-for 'script'",
  "trusted-types 'none'",
].join('; ');

const FILE_HEADERS = { 'content-security-policy': POLICY, 'referrer-policy': 'no-referrer' };
const NO_BODY = new Uint8Array(0);

export interface ConsoleRules {
  readonly gate: Gate;
  readonly isOnLoopback: boolean;
  readonly valuesNeed: LogTail['valuesNeed'];
}

interface ConsoleRequest {
  readonly request: IncomingMessage;
  readonly path: string;
  readonly query: URLSearchParams;
}

export const valuesNeedOf = (options: {
  readonly showsValues?: boolean | undefined;
  readonly secret?: unknown;
  readonly tls?: unknown;
}): LogTail['valuesNeed'] => {
  if (options.showsValues === true) return 'nothing';
  if (options.secret !== undefined) return 'secret';
  return options.tls === undefined ? 'option' : 'certificate';
};

/** Only a browser is led from `/` to the page. Other clients get the list of endpoints there. */
export const isForConsole = ({ headers }: IncomingMessage, path: string): boolean =>
  `${path}/`.startsWith('/console/') || (path === '/' && headers.accept?.includes('text/html') === true);

export const answerConsole = async (
  source: NodeConsole,
  rules: ConsoleRules,
  { request, path, query }: ConsoleRequest,
): Promise<Answer> => {
  if (rules.isOnLoopback && !isLocal(request.headers.host))
    return failure(403, 'on loopback, the console answers only to localhost, 127.0.0.1 and [::1]');
  if (request.method !== 'GET' && request.method !== 'HEAD')
    return failure(405, 'only GET and HEAD are answered here');
  // Relative, as are all addresses in the page, so that a proxy may put the port under a path.
  if (path === '/') return redirect('console');
  if (path === '/console/') return redirect('../console');
  // The files hold no data, and the page has to run to ask for the token.
  const file = files[path];
  if (file !== undefined) return { code: 200, body: file.text, type: file.type, headers: FILE_HEADERS };
  return refusalOf(rules, request, path) ?? dataOf(source, rules, path, query);
};

const redirect = (location: string): Answer => ({ code: 302, body: { location }, headers: { location } });

/**
 * A web site can make its own name resolve to 127.0.0.1, and then read from this port through the browser of a visitor
 * (DNS rebinding). Its name is then in `Host`. The port may be any, because of tunnels.
 */
const isLocal = (header = ''): boolean => {
  const host = (parseAddress(header) ?? parseAddress(`${header}:0`))?.host ?? '';
  return host.toLowerCase() === 'localhost' || isLoopbackIp(host);
};

/** Whoever may change the cluster may also read, so a request for values is checked only once. */
const refusalOf = (
  { gate, valuesNeed }: ConsoleRules,
  request: IncomingMessage,
  path: string,
): Answer | undefined => {
  if (path !== '/console/values' || valuesNeed === 'nothing') return gate.refusesQuery(request);
  const refusal = gate.refusesChange(request, NO_BODY);
  if (refusal === undefined) return undefined;
  const { error } = refusal.body as { readonly error: string };
  return failure(
    refusal.code,
    `values need the option adminShowsValues, or the proof for a change: ${error}`,
  );
};

const dataOf = async (
  source: NodeConsole,
  { valuesNeed }: ConsoleRules,
  path: string,
  query: URLSearchParams,
): Promise<Answer> => {
  if (path === '/console/overview') return { code: 200, body: await source.overview() };
  if (path === '/console/group') return { code: 200, body: source.group(groupOf(query)) };
  if (path !== '/console/log' && path !== '/console/values') return failure(404, 'not found');
  const entries = await source.entries(groupOf(query), path === '/console/values');
  return { code: 200, body: { entries, valuesNeed } satisfies LogTail };
};

const groupOf = (query: URLSearchParams): number => {
  const group = query.get('group') ?? '';
  if (/^\d{1,5}$/.test(group) && Number(group) <= GROUP_MAX) return Number(group);
  throw invalid(`group must be a number from 0 to ${GROUP_MAX}`, { group });
};
