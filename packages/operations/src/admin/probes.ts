/**
 * `/live` and `/ready`, which orchestrators and load balancers ask without a token. Such a stranger learns the status
 * code, and nothing else.
 */

import type { IncomingMessage } from 'node:http';
import type { AccessControl } from './access/access-control.ts';
import type { Answer } from './answer.ts';
import type { AdminSource } from './source.ts';

/** Fails only where a restart helps. A node that waits for its peers, replays its log or closes is alive. */
export const liveness = (source: AdminSource): Answer => {
  const live = source.status().state !== 'storage-failed';
  return { code: live ? 200 : 503, body: { live } };
};

/** For every request to a node that has not found its cluster yet. Only those who may read learn why. */
export const answerWaiting = (
  access: AccessControl,
  request: IncomingMessage,
  path: string,
  why: string | undefined,
): Answer => {
  if (path === '/live') return { code: 200, body: { live: true } };
  const refusal = request.method === 'POST' ? undefined : access.refusesQuery(request);
  const isTold = why !== undefined && refusal === undefined && request.method !== 'POST';
  const text = `this node has not joined a cluster yet${isTold ? `: ${why}` : ''}`;
  if (path === '/ready')
    return { code: 503, body: { ready: false, reasons: [{ code: 'NODE_JOINING', text }] } };
  return refusal ?? { code: 503, body: { error: { code: 'NOT_A_MEMBER', message: text } } };
};

/**
 * For a request that the access control has refused. Undefined if the refusal stands: wrong credentials must show as such, and
 * `/ready?forRestart=1` would tell when the cluster is easy to stop.
 */
export const answerStranger = (
  source: AdminSource,
  { method, url, headers }: IncomingMessage,
): Answer | undefined => {
  if (headers.authorization !== undefined || (method !== 'GET' && method !== 'HEAD')) return undefined;
  if (url === '/live') return liveness(source);
  const forTraffic = url === '/ready?forTraffic=1';
  if (url !== '/ready' && !forTraffic) return undefined;
  const { ready } = source.readiness({ forTraffic });
  return { code: ready ? 200 : 503, body: { ready, reasons: [] } };
};
