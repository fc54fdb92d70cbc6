/**
 * Judges a request by its `Host`. A web site can make its own name resolve to 127.0.0.1, and then read from a port on
 * loopback through the browser of a visitor (DNS rebinding). The name of the site is then in `Host`.
 */

import type { IncomingMessage } from 'node:http';
import { isIP } from 'node:net';

/** Top-level domains that the public DNS does not have. */
const PRIVATE_DOMAIN = /\.(?:localhost|local|internal|svc)$/;

/** These show no values, and monitoring systems ask for them under any name. */
const MONITORED = /^\/(?:live|ready|metrics)(?:\?|$)/;

/** Whether a web site could own the name that the request was sent to. The port may be any, because of tunnels. */
const hasPublicHost = ({ headers: { host = '' } }: IncomingMessage, ownName: string): boolean => {
  const name = host.toLowerCase().replace(/:\d*$/, '');
  const isAddress = isIP(name.replace(/^\[(.*)\]$/, '$1')) !== 0;
  return !isAddress && name.includes('.') && !PRIVATE_DOMAIN.test(name) && name !== ownName.toLowerCase();
};

/** Some browsers let a page choose its `User-Agent`, so this must never open anything but `MONITORED`. */
const isOfProgram = ({ headers: { 'user-agent': agent = '' } }: IncomingMessage): boolean =>
  agent !== '' && !agent.startsWith('Mozilla/');

/** Over TLS, the browser would have refused the certificate of the node. */
export const mayBeOfWebSite = (request: IncomingMessage, ownName: string): boolean =>
  !('encrypted' in request.socket) &&
  hasPublicHost(request, ownName) &&
  !(MONITORED.test(request.url ?? '') && isOfProgram(request));
