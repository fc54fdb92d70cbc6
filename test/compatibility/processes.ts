/** Runs the programs of a built checkout, which is this one or a release. */

import { execFile, fork, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { RespClient } from '../../examples/kv/test/support/resp-client.ts';
import { freePorts } from '../support/ports.ts';

export const thisCheckout = fileURLToPath(new URL('../..', import.meta.url));

export const run = promisify(execFile);

const WAIT_MS_MAX = 60_000;

export const until = async (what: string, isMet: () => unknown): Promise<void> => {
  const deadline = performance.now() + WAIT_MS_MAX;
  while (!(await isMet())) {
    if (performance.now() > deadline) throw new Error(`waited in vain until ${what}`);
    await sleep(20);
  }
};

const children = new Set<ChildProcess>();

const track = (child: ChildProcess): ChildProcess => {
  children.add(child);
  return child.once('exit', () => children.delete(child));
};

const end = async (child: ChildProcess, signal: NodeJS.Signals): Promise<void> => {
  if (!children.has(child)) return;
  child.kill(signal);
  await once(child, 'exit');
};

export const killAll = async (): Promise<void> => {
  await Promise.all([...children].map((child) => end(child, 'SIGKILL')));
};

/** The `gaios` command. */
export const gaios = (checkout: string, ...args: string[]) =>
  run(process.execPath, [join(checkout, 'packages/cli/dist/main.js'), ...args]);

/** A process of `service.mjs`, `machines.mjs` or `client.mjs`. */
export class Service {
  readonly faults: unknown[] = [];
  readonly installed: { groupIdx: number; from: number }[] = [];
  readonly #child: ChildProcess;
  readonly #calls = new Map<number, { resolve: (result: never) => void; reject: (error: Error) => void }>();
  readonly #isReleased: boolean;
  #lastId = 0;

  private constructor(checkout: string, { execPath, ...options }: { execPath?: string }, file: string) {
    this.#isReleased = checkout !== thisCheckout;
    const program = fileURLToPath(new URL(file, import.meta.url));
    const settings = { execPath, execArgv: [], serialization: 'advanced' as const };
    this.#child = track(fork(program, [checkout, JSON.stringify(options)], settings));
    this.#child.on('message', (message) => this.#receive(message));
    this.#child.on('exit', (code, signal) => {
      for (const { reject } of this.#calls.values())
        reject(new Error(`the service ended: ${code ?? signal}`));
    });
  }

  /** `options` are those of `Node.run`, and `execPath` for another Node.js. */
  static async start(checkout: string, options: object, file = 'service.mjs'): Promise<Service> {
    const service = new Service(checkout, options, file);
    await new Promise((resolve, reject) => service.#calls.set(0, { resolve, reject }));
    return service;
  }

  /** The signal or exit code with which the process has ended; null while it runs. */
  get ending(): string | number | null {
    return this.#child.signalCode ?? this.#child.exitCode;
  }

  /** Calls a method of the node. */
  // oxlint-disable-next-line typescript/no-explicit-any -- the types are those of another build
  call(method: string, ...args: unknown[]): Promise<any> {
    return new Promise((resolve, reject) => {
      const id = ++this.#lastId;
      this.#calls.set(id, { resolve, reject });
      this.#child.send({ id, method, args }, (error) => error && reject(error));
    });
  }

  /** The values of a machine in base64, by a linearizable read. */
  async list(groupIdx: number, smId: number): Promise<string[]> {
    return [...(await this.call('read', groupIdx, smId, null)).result];
  }

  async checkpoint(groupIdx: number): Promise<void> {
    try {
      await this.call('checkpoint', groupIdx);
    } catch (error) {
      if (!this.#isKnownRace((error as Error).message)) throw error;
      await this.checkpoint(groupIdx);
    }
  }

  /** In 0.1.0 and 0.2.0, the clean-up after an aborted checkpoint can delete the folder of the next one. */
  #isKnownRace(reason = ''): boolean {
    return this.#isReleased && /\.making.*ENOENT/.test(reason);
  }

  /** Makes a checkpoint, and waits until the log up to `instanceId` is deleted. Needs `EAGER_CLEANING`. */
  async deleteLog(groupIdx: number, instanceId: number): Promise<void> {
    await this.checkpoint(groupIdx);
    await until(
      `the log of group ${groupIdx} is deleted up to ${instanceId}`,
      async () => (await this.call('getMinChosenInstanceId', groupIdx)) > instanceId,
    );
  }

  /** Waits until the log archive has everything that was acknowledged. */
  async archived(): Promise<void> {
    const nowMs = Date.now();
    await until(
      'the log is archived',
      async () => (await this.call('status')).backups.log.restorable?.atMs > nowMs + 500,
    );
  }

  async close(): Promise<void> {
    await this.call('close');
    await this.kill();
  }

  kill(): Promise<void> {
    return end(this.#child, 'SIGKILL');
  }

  // oxlint-disable-next-line typescript/no-explicit-any -- as above
  #receive({ id, result, error, fault, installed }: any): void {
    if (fault !== undefined && !this.#isKnownRace(fault.event?.reason)) this.faults.push(fault);
    if (installed !== undefined) this.installed.push(installed);
    const call = this.#calls.get(id);
    this.#calls.delete(id);
    if (error === undefined) call?.resolve(result as never);
    else call?.reject(Object.assign(new Error(error.message), error));
  }
}

/** Tuning with which a node deletes all log that a checkpoint covers, even if a peer still needs it. */
export const EAGER_CLEANING = { checkpointKeep: 1, holdLogCount: 0, cleanLagMax: 0, cleanSettleMs: 0 };

/** The options with which `service.mjs` also has a machine on a thread. */
export const ON_THREADS = {
  threads: { module: fileURLToPath(new URL('on-thread.mjs', import.meta.url)), count: 1 },
};

/** The options of a node without peers. It listens on any free port, since nobody dials the address on record. */
export const alone = (dataDir: string) => ({
  nodeId: 1,
  nodes: [{ nodeId: 1, address: '127.0.0.1:7101' }],
  listenAddress: '127.0.0.1:0',
  groupCount: 2,
  dataDir,
});

/** One node of the key-value example. With `secretFile`, it opens the port for the `gaios` command. */
export const startKv = async (
  checkout: string,
  { dataDir, machine, secretFile }: { dataDir: string; machine: string; secretFile?: string },
) => {
  const port = await freePorts(4);
  const flags = {
    'node-id': 1,
    nodes: `1=127.0.0.1:${port}`,
    'resp-port': port + 1,
    'admin-port': port + 2,
    'data-dir': dataDir,
    groups: 2,
    machine,
    'timeout-ms': 30_000,
    'log-level': 'error',
    ...(secretFile === undefined ? {} : { 'control-port': port + 3, 'secret-file': secretFile }),
  };
  const args = Object.entries(flags).flatMap(([name, value]) => [`--${name}`, String(value)]);
  const program = join(checkout, 'examples/kv/dist/main.js');
  const child = track(
    spawn(process.execPath, [program, 'serve', ...args], { stdio: ['ignore', 'pipe', 'inherit'] }),
  );
  await new Promise((resolve, reject) => {
    child.stdout?.once('data', resolve);
    child.once('exit', (code) => reject(new Error(`the example ended with ${code}`)));
  });
  const client = (await RespClient.open(port + 1))!;
  return {
    controlAddress: `127.0.0.1:${port + 3}`,
    send: async (...command: string[]) => {
      const reply = await client.send(...command);
      if (reply.kind !== 'answer') throw new Error(`${command[0]}: ${reply.text}`);
      return reply.value;
    },
    close: () => {
      client.close();
      return end(child, 'SIGTERM');
    },
  };
};
