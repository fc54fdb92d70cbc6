/** Keeps a token from crossing the network in plain text only to be refused there, as when `--tls-ca` was forgotten. */

import type { IncomingMessage } from 'node:http';
import { isLoopbackIp } from '@gaios/operations/client/internal';
import { asksForTls } from '@gaios/sm-base/internal';

export const isRemote = (host: string): boolean =>
  host !== 'localhost' && !isLoopbackIp(host.replace(/^\[(.*)\]$/, '$1'));

/** Judges the answer to a request without the token. A proxy may refuse that request only because it lacks the token. */
export const refusesPlainText = (response: IncomingMessage, body: string): boolean =>
  asksForTls(response) || (response.statusCode === 403 && /\bplain (HTTP|text)\b/.test(body));
