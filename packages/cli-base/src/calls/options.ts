/** The options of the commands that call machines: which client ports to ask, with which credentials, and the group. */

import { existsSync } from 'node:fs';
import { printable } from '@gaios/sm-base';
import type { Command } from 'commander';
import { listed, pemOf } from '../admin/options.ts';
import { tokenIn } from '../credential-files.ts';
import { withJson } from '../command.ts';
import { usageError, type CliError } from '../failure.ts';
import type { CliIo } from '../io.ts';
import { groupIdx, integer, timeoutOption, withoutCredentials } from '../parse.ts';
import { ClientPorts, type PortsParts } from './ports.ts';

export const CLIENTS_VARIABLE = 'GAIOS_CLIENTS';
const TOKEN_VARIABLE = 'GAIOS_TOKEN';
const CA_FILE_VARIABLE = 'GAIOS_SERVER_CA_FILE';
/** The same as that of a server. */
const TOKEN_FILE_VARIABLE = 'GAIOS_CLIENTS_TOKEN_FILE';

export interface CallFlags {
  readonly clients?: readonly string[];
  readonly tokenFile?: string;
  readonly tlsCa?: string;
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  readonly key?: string;
  readonly groups?: number;
  readonly group?: number;
  /** ms. */
  readonly timeout: number;
  readonly json?: true;
}

export const withCallOptions = (command: Command, timeout = 'how long to keep trying'): Command =>
  withJson(
    command
      .option(
        '--clients <address>',
        "host:port or URL of a node's client port; " +
          `for several, use commas or repeat the flag (or ${CLIENTS_VARIABLE})`,
        (text: string, before: readonly string[] | undefined) => [...(before ?? []), ...listed(text)],
      )
      .option('--key <key>', 'the key that chooses the group, unless the member derives it')
      .option(
        '--groups <count>',
        'number of groups; needed with --key if the class has no `static groups`',
        integer(1, 65_536),
      )
      .option('--group <index>', 'index of the group, instead of --key (default: 0)', groupIdx)
      .option('--token-file <file>', `file with the token (or ${TOKEN_VARIABLE}, or ${TOKEN_FILE_VARIABLE})`)
      .option('--tls-ca <file>', `certificate authority of the client port (PEM; or ${CA_FILE_VARIABLE})`)
      .option('--tls-cert <file>', 'client certificate (PEM)')
      .option('--tls-key <file>', 'private key of the client certificate (PEM)')
      .addOption(timeoutOption(timeout, 10_000)),
  );

export interface WatchFlags extends CallFlags {
  readonly after?: string;
  readonly count?: number;
}

export const withWatchOptions = (command: Command): Command =>
  withCallOptions(
    command
      .option('--after <cursor>', 'start after this event (default: now); --json prints the cursors')
      .option('--count <events>', 'exit after this many events', integer(1, 1e15)),
    'how long to keep trying to connect; once connected, the command waits through outages',
  );

export const usage = (message: string): CliError => usageError(printable(message));

/** @throws CliError usage */
export const portsOf = (flags: CallFlags, io: CliIo): ClientPorts => new ClientPorts(partsOf(flags, io));

/** @throws CliError usage */
export const partsOf = (flags: CallFlags, io: CliIo): PortsParts => {
  const addresses = flags.clients ?? listed(io.env[CLIENTS_VARIABLE] ?? '');
  if (addresses.length === 0)
    throw usage(`no node was given: use --clients host:port, or set ${CLIENTS_VARIABLE}`);
  if (flags.key !== undefined && flags.group !== undefined) throw usage('use either --key or --group');
  if (flags.key === undefined && flags.groups !== undefined)
    throw usage('--groups needs --key; to name one group, use --group');
  const tls = tlsOf(flags, io);
  const urls = addresses.map((each) => urlOf(each, tls !== undefined));
  return { urls, tls, token: () => tokenFrom(flags, io), signal: io.signal, timeoutMs: flags.timeout };
};

const tokenFrom = ({ tokenFile }: CallFlags, { env }: CliIo): string | undefined => {
  const given = env[TOKEN_VARIABLE]?.trim();
  if (tokenFile === undefined && given) {
    if (/\p{Cc}/u.test(given)) throw usage(`${TOKEN_VARIABLE} must be one line of text`);
    return given;
  }
  // A server lists several files while its token is changed.
  const ofServer = env[TOKEN_FILE_VARIABLE] ?? '';
  const path = tokenFile ?? (existsSync(ofServer) ? ofServer : listed(ofServer)[0]);
  return path ? tokenIn(path) : undefined;
};

const tlsOf = ({ tlsCa, tlsCert, tlsKey }: CallFlags, { env }: CliIo): PortsParts['tls'] => {
  const [ca, cert, key] = [
    pemOf('--tls-ca', tlsCa) ?? pemOf(CA_FILE_VARIABLE, env[CA_FILE_VARIABLE] || undefined),
    pemOf('--tls-cert', tlsCert),
    pemOf('--tls-key', tlsKey),
  ];
  if ((cert === undefined) !== (key === undefined))
    throw usage('--tls-cert and --tls-key must be given together');
  return (ca ?? cert) === undefined ? undefined : { ca, cert, key };
};

/** Also takes the URLs of WebSockets, which nodes print. */
const urlOf = (address: string, hasTls: boolean): URL => {
  const text = address.includes('://')
    ? address.replace(/^ws/i, 'http')
    : `${hasTls ? 'https' : 'http'}://${address}`;
  const url = URL.canParse(text) ? new URL(text) : undefined;
  const shown = `"${withoutCredentials(address)}"`;
  const hasPort = address.includes('://') || /^[^/]*:\d+(\/|$)/.test(address);
  if (url === undefined || !/^https?:$/.test(url.protocol) || !hasPort)
    throw usage(`${shown} is not a valid address: write host:port, or a URL with http, https, ws or wss`);
  if (url.username + url.password + url.search + url.hash !== '')
    throw usage(`${shown} must not have a user, query or fragment; pass a token with --token-file`);
  if (hasTls && url.protocol === 'http:') throw usage(`${shown} would not use TLS: write https://`);
  return url;
};
