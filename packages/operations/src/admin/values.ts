/** Who may see users' values: entries of the log, dead letters, and what handlers have thrown (docs/security.md). */

import type { IncomingMessage } from 'node:http';
import { NO_BYTES, parseAddress } from '@gaios/sm-base';
import { isLoopbackIp } from '@gaios/transport-ws';
import type { Credential, LogTail } from '../console/data.ts';
import { failure, type Answer } from './answer.ts';
import type { AccessControl } from './access/access-control.ts';

export interface ReadingRules {
  readonly access: AccessControl;
  readonly isOnLoopback: boolean;
  readonly valuesNeed: LogTail['valuesNeed'];
  readonly changesNeed: Credential;
}

export const needsOf = (options: {
  readonly showsValues?: boolean | undefined;
  readonly secret?: unknown;
  readonly tls?: unknown;
}): Pick<ReadingRules, 'valuesNeed' | 'changesNeed'> => {
  const withoutSecret = options.tls === undefined ? 'option' : 'certificate';
  const changesNeed = options.secret === undefined ? withoutSecret : 'secret';
  return { changesNeed, valuesNeed: options.showsValues === true ? 'nothing' : changesNeed };
};

/**
 * A web site can make its own name resolve to 127.0.0.1, and then read from this port through the browser of a visitor
 * (DNS rebinding). Its name is then in `Host`. The port may be any, because of tunnels.
 */
export const mayBeRebound = ({ isOnLoopback }: ReadingRules, { headers }: IncomingMessage): boolean => {
  const { host: header = '' } = headers;
  const host = (parseAddress(header) ?? parseAddress(`${header}:0`))?.host ?? '';
  return isOnLoopback && host.toLowerCase() !== 'localhost' && !isLoopbackIp(host);
};

/** Call this in place of the check for reading: whoever may change the cluster may also read, and a proof counts once. */
export const refusesValues = (rules: ReadingRules, request: IncomingMessage): Answer | undefined => {
  const { access, valuesNeed } = rules;
  if (valuesNeed === 'nothing' && !mayBeRebound(rules, request)) return access.refusesQuery(request);
  const refusal = access.refusesChange(request, NO_BYTES);
  if (refusal === undefined) return undefined;
  const { error } = refusal.body as { readonly error: string };
  return failure(
    refusal.code,
    `reading values needs the option adminShowsValues, or the same authentication as a change: ${error}`,
  );
};
