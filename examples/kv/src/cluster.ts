/**
 * The command `cluster`, which `npm start` runs: three `serve` processes on this machine. It starts them, waits until
 * they serve, prints how to use them, and stops them. It does not restart a node that dies, so that you can watch what
 * the other two do.
 */

import { spawn, type ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { extname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

import { printable } from 'gaios/engine';

import { HOST, listen, StartupError } from './server/listen.ts';
import type { MachineKind } from './machine/machine-kind.ts';
import { checkExposure, PASSWORD_VARIABLE, readPassword } from './server/password.ts';
import { textOfLevel, type ReadLevel } from './store/read-level.ts';

export interface ClusterOptions {
  /** Ports of node 1. Nodes 2 and 3 use the next two ports. */
  readonly respPort: number;
  readonly adminPort: number;
  readonly peerPort: number;
  /** The address of the RESP ports. All other ports stay on loopback. */
  readonly bind: string;
  readonly passwordFile?: string;
  /** Without it, the console and the `gaios` command get a port that is free. */
  readonly controlPort?: number;
  /** Each node gets its own folder in this one. */
  readonly dataDir: string;
  readonly groups: number;
  readonly machine: MachineKind;
  readonly timeoutMs: number;
  readonly readLevel: ReadLevel;
  readonly leaseReads: boolean;
  /** Delete the data of the nodes first. */
  readonly fresh: boolean;
}

/** The default of `adminPort`, and the port of node 1's console that goes with it. */
export const ADMIN_PORT = 8081;
const CONSOLE_PORT = 7201;
const NODE_IDS = [1, 2, 3] as const;
/** Time between two health checks during the start. */
const HEALTH_INTERVAL_MS = 100;
/** Time between two messages about what is still missing during the start. */
const WAITING_LINE_MS = 10_000;
/** A child normally stops within 15 s. It is killed after this time, so that everything ends within 20 s. */
const KILL_AFTER_MS = 17_000;

const say = (text: string): void => {
  process.stdout.write(`${text.split('\n').map(printable).join('\n')}\n`);
};

const folderOf = (options: ClusterOptions, nodeId: number): string => join(options.dataDir, `node-${nodeId}`);

/** Resolves with the exit code when all three nodes have stopped. @throws StartupError */
export const cluster = async (options: ClusterOptions): Promise<number> => {
  // The nodes inherit the variable.
  checkExposure(options.bind, readPassword(options.passwordFile, process.env[PASSWORD_VARIABLE]));
  const stop = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => stop.abort());
  // Check the ports before deleting data: they are busy if a cluster is running on it.
  await refuseBusyPorts(options);
  if (options.fresh) {
    for (const nodeId of NODE_IDS) rmSync(folderOf(options, nodeId), { recursive: true, force: true });
  }
  ensureSecret(options);
  const consolePorts = await Promise.all(NODE_IDS.map((nodeId) => consolePortOf(options, nodeId)));
  const children = NODE_IDS.map((nodeId) => new Child(options, nodeId, consolePorts[nodeId - 1] ?? 0));
  const ended = Promise.all(children.map(({ exited }) => exited));
  try {
    const serving = await untilServing(options, children, stop.signal);
    if (serving) {
      say(howToTalk(options, children[0]?.consoleUrl ?? ''));
      for (const child of children) child.announceEnd(stop.signal);
      await Promise.race([ended, aborted(stop.signal)]);
    }
  } finally {
    await stopAll(children);
  }
  // Without a signal, the nodes ended by themselves.
  return stop.signal.aborted ? 0 : 1;
};

const secretFileOf = ({ dataDir }: ClusterOptions): string => join(dataDir, 'secret');

/** Creates the secret that the nodes share. Everybody who can read the file can change the cluster. */
const ensureSecret = (options: ClusterOptions): void => {
  const file = secretFileOf(options);
  if (existsSync(file)) return;
  mkdirSync(options.dataDir, { recursive: true });
  writeFileSync(file, `${randomBytes(32).toString('hex')}\n`, { mode: 0o600 });
};

const refuseBusyPorts = async (options: ClusterOptions): Promise<void> => {
  const ports = NODE_IDS.flatMap((nodeId) => [
    { port: options.respPort + nodeId - 1, purpose: 'RESP' },
    { port: options.adminPort + nodeId - 1, purpose: 'admin' },
    { port: options.peerPort + nodeId - 1, purpose: 'peer' },
    ...(options.controlPort === undefined
      ? []
      : [{ port: options.controlPort + nodeId - 1, purpose: 'control' }]),
  ]);
  // One port after the other, so that the error names the first busy one.
  for (const { port, purpose } of ports)
    await tryPort(port, purpose, purpose === 'RESP' ? options.bind : HOST);
};

/** @throws StartupError */
const tryPort = async (port: number, purpose: string, host: string): Promise<void> => {
  const probe = createServer();
  await listen(probe, port, purpose, host);
  await new Promise<void>((resolve) => {
    probe.close(() => resolve());
  });
};

/**
 * Nobody has asked for this port, so it must never keep a cluster from starting. A cluster on other ports, and a node
 * whose usual one is busy, get 0, which is any.
 */
const consolePortOf = async (options: ClusterOptions, nodeId: number): Promise<number> => {
  const usual = CONSOLE_PORT + nodeId - 1;
  const isAskedFor = [options.respPort, options.peerPort].some(
    (first) => usual >= first && usual < first + NODE_IDS.length,
  );
  if (options.adminPort !== ADMIN_PORT || isAskedFor) return 0;
  return tryPort(usual, 'console', HOST).then(
    () => usual,
    () => 0,
  );
};

class Child {
  readonly nodeId: number;
  readonly process: ChildProcess;
  /** Resolves with a text about how the process ended. */
  readonly exited: Promise<string>;
  running = true;
  /** The last line on stderr. If the node did not start, it is the reason. */
  lastError = '';
  /** Known once the node has printed it. */
  consoleUrl: string | undefined;

  constructor(options: ClusterOptions, nodeId: number, consolePort: number) {
    this.nodeId = nodeId;
    const nodes = NODE_IDS.map((id) => `${id}=${HOST}:${options.peerPort + id - 1}`).join(',');
    const main = fileURLToPath(new URL(`main${extname(import.meta.url)}`, import.meta.url));
    const flags = {
      'node-id': nodeId,
      nodes,
      bind: options.bind,
      'resp-port': options.respPort + nodeId - 1,
      'admin-port': options.adminPort + nodeId - 1,
      'data-dir': folderOf(options, nodeId),
      'secret-file': secretFileOf(options),
      groups: options.groups,
      machine: options.machine,
      'timeout-ms': options.timeoutMs,
      'read-level': textOfLevel(options.readLevel).replace(' ', ':'),
    };
    const args = Object.entries(flags).flatMap(([name, value]) => [`--${name}`, String(value)]);
    if (options.passwordFile !== undefined) args.push('--password-file', options.passwordFile);
    if (options.leaseReads) args.push('--lease-reads');
    if (options.controlPort === undefined) args.push('--console-port', String(consolePort));
    else args.push('--control-port', String(options.controlPort + nodeId - 1));
    // The IPC channel carries no messages. It closes when this process dies, even by SIGKILL, and then the node stops,
    // too.
    this.process = spawn(process.execPath, [main, 'serve', ...args], {
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    });
    this.exited = new Promise((resolve) => {
      this.process.once('exit', (code, signal) => {
        this.running = false;
        resolve(signal === null ? `ended with exit code ${code ?? '?'}` : `was ended by ${signal}`);
      });
      this.process.once('error', (error) => {
        this.running = false;
        resolve(`could not be started: ${error.message}`);
      });
    });
    this.#passOn(this.process.stdout, (line) => {
      this.consoleUrl ??= /console on (\S+)$/.exec(line)?.[1];
      say(`[${nodeId}] ${line}`);
    });
    this.#passOn(this.process.stderr, (line) => {
      this.lastError = line;
      process.stderr.write(`[${nodeId}] ${printable(line)}\n`);
    });
  }

  /** Prints a message if the node ends before `stopped`. */
  announceEnd(stopped: AbortSignal): void {
    void this.exited.then((how) => stopped.aborted || say(`node ${this.nodeId} ${how}; it is not restarted`));
  }

  #passOn(stream: NodeJS.ReadableStream | null, write: (line: string) => void): void {
    if (stream !== null) createInterface({ input: stream }).on('line', write);
  }
}

/** Resolves with false if `signal` was aborted first. @throws StartupError if a node has ended */
const untilServing = async (
  options: ClusterOptions,
  children: readonly Child[],
  signal: AbortSignal,
): Promise<boolean> => {
  const started = performance.now();
  let said = started;
  while (!signal.aborted) {
    const gone = children.find(({ running }) => !running);
    if (gone !== undefined)
      throw new StartupError(`node ${gone.nodeId} ${await gone.exited}: ${gone.lastError}`);
    const missing = (await Promise.all(children.map(({ nodeId }) => healthProblem(options, nodeId)))).flat();
    if (missing.length === 0 && children.every(({ consoleUrl }) => consoleUrl !== undefined)) return true;
    if (performance.now() - said > WAITING_LINE_MS) {
      said = performance.now();
      say(`still waiting after ${Math.round((said - started) / 1000)} s: ${missing.join('; ')}`);
    }
    await sleep(HEALTH_INTERVAL_MS);
  }
  return false;
};

/** The reason why the node cannot serve yet. Empty if it can. */
const healthProblem = async (options: ClusterOptions, nodeId: number): Promise<string[]> => {
  try {
    const url = `http://${HOST}:${options.adminPort + nodeId - 1}/healthz`;
    const response = await fetch(url, { signal: AbortSignal.timeout(1_000) });
    const { problems = [] } = (await response.json()) as { problems?: string[] };
    if (response.ok) return [];
    return [`node ${nodeId}: ${problems[0] ?? `status ${response.status}`} (${problems.length} problems)`];
  } catch {
    return [`node ${nodeId} does not answer yet`];
  }
};

const aborted = (signal: AbortSignal): Promise<void> =>
  new Promise((resolve) => {
    if (signal.aborted) resolve();
    signal.addEventListener('abort', () => resolve(), { once: true });
  });

const stopAll = async (children: readonly Child[]): Promise<void> => {
  for (const child of children) if (child.running) child.process.kill('SIGTERM');
  const timer = setTimeout(() => {
    for (const child of children) if (child.running) child.process.kill('SIGKILL');
  }, KILL_AFTER_MS);
  await Promise.all(children.map(({ exited }) => exited));
  clearTimeout(timer);
};

const howToTalk = (options: ClusterOptions, consoleUrl: string): string => {
  const { respPort, adminPort, dataDir, groups } = options;
  const ports = (first: number): string => NODE_IDS.map((nodeId) => first + nodeId - 1).join(', ');
  return [
    '',
    `Three nodes are serving ${groups} groups; their data is under ${dataDir}.`,
    `  ${consoleUrl.padEnd(38)}the console, for a browser`,
    `  redis-cli -p ${respPort}                     RESP on ${options.bind}, ports ${ports(respPort)}; any node accepts any command`,
    `  curl http://${HOST}:${adminPort}/status      admin ports ${ports(adminPort)}: /status, /healthz, /metrics`,
    `  gaios status --admin ${new URL(consoleUrl).host} --secret-file ${secretFileOf(options)}`,
    '                                        in a clone, gaios is: node packages/cli/dist/main.js',
    '  Ctrl-C stops all three; the next start continues with the same data.',
    '',
  ].join('\n');
};
