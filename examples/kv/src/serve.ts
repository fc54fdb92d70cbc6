/** The command `serve`: runs one node in the foreground until SIGTERM or SIGINT. */

import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import {
  GaiosError,
  Node,
  pinoLogger,
  printable,
  promMetrics,
  type NodeAddress,
  type StateMachine,
} from 'gaios/engine';
import { pino } from 'pino';
import * as promClient from 'prom-client';

import { FormatMachine } from './machine/format-machine.ts';
import { KV_SM_ID } from './machine/kv-logic.ts';
import { KvMachine } from './machine/kv-machine.ts';
import type { MachineKind } from './machine/machine-kind.ts';
import { LOAD_MS_MAX, OPERATION_BYTES_MAX, STOP_MS_MAX } from './resp/limits.ts';
import { HOST, hostAndPort, StartupError } from './server/listen.ts';
import { checkExposure, PASSWORD_VARIABLE, readPassword } from './server/password.ts';
import { replyIn, type Answer, type KvQuery } from './machine/queries.ts';
import type { ReadLevel } from './store/read-level.ts';
import { registerRespMetrics } from './server/service-metrics.ts';
import { startService, type Service } from './server/service.ts';
import { groupOf } from './resp/slots.ts';
import { SqliteKvMachine } from './machine/sqlite-kv-machine.ts';

export interface ServeOptions {
  /** Either these two are set, or `discover`. */
  readonly nodeId?: number;
  readonly nodes?: readonly NodeAddress[];
  readonly discover?: readonly string[];
  readonly address?: string;
  readonly respPort: number;
  readonly adminPort: number;
  /** The address of the RESP port. The admin port and the control port stay on loopback. */
  readonly bind: string;
  readonly passwordFile?: string;
  readonly dataDir: string;
  readonly groups: number;
  /** The node bootstraps nothing, and joins the cluster of the other nodes. */
  readonly join: boolean;
  readonly machine: MachineKind;
  readonly secretFile?: string;
  /** Port of the node's own `adminAddress`, for the `gaios` command. */
  readonly controlPort?: number;
  /** The same port for a node that may have no secret. */
  readonly consolePort?: number;
  readonly timeoutMs: number;
  readonly readLevel: ReadLevel;
  readonly leaseReads: boolean;
  readonly logLevel: string;
}

/** How long a node with `discover` may wait for others to take its votes. */
const HAND_OVER_MS_MAX = 60_000;

/**
 * Resolves with the exit code, when the node has stopped. @throws StartupError
 */
export const serve = async (options: ServeOptions): Promise<number> => {
  const password = readPassword(options.passwordFile, process.env[PASSWORD_VARIABLE]);
  checkExposure(options.bind, password);
  const stopRequested = untilStopRequested(STOP_MS_MAX + (options.discover ? HAND_OVER_MS_MAX : 0));
  const known = knownGroups(options.dataDir);
  if (known !== undefined) checkGroups(options, known);
  // One state machine for all groups. It is closed after the node.
  const stored =
    options.machine === 'sqlite'
      ? new SqliteKvMachine({ directory: join(options.dataDir, 'machines') })
      : undefined;
  const node = await runNode(options, () => stored ?? new KvMachine());
  let service: Service;
  try {
    if (known === undefined) await noteGroups(options, node);
    service = await startService({
      node,
      groupCount: options.groups,
      respHost: options.bind,
      password,
      respPort: options.respPort,
      adminPort: options.adminPort,
      timeoutMs: options.timeoutMs,
      readLevel: options.readLevel,
      metrics: promClient.register,
      now: () => performance.now(),
    });
  } catch (error) {
    await node.close();
    // The folder has just got the cluster's name, with a number of groups that may be wrong.
    if (knownGroups(options.dataDir) === undefined)
      rmSync(join(options.dataDir, 'gaios.cluster'), { force: true });
    throw asStartupError(options, error);
  }
  registerRespMetrics(promClient, service.resp);
  say(servingLine({ ...options, nodeId: node.nodeId }, service));
  if (node.adminAddress !== undefined)
    say(`gaios-kv node ${node.nodeId}: console on http://${node.adminAddress}/console`);
  await stopRequested;
  say(`gaios-kv node ${node.nodeId}: stopping`);
  await service.stop();
  await node.close();
  stored?.close();
  say(`gaios-kv node ${node.nodeId}: stopped`);
  return 0;
};

/** The group of a key depends on the number of groups. With another number, reads would look in the wrong group. */
const checkGroups = ({ groups, dataDir }: ServeOptions, there: number): void => {
  if (there === groups) return;
  throw new StartupError(
    `the keys in ${dataDir} are spread over ${there} groups, so --groups must be ${there}`,
  );
};

const groupsFile = (dataDir: string): string => join(dataDir, 'kv.groups');

/** Undefined at the first start. The node itself does not know: with a larger `groupCount`, it creates more groups. */
const knownGroups = (dataDir: string): number | undefined => {
  const path = groupsFile(dataDir);
  const groups = existsSync(path) ? Number.parseInt(readFileSync(path, 'utf8'), 10) : 0;
  return groups > 0 ? groups : undefined;
};

/**
 * Records the number of groups at the first start. A folder that was made from a checkpoint already has groups. Then
 * the keys show whether the number is the right one. On an empty folder, only the other nodes can tell, and they refuse
 * a wrong number. So it is recorded when the node has become a member, and a mistake can be corrected until then.
 */
const noteGroups = async (options: ServeOptions, node: Node): Promise<void> => {
  const { groups, dataDir } = options;
  const there = node.status().groups;
  checkGroups(options, Math.max(groups, there.length));
  const misplaced = await Promise.all(there.map(({ groupIdx }) => hasForeignKey(node, groupIdx, groups)));
  if (misplaced.includes(true)) {
    throw new StartupError(
      `the keys in ${dataDir} are not spread over ${groups} groups: use the same --groups as when they were written`,
    );
  }
  const note = (): void => writeFileSync(groupsFile(dataDir), `${groups}\n`);
  if (node.showMembership(0).version > 0) note();
  else node.once('membershipChange', note);
};

/** Whether the group has a key that belongs to another group. */
const hasForeignKey = async (node: Node, groupIdx: number, groups: number): Promise<boolean> => {
  const all: KvQuery = { kind: 'keys', pattern: Buffer.from('*') };
  const options = { consistency: 'local', timeoutMs: LOAD_MS_MAX } as const;
  const { result } = await node.read<Answer[]>(groupIdx, KV_SM_ID, [all], options);
  return (replyIn(result[0] ?? []) as Buffer[]).some((key) => groupOf(key, groups) !== groupIdx);
};

const say = (line: string): void => {
  process.stdout.write(`${printable(line)}\n`);
};

const servingLine = (
  { nodeId, dataDir, groups, controlPort, bind }: ServeOptions,
  { respPort, adminPort }: Service,
): string =>
  `gaios-kv node ${nodeId} is serving: RESP on ${hostAndPort(bind, respPort)}, admin on http://${HOST}:${adminPort}, ` +
  `${controlPort === undefined ? '' : `control on ${HOST}:${controlPort}, `}${groups} groups, data in ${dataDir}`;

/**
 * Resolves at the first SIGTERM or SIGINT, or when the parent process of a cluster ends. Further signals are ignored,
 * because Ctrl-C in a terminal reaches both parent and child, and the parent passes it on.
 */
const untilStopRequested = (limitMs: number): Promise<void> =>
  new Promise((resolve) => {
    let requested = false;
    const request = (): void => {
      if (requested) return;
      requested = true;
      // Exit within the promised time, even if something hangs. Everything that was acknowledged is on disk.
      setTimeout(() => {
        process.stderr.write(`gave up on a clean stop after ${limitMs} ms\n`);
        process.exit(0);
      }, limitMs).unref();
      resolve();
    };
    process.on('SIGTERM', request);
    process.on('SIGINT', request);
    if (process.connected) process.on('disconnect', request);
  });

const runNode = async (options: ServeOptions, machine: () => StateMachine): Promise<Node> => {
  const controlPort = options.controlPort ?? options.consolePort;
  const secret = options.secretFile === undefined ? {} : { secret: readSecret(options.secretFile) };
  const control = controlPort === undefined ? {} : { adminAddress: `${HOST}:${controlPort}` };
  const logger = pino(
    {
      level: options.logLevel,
      base: { node: options.nodeId },
      // JSON leaves some control characters as they are.
      hooks: { streamWrite: (line) => `${printable(line.trimEnd())}\n` },
    },
    pino.destination({ dest: 2, sync: true }),
  );
  promClient.collectDefaultMetrics();
  try {
    return await Node.run({
      ...membersOf(options),
      address: options.address,
      dataDir: options.dataDir,
      // So nodes with different numbers of groups refuse each other.
      clusterName: `gaios-kv, ${options.groups} groups`,
      groupCount: options.groups,
      stateMachines: () => [machine(), new FormatMachine()],
      timeoutMs: options.timeoutMs,
      leaseReads: options.leaseReads,
      logger: pinoLogger(logger),
      metrics: promMetrics(promClient),
      tuning: { valueBytesMax: OPERATION_BYTES_MAX },
      ...secret,
      ...control,
    });
  } catch (error) {
    throw asStartupError(options, error);
  }
};

const asStartupError = (options: ServeOptions, error: unknown): unknown =>
  error instanceof GaiosError ? new StartupError(startupText(options, error), { cause: error }) : error;

type Members =
  | { readonly nodeId: number; readonly nodes: readonly NodeAddress[] }
  | { readonly discover: readonly string[]; readonly placement: 'everywhere' };

/** The members as the node starts with them. The log takes precedence once the node has learned it. @throws StartupError */
const membersOf = ({ nodes, nodeId, discover, join: joins }: ServeOptions): Members => {
  // Every node answers for every key from its own machines.
  if (discover !== undefined) return { discover, placement: 'everywhere' };
  if (nodeId === undefined || nodes === undefined)
    throw new StartupError('give --node-id and --nodes, or --discover');
  return {
    nodeId,
    nodes: nodes.map((node) => (joins && node.nodeId === nodeId ? { ...node, role: 'learner' } : node)),
  };
};

/** The error text for the operator. A busy port reads the same for all ports. */
const startupText = (options: ServeOptions, error: GaiosError): string => {
  const { nodeId, nodes, dataDir, controlPort, consolePort } = options;
  if (/^(?:STORAGE|MACHINE)_/.test(error.code))
    return `${error.code}: ${error.message}${placeOf(dataDir, error)}`;
  if (error.code !== 'TRANSPORT_ADDRESS') return `${error.code}: ${error.message}`;
  if (error.facts['adminAddress'] !== undefined) {
    const why = error.message.includes('EADDRINUSE')
      ? 'is already in use'
      : `cannot be used (${error.message})`;
    return `${controlPort === undefined ? 'console' : 'control'} port ${controlPort ?? consolePort} on ${HOST} ${why}`;
  }
  const address = nodes?.find((each) => each.nodeId === nodeId)?.address ?? options.address ?? '?';
  const busy = `${error.message} ${String(error.cause)}`.includes('EADDRINUSE');
  return busy
    ? `peer port ${address.slice(address.lastIndexOf(':') + 1)} on ${address} is already in use`
    : `peer address ${address}: ${error.message}`;
};

/** Names the folder, group and instance of an error. The operator may have several nodes and backups. */
const placeOf = (dataDir: string, { message, facts }: GaiosError): string => {
  const { groupIdx, instanceId } = facts;
  const place = [
    ...(groupIdx === undefined ? [] : [`group ${Number(groupIdx)}`]),
    ...(instanceId === undefined ? [] : [`instance ${Number(instanceId)}`]),
    ...(message.includes(dataDir) ? [] : [`in ${dataDir}`]),
  ];
  return place.length === 0 ? '' : ` (${place.join(', ')})`;
};

/** Reading the file in another way would change the secret of clusters that are running. */
const readSecret = (file: string): string => {
  try {
    return readFileSync(file, 'utf8').trimEnd();
  } catch (error) {
    throw new StartupError(`cannot read the secret file: ${(error as Error).message}`, { cause: error });
  }
};
