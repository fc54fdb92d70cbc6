/** The command line: `serve` runs one node, `cluster` runs three. */

import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import { Command, InvalidArgumentError, Option } from 'commander';
import { printable, type NodeAddress } from 'gaios/engine';

import { ADMIN_PORT, cluster, type ClusterOptions } from './cluster.ts';
import { HOST, StartupError } from './server/listen.ts';
import { MACHINE_KINDS } from './machine/machine-kind.ts';
import { PASSWORD_VARIABLE } from './server/password.ts';
import { LEVELS_TEXT, LINEARIZABLE, parseLevel, type ReadLevel } from './store/read-level.ts';
import { serve, type ServeOptions } from './serve.ts';

const integer =
  (min: number, max: number) =>
  (text: string): number => {
    const value = /^\d{1,15}$/.test(text) ? Number(text) : Number.NaN;
    if (value >= min && value <= max) return value;
    throw new InvalidArgumentError(`It must be an integer from ${min} to ${max}.`);
  };

const folder = (text: string): string => {
  if (!text.startsWith('~') || existsSync(text)) return text;
  throw new InvalidArgumentError('The shell has not expanded the ~: give the full path.');
};

/** An IPv6 address may be in brackets, as in a URL. */
const host = (text: string): string => {
  const bare = text.trim().replace(/^\[(.*)\]$/, '$1');
  if (isIP(bare) !== 0 || /^[\w.-]+$/.test(bare)) return bare;
  throw new InvalidArgumentError('It must be one address or host name, without a port.');
};

const port = integer(1, 65_535);
const groups = integer(1, 65_536);
/** The range of `timeoutMs` that a node accepts. */
const timeout = integer(1, 3_600_000);

const nodes = (text: string): NodeAddress[] =>
  text.split(',').map((part) => {
    const [, nodeId, address] = /^\s*(\d{1,5})=(\S+)\s*$/.exec(part) ?? [];
    if (nodeId === undefined || address === undefined) {
      throw new InvalidArgumentError(`"${part}" is not of the form id=host:port.`);
    }
    return { nodeId: Number(nodeId), address };
  });

/** On the command line, a colon separates `bounded` from its milliseconds. */
const readLevel = (value: string): ReadLevel => {
  const level = parseLevel(value.toLowerCase().split(':'));
  if (level !== undefined) return level;
  throw new InvalidArgumentError(`It must be ${LEVELS_TEXT.replace('bounded <', 'bounded:<')}.`);
};

const LEASE_READS_TEXT = 'let leaders answer linearizable reads by their lease, which trusts the clocks';

const readLevelOption = (): Option =>
  new Option('--read-level <level>', 'linearizable, lease, bounded:<ms>, session or local')
    .argParser(readLevel)
    .default(LINEARIZABLE, 'linearizable');

const bindOption = (): Option =>
  new Option(
    '--bind <address>',
    'address of the port for Redis clients; any address but loopback needs a password',
  )
    .argParser(host)
    .default(HOST);

const PASSWORD_FILE_TEXT = `file with the password of Redis clients; or set ${PASSWORD_VARIABLE}`;

const machineOption = (): Option =>
  new Option('--machine <kind>', 'where the keys are stored; the same on every node')
    .choices(MACHINE_KINDS)
    .default('memory');

/** Without a secret, the control port would refuse all changes. */
const checkControl = (options: ServeOptions): ServeOptions => {
  if (options.controlPort === undefined || options.secretFile !== undefined) return options;
  throw new StartupError('--control-port needs --secret-file, because changes need a proof with the secret');
};

/** Runs a command, and exits with its code: 0 after a signal, 1 after a failure. */
const run = async (work: () => Promise<number>): Promise<never> => {
  try {
    process.exit(await work());
  } catch (error) {
    const expected = error instanceof StartupError;
    const text = expected ? error.message : ((error as Error).stack ?? String(error));
    process.stderr.write(`error: ${text.split('\n').map(printable).join('\n')}\n`);
    process.exit(1);
  }
};

const program = new Command('gaios-kv').description(
  'A replicated key-value store on Gaios, for Redis clients.',
);

program
  .command('serve')
  .description('run one node in the foreground until SIGTERM or SIGINT')
  .option('--node-id <id>', 'id of this node', integer(1, 65_535))
  .option('--nodes <list>', 'all nodes, this one included: 1=host:port,2=host:port,…', nodes)
  .addOption(
    new Option('--discover <addresses>', 'let the cluster manage itself: a DNS name with a port, or a list')
      .argParser((text) => text.split(',').map((each) => each.trim()))
      .conflicts(['nodeId', 'nodes', 'join']),
  )
  .option(
    '--address <host:port>',
    'with --discover: where the other nodes reach this one; default: found out',
  )
  .requiredOption('--resp-port <port>', 'port for Redis clients', port)
  .requiredOption('--admin-port <port>', 'port for /healthz, /metrics and /status, on 127.0.0.1', port)
  .requiredOption('--data-dir <folder>', 'folder for the data of this node; created if missing', folder)
  .option(
    '--groups <count>',
    'number of groups that the keys are spread over; it can never change',
    groups,
    16,
  )
  .addOption(bindOption())
  .option('--password-file <file>', PASSWORD_FILE_TEXT)
  .option('--join', 'join the cluster of the other nodes, as a learner until it is added', false)
  .option(
    '--secret-file <file>',
    'file with the shared secret of the nodes; needed unless all nodes are on loopback',
  )
  .option('--control-port <port>', 'port for the gaios command, on 127.0.0.1; needs --secret-file', port)
  .addOption(
    new Option(
      '--console-port <port>',
      'port for the console, on 127.0.0.1, if there is no control port; 0 picks a free port',
    )
      .argParser(integer(0, 65_535))
      .conflicts('controlPort'),
  )
  .addOption(machineOption())
  .option('--timeout-ms <ms>', 'time limit for a command, ms', timeout, 5000)
  .addOption(readLevelOption())
  .option('--lease-reads', LEASE_READS_TEXT, false)
  .addOption(
    new Option('--log-level <level>', 'least severe level to log; logs go to stderr')
      .choices(['error', 'warn', 'info', 'debug'])
      .default('warn'),
  )
  .action((options: ServeOptions) => run(() => serve(checkControl(options))));

program
  .command('cluster')
  .description('run three nodes on this computer until SIGTERM or SIGINT')
  .option('--fresh', 'delete the data of the three nodes first', false)
  .option('--data-dir <folder>', 'folder for the data of all three nodes', folder, './data')
  .option('--resp-port <port>', 'port of node 1 for Redis clients; the others use the next two', port, 6381)
  .option('--admin-port <port>', 'admin port of node 1; the others use the next two', port, ADMIN_PORT)
  .option(
    '--peer-port <port>',
    'port of node 1 for links between nodes; the others use the next two',
    port,
    7101,
  )
  .option('--control-port <port>', 'port of node 1 for the gaios command; the others use the next two', port)
  .option('--groups <count>', 'number of groups that the keys are spread over', groups, 16)
  .addOption(bindOption())
  .option('--password-file <file>', PASSWORD_FILE_TEXT)
  .addOption(machineOption())
  .option('--timeout-ms <ms>', 'time limit for a command, ms', timeout, 5000)
  .addOption(readLevelOption())
  .option('--lease-reads', LEASE_READS_TEXT, false)
  .action((options: ClusterOptions) => run(() => cluster(options)));

await program.parseAsync();
