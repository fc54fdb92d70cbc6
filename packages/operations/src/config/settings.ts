/**
 * Everything that `readOptions` reads, one row each. A row's key is its place in a file, and gives the names of its flag
 * and its variable. Most keys are those of `NodeOptions`. Bounds and defaults belong to the options, not to this table.
 */

import { optionRows } from '@gaios/engine/internal';

/** How a value is written; values.ts has a parser for each. */
export type SettingType =
  | 'text'
  | 'texts'
  | 'boolean'
  | 'count'
  | 'ms'
  | 'bytes'
  | 'percent'
  | 'ppm'
  | 'path'
  | 'destination'
  | 'secrets'
  | 'token'
  | 'tokens'
  | 'id'
  | 'nodes'
  | 'pattern'
  | 'level';

export interface SettingRow {
  /** `tls.caFile` */
  readonly key: string;
  /** `--tls-ca-file` */
  readonly flag: string;
  /** `GAIOS_TLS_CA_FILE` */
  readonly variable: string;
  readonly type: SettingType;
  /** For people. */
  readonly about: string;
}

const row = (key: string, type: SettingType, about: string): SettingRow => {
  const words = key.split(/\.|(?=[A-Z])/);
  const flag = `--${words.join('-').toLowerCase()}`;
  return { key, flag, variable: `GAIOS_${words.join('_').toUpperCase()}`, type, about };
};

/** Only a flag or a variable can name the file. */
export const CONFIG = row('config', 'path', 'YAML or JSON file with more options');

export const settingRows: readonly SettingRow[] = [
  CONFIG,
  row('nodeId', 'id', 'id of this node, or `hostname` to take it from the number in the host name'),
  row('nodes', 'nodes', 'the initial members: 1=a:7100,2=b:7100,3=c:7100/learner'),
  row(
    'nodePattern',
    'pattern',
    'instead of a list of nodes: an address with {id} (from 1) or {ordinal} (from 0)',
  ),
  row('nodeCount', 'count', 'number of initial voters, if you use a node pattern'),
  row('dataDir', 'path', "folder for this node's data"),
  row('listenAddress', 'text', "host:port on which to listen for peers; default: this node's address"),
  row('clusterName', 'text', 'name of the cluster'),
  row('zone', 'text', 'rack or availability zone of this node'),
  row(
    'secretFile',
    'secrets',
    "file with the nodes' shared secret; if you give several, the first one is used to sign",
  ),
  row('tls.caFile', 'path', 'certificate authority of the nodes (PEM)'),
  row('tls.certFile', 'path', 'certificate of this node (PEM)'),
  row('tls.keyFile', 'path', 'private key of this node (PEM)'),
  row('adminAddress', 'text', 'host:port of the admin port'),
  row('adminTokenFile', 'token', 'file with the token for reading from the admin port'),
  row(
    'adminShowsValues',
    'boolean',
    'show states, values, dead letters and stack traces to all readers of the admin port',
  ),
  row('clients.address', 'text', 'host:port of the client port, such as 127.0.0.1:7300'),
  row('clients.path', 'text', 'URL path under which clients are served; default: /'),
  row(
    'clients.advertise',
    'text',
    'host:port or URL at which clients reach this node, if it differs from the listening address',
  ),
  row(
    'clients.tokenFile',
    'tokens',
    "file with the clients' token; if you give several, any of them is accepted",
  ),
  row('clients.tls.certFile', 'path', 'certificate of the client port (PEM)'),
  row('clients.tls.keyFile', 'path', 'private key of the client port (PEM)'),
  row(
    'clients.tls.caFile',
    'path',
    "certificate authority that must have signed the clients' certificates (PEM)",
  ),
  row('clients.origins', 'texts', 'origins of other sites whose pages may connect'),
  row('backups.to', 'destination', 'make backups on a schedule, in this folder or s3://bucket/prefix'),
  row('backups.everyMs', 'ms', 'time between two backups; default: 1d'),
  row('backups.keep', 'count', 'number of complete backups to keep; default: 7'),
  row('backups.partial', 'boolean', 'if some groups cannot be backed up, back up the others'),
  row(
    'backups.checkpointTimeoutMs',
    'ms',
    'time limit for making each checkpoint of a backup; default: 5m without progress',
  ),
  row('purges.olderThanMs', 'ms', 'regularly purge the data that was deleted longer ago than this'),
  row('purges.everyMs', 'ms', 'time between two purges; default: 1d'),
  row('s3.endpoint', 'text', 'URL of the S3 storage; default: AWS_ENDPOINT_URL, or Amazon S3'),
  row('s3.region', 'text', 'S3 region; default: AWS_REGION'),
  row('s3.accessKeyId', 'text', 'S3 access key id; default: AWS_ACCESS_KEY_ID'),
  row(
    's3.secretAccessKeyFile',
    'token',
    'file with the S3 secret access key; default: AWS_SECRET_ACCESS_KEY',
  ),
  row('logLevel', 'level', 'error, warn, info or debug'),
  row('tracing', 'boolean', 'make spans with the installed @opentelemetry/api'),
  row('groupCount', 'count', 'number of groups to create at the first start'),
  row('groupKinds', 'texts', 'the kinds of groups that this node runs'),
  row('bootstrap', 'boolean', 'whether this node may create new groups when its folder is empty'),
  row('ifMoved', 'text', 'what to do with a folder that looks copied: rebuild, refuse or trust'),
  row('timeoutMs', 'ms', 'default timeout for calls'),
  row('largeValueMode', 'boolean', 'allow values of up to 50 MiB'),
  row('synchronous', 'text', 'how the log is synced: full, extra or off'),
  row('changeValueBeforePropose', 'boolean', 'let machines rewrite values at the leader'),
  row('leaseReads', 'boolean', 'whether a leader with a lease reads without asking a quorum'),
  row('useMaster', 'boolean', 'whether leaders record themselves as masters'),
  row('masterPriority', 'count', 'how strongly this node is preferred as leader: 0 to 10'),
  row('balanceMasters', 'boolean', 'ask other leaders for the groups that this node should lead'),
  row('performEffects', 'boolean', 'whether to run performers and whileMaster tasks'),
  row('holdUpgrades', 'boolean', 'whether a new version of a machine waits for an operator'),
  row('handlerLimitMs', 'ms', 'end the process if a handler takes longer; 0: never; under a release: 10s'),
  row('migrationLimitMs', 'ms', 'end the process if migrations take longer; default: 10m, for trials only'),
  row('development', 'boolean', 'check handlers for mistakes, and tell clients why a command failed'),
  row('followNodeId', 'count', 'for a learner: the node to learn the log from'),
  row('checkpoints', 'boolean', 'whether to make checkpoints, and delete the log that they cover'),
  row(
    'useCheckpointReplayer',
    'boolean',
    'whether to build checkpoints with executeForCheckpoint from the moment the node starts',
  ),
  // With a second key for `timeoutMs`, a file could win over a flag.
  ...Object.entries(optionRows)
    .filter(([name]) => name !== 'timeoutMs')
    .map(([name, { unit, reason }]) => row(`tuning.${name}`, unit, reason)),
];

/** The option that a setting fills. Of a secret, the setting names the file, and the option takes its contents. */
export const optionOf = ({ key, type }: SettingRow): string =>
  ['secrets', 'token', 'tokens'].includes(type) ? key.replace(/File$/, '') : key;

/** A value as it was written. Its type is not guessed from its looks: the row decides. */
export type Written = string | readonly Written[] | { readonly [key: string]: Written };

/** One setting from one source. */
export interface Entry {
  readonly row: SettingRow;
  readonly written: Written;
  /** For messages: the flag, the variable, or the file with line and key. */
  readonly where: string;
  /** The folder to which paths are relative. */
  readonly base: string;
}

/** Notes what is wrong. It takes no value, since a misplaced one may be a secret. */
export type Complain = (where: string, problem: string) => void;

/** Thrown by the parsers. The message goes after the name of the setting or file. */
export class Unreadable extends Error {}

/** Returns undefined, after a complaint, if `read` throws Unreadable. */
export const attempt = <T>(complain: Complain, where: string, read: () => T): T | undefined => {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof Unreadable)) throw error;
    complain(where, error.message);
    return undefined;
  }
};
