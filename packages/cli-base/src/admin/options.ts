/** Options of all commands for live nodes: the admin ports to ask, and the credentials. */

import { existsSync, readFileSync } from 'node:fs';
import { cleanPem, isSameAddress } from '@gaios/sm-base';
import type { Command } from 'commander';
import { withExamples, withJson } from '../command.ts';
import { secretIn, tokenIn } from '../credential-files.ts';
import { unreadable, usageError } from '../failure.ts';
import type { CliIo } from '../io.ts';
import { address, withoutCredentials } from '../parse.ts';
import { askEach } from './ask.ts';
import { AdminClient, type Credentials } from './client.ts';
import { clientsAt, STATUS_MS } from './names.ts';
import { clustersProblem, NAME_ONE_CLUSTER } from './one-cluster.ts';

/** Replaces `--admin`: `host:port,host:port`. */
export const ADMIN_VARIABLE = 'GAIOS_ADMIN';
export const SECRET_FILE_VARIABLE = 'GAIOS_SECRET_FILE';
export const TOKEN_FILE_VARIABLE = 'GAIOS_ADMIN_TOKEN_FILE';
const PLAIN_HTTP_VARIABLE = 'GAIOS_ALLOW_PLAIN_HTTP';

export interface AdminFlags {
  readonly admin?: readonly string[];
  readonly secretFile?: string;
  readonly tokenFile?: string;
  readonly tlsCa?: string;
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  readonly tlsServerName?: string;
  readonly allowPlainHttp?: true;
  readonly json?: true;
}

export interface TimedFlags extends AdminFlags {
  /** ms. */
  readonly timeout: number;
}

export const withAdmin = (command: Command): Command =>
  command
    .option(
      '--admin <host:port>',
      `admin address of a node, or a DNS name of all nodes; for several, use commas or repeat the flag (or ${ADMIN_VARIABLE}=a:1,b:2)`,
      (text: string, before: readonly string[] | undefined) => [
        ...(before ?? []),
        ...listed(text).map(address),
      ],
    )
    .option('--secret-file <file>', `file with the shared secret of the nodes (or ${SECRET_FILE_VARIABLE})`)
    .option(
      '--token-file <file>',
      `file with the admin token, for read-only commands (or ${TOKEN_FILE_VARIABLE})`,
    )
    .option('--tls-ca <file>', 'certificate authority of the nodes (PEM; or GAIOS_TLS_CA_FILE)')
    .option('--tls-cert <file>', 'client certificate (PEM; or GAIOS_TLS_CERT_FILE)')
    .option('--tls-key <file>', 'private key of the client certificate (PEM; or GAIOS_TLS_KEY_FILE)')
    .option(
      '--tls-server-name <host>',
      "DNS name in the node's certificate, if it differs from the host in --admin",
    )
    .option(
      '--allow-plain-http',
      `talk unencrypted to a node that cannot encrypt with the secret (or ${PLAIN_HTTP_VARIABLE}=true)`,
    );

/** Adds the options of `withAdmin`, `--json` and examples. */
export const finishAdmin = (command: Command, ...examples: readonly string[]): Command =>
  withExamples(withJson(withAdmin(command)), ...examples);

/** Like `allClients`, but rejects with CliError `usage` if the nodes that answer belong to different clusters. */
export const clientsOf = async (flags: AdminFlags, io: CliIo): Promise<readonly AdminClient[]> => {
  const clients = await allClients(flags, io);
  if (clients.length === 1) return clients;
  const problem = clustersProblem(await askEach(clients, (client) => client.status({ timeout: STATUS_MS })));
  if (problem !== undefined) throw usageError(`${problem}. ${NAME_ONE_CLUSTER}`);
  return clients;
};

/** Like `namedClients`, but a DNS name stands for all nodes at its addresses. */
export const allClients = async (flags: AdminFlags, io: CliIo): Promise<readonly AdminClient[]> => {
  const [addresses, credentials] = [addressesOf(flags, io), credentialsOf(flags, io)];
  return (await Promise.all(addresses.map((each) => clientsAt(each, credentials)))).flat();
};

/** One client for each named node, in the same order. They may belong to different clusters. @throws CliError usage */
export const namedClients = (flags: AdminFlags, io: CliIo): readonly AdminClient[] => {
  const [addresses, credentials] = [addressesOf(flags, io), credentialsOf(flags, io)];
  return addresses.map((each) => new AdminClient(each, credentials));
};

const addressesOf = (flags: AdminFlags, io: CliIo): string[] => {
  const named = flags.admin ?? fromEnvironment(io);
  const addresses = named.filter((one, at) => named.findIndex((other) => isSameAddress(one, other)) === at);
  if (addresses.length === 0) {
    throw usageError(`no node was given: use --admin host:port, or set ${ADMIN_VARIABLE}`);
  }
  return addresses;
};

/** Addresses that are separated by commas. */
export const listed = (text: string): string[] =>
  text
    .split(',')
    .map((each) => each.trim())
    .filter((each) => each !== '');

const fromEnvironment = (io: CliIo): string[] => listed(io.env[ADMIN_VARIABLE] ?? '').map(addressOfVariable);

const addressOfVariable = (text: string): string => {
  try {
    return address(text);
  } catch (error) {
    throw usageError(`${ADMIN_VARIABLE}: "${withoutCredentials(text)}": ${(error as Error).message}`);
  }
};

const credentialsOf = (flags: AdminFlags, io: CliIo): Credentials => {
  const secrets = pathsOf(flags.secretFile ?? io.env[SECRET_FILE_VARIABLE] ?? '').map(secretIn);
  const tokenFile = flags.tokenFile ?? io.env[TOKEN_FILE_VARIABLE] ?? '';
  return {
    ...tlsOf(flags.tlsCa === undefined ? { ...tlsOfServer(io), ...flags } : flags),
    ...(secrets.length === 0 ? {} : { secrets }),
    ...(tokenFile === '' ? {} : { token: tokenIn(tokenFile) }),
    allowsPlainHttp: flags.allowPlainHttp ?? io.env[PLAIN_HTTP_VARIABLE] === 'true',
  };
};

/** In the environment of a server, as with `kubectl exec`, the command uses the files of that server. */
const tlsOfServer = ({ env }: CliIo): AdminFlags => ({
  tlsCa: env['GAIOS_TLS_CA_FILE'] ?? '',
  tlsCert: env['GAIOS_TLS_CERT_FILE'] ?? '',
  tlsKey: env['GAIOS_TLS_KEY_FILE'] ?? '',
});

/** A server lists several files in the same variable while its secret is changed. A name may contain a comma, too. */
const pathsOf = (text: string): string[] => (existsSync(text) ? [text] : listed(text));

const tlsOf = ({ tlsCa, tlsCert, tlsKey, tlsServerName }: AdminFlags): Pick<Credentials, 'tls'> => {
  const ca = pemOf('--tls-ca', tlsCa);
  const cert = pemOf('--tls-cert', tlsCert);
  const key = pemOf('--tls-key', tlsKey);
  if ([ca, cert, key, tlsServerName].every((each) => each === undefined)) return {};
  if (ca === undefined || (cert === undefined) !== (key === undefined)) {
    throw usageError('TLS needs --tls-ca, and --tls-cert and --tls-key must be given together');
  }
  const named = tlsServerName === undefined ? {} : { servername: tlsServerName };
  return { tls: { ca, ...named, ...(cert === undefined || key === undefined ? {} : { cert, key }) } };
};

export const pemOf = (what: string, path: string | undefined): string | undefined => {
  if (path === undefined || path === '') return undefined;
  try {
    return cleanPem(readFileSync(path));
  } catch (error) {
    throw unreadable(what, error);
  }
};
