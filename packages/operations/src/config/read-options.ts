/** Reads the options of a node from flags, variables and a file (docs/server.md). */

import { createRequire } from 'node:module';
import { hostname as ownHostname } from 'node:os';
import { GaiosError, parseAddress, printable, type LogLevel } from '@gaios/sm-base';
import { unquotedVariables } from '@gaios/sm-base/internal';
import { isLoopbackHost } from '@gaios/transport-ws';
import { systemClock, type Violation } from '@gaios/engine/internal';
import { type ClientsOptions, isLocalHost, tlsOf } from '@gaios/services/internal';
import { type BackupSchedule, isS3, type S3Settings, withVariables } from '@gaios/backups/internal';
import { OwnCertificate } from '@gaios/transport-ws/internal';
import { jsonLogger } from '../adapters/json-logger.ts';
import { LogOutput, standardOutput } from '../adapters/log-output.ts';
import { checkOptions } from '../api/node-options.ts';
import type { NodeOptions } from '../api/node-types.ts';
import { fileEntries } from './file.ts';
import { flagEntries, variableEntries } from './flags-and-variables.ts';
import { checkDiscovered, checkReachable, idOfHost, nodesOfPattern } from './identity.ts';
import { attempt, CONFIG, optionOf, settingRows, type Complain, type Entry } from './settings.ts';
import { valueOf } from './values.ts';

export interface OptionSources {
  /** Flags, such as `process.argv.slice(2)`. Default: none. */
  readonly args?: readonly string[] | undefined;
  /** Default `process.env`. */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
  /** The YAML or JSON file, unless `--config` or `GAIOS_CONFIG` names another. Default: none. */
  readonly file?: string | undefined;
  /** For what no other source sets, by key: `{ dataDir: 'data', 'tuning.batchDelayMs': '2ms' }`. */
  readonly defaults?: Readonly<Record<string, string | number | boolean>> | undefined;
  /** For `nodeId: hostname`. Default: the name of this machine. */
  readonly hostname?: string | undefined;
  /** With the setting `logLevel`, this gets each line of JSON. Default: it goes to the standard output, and the node never waits for its reader. */
  readonly writeLog?: ((line: string) => void) | undefined;
  /** Added to `clients`, if a setting opens that port. With `authenticate`, it needs no token. */
  readonly clients?: Pick<ClientsOptions, 'authenticate' | 'authorize' | 'expose'> | undefined;
}

/** More than a cluster may have. `checkOptions` knows the real bound. */
const NODE_COUNT_MAX = 1000;
/** A file of another program has a complaint on every line. */
const SHOWN_MAX = 20;

const SAME_SECRET = 'Give all nodes the same secret, with --secret-file or GAIOS_SECRET_FILE';

const DROPPED = 'log lines were dropped, because the output did not take them';

/** The two ways to say who the members are. Each excludes the other. */
const BY_HAND = ['nodeId', 'nodes', 'nodePattern', 'nodeCount', 'followNodeId'];
const BY_DISCOVERY = ['discover', 'replicas', 'placement', 'address'];

const toStandardOutput = (writer: { self: number | undefined }): ((line: string) => void) => {
  const dropped = (count: number): void => jsonLogger('warn', writer, write).log('warn', DROPPED, { count });
  const output = new LogOutput(standardOutput(), dropped);
  const write = (line: string): void => output.write(line);
  return write;
};

/**
 * Returns checked options for `Node.run`, to which a program adds its `stateMachines`. A flag wins over a `GAIOS_*`
 * variable, and that over the file. `settingRows` lists the names. With the setting `discover`, the result has no `nodeId`
 * and no `nodes`: read the id from the node.
 *
 * @throws GaiosError INVALID_OPTIONS. The message and `facts.violations` say what is wrong, and where it was written.
 * They never contain a secret.
 */
export const readOptions = (sources: OptionSources = {}): NodeOptions => {
  const reading = new Reading(sources);
  // Each step relies on the one before, and would only repeat its complaints.
  reading.refuseIfWrong();
  const options = reading.options();
  reading.refuseIfWrong();
  reading.check(options);
  reading.refuseIfWrong();
  return options;
};

class Reading {
  readonly #sources: OptionSources;
  readonly #env: NonNullable<OptionSources['env']>;
  readonly #violations: Violation[] = [];
  /** By key: the entry that counts, and its value. */
  readonly #settings = new Map<string, Entry & { readonly value: unknown }>();
  readonly #complain: Complain = (option, problem) => {
    this.#violations.push({ option, value: undefined, problem });
  };

  constructor(sources: OptionSources) {
    const { args = [], env: written = process.env, defaults = {} } = sources;
    const env = { ...written, ...unquotedVariables(written) };
    this.#sources = sources;
    this.#env = env;
    const direct = [...variableEntries(env, this.#complain), ...flagEntries(args, this.#complain)];
    const file =
      (direct.findLast(({ row }) => row === CONFIG)?.written as string | undefined) ?? sources.file;
    const flags = Object.entries(defaults).map(
      ([key, value]) => `${settingRows.find((row) => row.key === key)?.flag ?? `--${key}`}=${value}`,
    );
    const fallbacks = flagEntries(flags, this.#complain);
    const given = [
      ...(file === undefined ? [] : fileEntries(file, this.#complain)),
      ...direct.filter(({ row }) => row !== CONFIG),
    ];
    // The user cannot unset the defaults of a program, so they yield to the other way of naming the members.
    const isGiven = (key: string): boolean => given.some(({ row }) => row.key === key);
    const yielding = isGiven('discover') ? BY_HAND : BY_HAND.some(isGiven) ? BY_DISCOVERY : [];
    const entries = [...fallbacks.filter(({ row }) => !yielding.includes(row.key)), ...given];
    // What is overridden is not parsed: the file of its secret need not exist.
    for (const [key, entry] of new Map(entries.map((each) => [each.row.key, each])))
      this.#settings.set(key, {
        ...entry,
        value: attempt(this.#complain, entry.where, () => valueOf(entry)),
      });
  }

  options(): NodeOptions {
    const options: Record<string, unknown> = {};
    for (const { row, value } of this.#settings.values()) put(options, optionOf(row).split('.'), value);
    if (options['clients'] !== undefined) Object.assign(options['clients'] as object, this.#sources.clients);
    const { nodePattern: _pattern, nodeCount: _count, logLevel, s3 = {}, tracing, ...rest } = options;
    if (tracing === true) rest['tracing'] = this.#openTelemetry();
    const backups = rest['backups'] as Partial<BackupSchedule> | undefined;
    if (backups !== undefined) this.#require('backups.to');
    if (isS3(backups?.to ?? ''))
      rest['backups'] = {
        ...backups,
        s3: withVariables(s3 as Partial<S3Settings>, this.#env),
      };
    const discover = this.#discover();
    const nodeId = discover === undefined ? this.#nodeId() : undefined;
    const { writeLog } = this.#sources;
    const writer = { self: nodeId };
    const logger =
      logLevel === undefined
        ? {}
        : { logger: jsonLogger(logLevel as LogLevel, writer, writeLog ?? toStandardOutput(writer)) };
    this.#require('dataDir');
    // The files of a certificate come together. Only the client port can do without an authority.
    for (const { key } of settingRows) {
      if (key === 'clients.tls.caFile') continue;
      const [section] = /^.*\btls\./.exec(key) ?? [];
      if (section !== undefined && [...this.#settings.keys()].some((each) => each.startsWith(section)))
        this.#require(key);
    }
    const members = discover === undefined ? { nodeId, nodes: this.#nodes(nodeId!) } : { discover };
    // Programs that were written before `discover` rely on this type.
    return { ...rest, ...logger, ...members } as NodeOptions;
  }

  #discover(): string | readonly string[] | undefined {
    const [discover, address] = [this.#settings.get('discover'), this.#settings.get('address')];
    if (discover === undefined) return undefined;
    for (const { where } of BY_HAND.flatMap((key) => this.#settings.get(key) ?? []))
      this.#complain(
        where,
        `cannot be combined with ${discover.where}, which lets the cluster choose its ids and members. Remove one of the two. A node keeps the id that its data folder has`,
      );
    if (address !== undefined)
      attempt(this.#complain, address.where, () => checkReachable(address.value as string));
    const entries = discover.value as readonly string[];
    if (entries.length === 0)
      this.#complain(discover.where, 'is empty: give a DNS name with a port, or a list');
    for (const [at, entry] of entries.entries())
      attempt(
        this.#complain,
        entries.length === 1 ? discover.where : `${discover.where}: item ${at + 1}`,
        () => checkDiscovered(entry),
      );
    return entries.length === 1 ? entries[0] : entries;
  }

  /** The package is an optional peer. */
  #openTelemetry(): unknown {
    try {
      return createRequire(import.meta.url)('@opentelemetry/api');
    } catch {
      const where = this.#settings.get('tracing')?.where ?? 'tracing';
      return this.#complain(where, 'needs the package @opentelemetry/api: install it beside gaios');
    }
  }

  /** Finds what `Node.run` would refuse before it opens anything. */
  check(options: NodeOptions): void {
    try {
      checkOptions(options);
      if (options.tls !== undefined) void new OwnCertificate(options.tls, options, systemClock);
      if (options.clients?.tls !== undefined) tlsOf(options.clients.tls, systemClock);
    } catch (error) {
      if (!(error instanceof GaiosError)) throw error;
      for (const violation of error.facts['violations'] as Violation[]) this.#blame(violation);
      return;
    }
    if (options.secret !== undefined || options.tls !== undefined) return;
    const { listenAddress = [], address: own = [], discover } = options;
    const peers = (discover as string | string[] | undefined) ?? options.nodes.map(({ address }) => address);
    // The name in `discover` stands for whatever computers the platform starts.
    const isLocal = discover === undefined ? isLoopbackHost : isLocalHost;
    const exposed = [listenAddress, own, peers]
      .flat()
      .find((address) => !isLocal(parseAddress(address)?.host ?? ''));
    if (exposed !== undefined)
      this.#complain(
        'secretFile',
        `is required unless you use tls, because ${exposed} is not on loopback. ${SAME_SECRET}`,
      );
  }

  refuseIfWrong(): void {
    const violations = this.#violations;
    if (violations.length === 0) return;
    const lines = violations
      .slice(0, SHOWN_MAX)
      .map(({ option, problem }) => printable(`${option}: ${problem}`));
    if (violations.length > SHOWN_MAX) lines.push(`and ${violations.length - SHOWN_MAX} more`);
    throw new GaiosError('INVALID_OPTIONS', `invalid options:\n  ${lines.join('\n  ')}`, {
      facts: { violations },
    });
  }

  #nodeId(): number {
    const isUndecided = !BY_HAND.some((key) => this.#settings.has(key));
    const setting = this.#require(
      'nodeId',
      isUndecided ? '. Or set discover in place of nodeId and nodes' : '',
    );
    if (setting?.value !== 'hostname') return setting?.value as number;
    const { hostname = ownHostname() } = this.#sources;
    const pattern = this.#settings.get('nodePattern')?.value as string | undefined;
    return attempt(this.#complain, setting.where, () => idOfHost(hostname, pattern)) as number;
  }

  #nodes(nodeId: number): NodeOptions['nodes'] {
    const pattern = this.#settings.get('nodePattern');
    if (pattern === undefined) {
      const count = this.#settings.get('nodeCount');
      if (count !== undefined) this.#complain(count.where, 'can only be used with nodePattern');
      return this.#require('nodes')?.value as NodeOptions['nodes'];
    }
    const nodes = this.#settings.get('nodes');
    if (nodes !== undefined) this.#complain(nodes.where, `cannot be combined with ${pattern.where}`);
    const count = this.#require('nodeCount');
    if (count === undefined) return [];
    const value = count.value as number;
    if (Number.isInteger(value) && value >= 1 && value <= NODE_COUNT_MAX)
      return nodesOfPattern(pattern.value as string, value, nodeId);
    this.#complain(count.where, 'must be the number of initial voters, such as 3');
    return [];
  }

  #require(key: string, otherwise = ''): (Entry & { readonly value: unknown }) | undefined {
    const setting = this.#settings.get(key);
    const row = settingRows.find((each) => each.key === key);
    if (setting === undefined)
      this.#complain(
        key,
        `is required: set it in the file, as ${row?.flag} or as ${row?.variable}${otherwise}`,
      );
    return setting;
  }

  /** Tells a violation of the options under the name of the setting that caused it. */
  #blame({ option: given, value, problem }: Violation): void {
    // The commands share the settings of S3, so these are a section of their own.
    const option = given.replace(/^backups\.(?=s3\.)/, '');
    const [name = ''] = option.split('[');
    const settings = [...this.#settings.values()];
    const setting =
      settings.find(({ row }) => optionOf(row) === name) ??
      (name === 'nodes' ? this.#settings.get('nodePattern') : undefined);
    // Of a secret, `value` is the length.
    const isSecret = setting !== undefined && optionOf(setting.row) !== setting.row.key;
    const shown = isSecret || value === undefined ? '' : `${JSON.stringify(value)} `;
    const part = setting === undefined || name === option ? '' : `${option} `;
    this.#complain(setting?.where ?? option, `${part}${shown}${problem}`);
  }
}

const put = (
  target: Record<string, unknown>,
  [name = '', ...rest]: readonly string[],
  value: unknown,
): void => {
  if (rest.length === 0) target[name] = value;
  else put((target[name] ??= {}) as Record<string, unknown>, rest, value);
};
