/** `/console`: the files of the page, and the data that it asks for (docs/operating.md). */

import type { IncomingMessage } from 'node:http';
import { GROUP_MAX } from '@gaios/engine/internal';
import type { NodeConsole } from '../console/console.ts';
import type { LogTail } from '../console/data.ts';
import { files } from '../console/gen/files.ts';
import { failure, type Answer } from './answer.ts';
import { invalid } from './body.ts';
import { mayBeRebound, refusesValues, type ReadingRules } from './values.ts';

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

interface ConsoleRequest {
  readonly request: IncomingMessage;
  readonly path: string;
  readonly query: URLSearchParams;
}

/** Only a browser is led from `/` to the page. Other clients get the list of endpoints there. */
export const isForConsole = ({ headers }: IncomingMessage, path: string): boolean =>
  `${path}/`.startsWith('/console/') || (path === '/' && headers.accept?.includes('text/html') === true);

/** While the node waits for its cluster, `source` is the answer that says why, which the page then shows. */
export const answerConsole = async (
  source: NodeConsole | Answer,
  rules: ReadingRules,
  { request, path, query }: ConsoleRequest,
): Promise<Answer> => {
  if (mayBeRebound(rules, request))
    return failure(403, 'on loopback, the console answers only to localhost, 127.0.0.1 and [::1]');
  if (request.method !== 'GET' && request.method !== 'HEAD')
    return failure(405, 'this path accepts only GET and HEAD');
  // Relative, as are all addresses in the page, so that a proxy may put the port under a path.
  if (path === '/') return redirect('console');
  if (path === '/console/') return redirect('../console');
  // The files hold no data, and the page has to run to ask for the token.
  const file = files[path];
  if (file !== undefined) return { code: 200, body: file.text, type: file.type, headers: FILE_HEADERS };
  const refusal =
    path === '/console/values' ? refusesValues(rules, request) : rules.access.refusesQuery(request);
  return refusal ?? ('code' in source ? source : dataOf(source, rules, path, query));
};

const redirect = (location: string): Answer => ({ code: 302, body: { location }, headers: { location } });

const dataOf = async (
  source: NodeConsole,
  { valuesNeed, changesNeed }: ReadingRules,
  path: string,
  query: URLSearchParams,
): Promise<Answer> => {
  if (path === '/console/overview')
    return { code: 200, body: { ...(await source.overview()), valuesNeed, changesNeed } };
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
