/** Three processes of `gaios serve`, and the commands of their operator. */

import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { TOKEN } from '../harness/work-dir.ts';

export const NODE_IDS = [1, 2, 3];
const PORTS = ['peer', 'admin', 'client'] as const;
export const PORT_COUNT = PORTS.length * NODE_IDS.length;

const GAIOS = fileURLToPath(new URL('../../../packages/cli/dist/main.js', import.meta.url));
/** This limit only detects hangs. */
const WAIT_MS = 900_000;

export class Cluster {
  readonly #folder: string;
  readonly #ports: readonly number[];
  readonly #env: NodeJS.ProcessEnv;
  readonly #nodes = new Map<number, ChildProcess>();

  constructor(folder: string, ports: readonly number[], options: NodeJS.ProcessEnv = {}) {
    this.#folder = folder;
    this.#ports = ports;
    this.#env = {
      ...options,
      GAIOS_SECRET_FILE: join(folder, 'secret'),
      GAIOS_CLIENTS_TOKEN_FILE: join(folder, 'token'),
    };
    writeFileSync(join(folder, 'token'), TOKEN, { mode: 0o600 });
    writeFileSync(join(folder, 'secret'), randomBytes(16).toString('hex'), { mode: 0o600 });
    writeFileSync(
      join(folder, 'server.mjs'),
      "export const machines = new URL('shop.mjs', import.meta.url);",
    );
    process.prependListener('exit', () => {
      for (const node of this.#nodes.values()) node.kill('SIGKILL');
    });
  }

  get dataFolder(): string {
    return join(this.#folder, 'data');
  }

  get pids(): number[] {
    return [...this.#nodes.values()].flatMap(({ pid }) => pid ?? []);
  }

  get members(): string[] {
    return NODE_IDS.map((nodeId) => `${nodeId}=${this.address('peer', nodeId)}`);
  }

  address(port: (typeof PORTS)[number], nodeId: number): string {
    return `127.0.0.1:${this.#ports[PORTS.indexOf(port) * NODE_IDS.length + nodeId - 1]}`;
  }

  dataDir(nodeId: number): string {
    return join(this.dataFolder, `node-${nodeId}`);
  }

  /** Takes effect on each node at its next start. */
  edit(source: string): void {
    writeFileSync(join(this.#folder, 'shop.mjs'), source);
  }

  /** Resolves when these nodes are ready. */
  async start(...nodeIds: number[]): Promise<void> {
    for (const nodeId of nodeIds) {
      const env = {
        ...this.#env,
        GAIOS_NODE_ID: `${nodeId}`,
        GAIOS_NODES: this.members.join(),
        GAIOS_DATA_DIR: this.dataDir(nodeId),
        GAIOS_ADMIN_ADDRESS: this.address('admin', nodeId),
        GAIOS_CLIENTS_ADDRESS: this.address('client', nodeId),
      };
      const args = [GAIOS, 'serve', join(this.#folder, 'server.mjs')];
      const node = spawn(process.execPath, args, { env, stdio: ['ignore', 'pipe', 'inherit'] });
      createInterface(node.stdout).on('line', (line) => {
        if (line.includes('"level":"error"')) process.stderr.write(`${line}\n`);
      });
      this.#nodes.set(nodeId, node);
    }
    for (const nodeId of nodeIds) {
      const url = `http://${this.address('admin', nodeId)}/ready`;
      await this.until(
        `node ${nodeId} is ready`,
        async () => (await fetch(url).catch(() => {}))?.ok === true,
      );
    }
  }

  freeze(nodeId: number): void {
    this.#nodes.get(nodeId)?.kill('SIGSTOP');
  }

  async stop(nodeId: number, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const node = this.#nodes.get(nodeId);
    if (node?.kill(signal) === true) await once(node, 'exit');
    this.#nodes.delete(nodeId);
  }

  /** Waits until the cluster can spare any node. */
  settle(): Promise<void> {
    return this.admin('ready', '--for-restart', '--wait', `${WAIT_MS / 1000}`);
  }

  admin(...args: string[]): Promise<void> {
    return this.gaios(...args, '--admin', NODE_IDS.map((nodeId) => this.address('admin', nodeId)).join());
  }

  async gaios(...args: string[]): Promise<void> {
    await promisify(execFile)(process.execPath, [GAIOS, ...args], { env: this.#env, timeout: WAIT_MS });
  }

  /** Rejects if a node ends meanwhile. */
  async until(what: string, isMet: () => boolean | Promise<boolean>): Promise<void> {
    for (const endMs = performance.now() + WAIT_MS; !(await isMet()); await sleep(100)) {
      for (const [nodeId, { exitCode, signalCode }] of this.#nodes)
        if ((exitCode ?? signalCode) !== null)
          throw new Error(`node ${nodeId} has ended with ${exitCode ?? signalCode}`);
      if (performance.now() > endMs) throw new Error(`waited in vain until ${what}`);
    }
  }
}
