/** Runs the built example under `gaios serve`, and kills nodes while groups move, during a copy, and during a load. */

import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { randomBytes, randomInt } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, expect, test } from '@jest/globals';
import { connect, type CallError } from '@gaios/client';
import { freePorts } from '../../../test/support/ports.ts';
import { share } from '../../../test/support/share.ts';
import { SHARD } from '../src/calls.ts';
import { encode } from '../src/operations.ts';
import { Shard } from '../src/store.ts';

const pathOf = (path: string) => fileURLToPath(new URL(path, import.meta.url));
const [GAIOS, SERVER, CLIENT] = [
  '../../../packages/cli/dist/main.js',
  '../dist/server.js',
  '../dist/client.js',
].map(pathOf);
const NODE_IDS = [1, 2, 3, 4, 5];
const GROUPS = Array.from({ length: Shard.groups }, (_, groupIdx) => groupIdx);
const root = mkdtempSync(join(tmpdir(), 'gaios-store-'));
const basePort = await freePorts(3 * NODE_IDS.length);
const [peers, admins, ports] = [0, 1, 2].map((kind) =>
  NODE_IDS.map((_, at) => `127.0.0.1:${basePort + 5 * kind + at}`),
);
const { PATH, NODE_COMPILE_CACHE } = process.env;
const env = { PATH, NODE_COMPILE_CACHE, GAIOS_SECRET_FILE: join(root, 'secret') };
const [token, tokenFile] = [randomBytes(16).toString('hex'), join(root, 'token')];
writeFileSync(tokenFile, token, { mode: 0o600 });
writeFileSync(env.GAIOS_SECRET_FILE, randomBytes(16).toString('hex'), { mode: 0o600 });

const run = async (...args: string[]) => {
  const all = { ...env, GAIOS_ADMIN: admins.join(), GAIOS_CLIENTS: ports.join(), GAIOS_TOKEN: token };
  return (await promisify(execFile)(process.execPath, args, { env: all, timeout: 120_000 })).stdout;
};

/** As an operator would, repeats a command that a dead node has interrupted. */
const insist = async (...args: string[]): Promise<string> => {
  for (let attempt = 1; ; attempt++) {
    try {
      return await run(GAIOS, ...args);
    } catch (error) {
      const ended = nodes.find((node) => node.hasFailed);
      if (ended !== undefined) throw new Error(ended.log.slice(-2_000), { cause: error });
      if (attempt === 10) throw new Error(`${error.message}${error.stdout}`, { cause: error });
      await sleep(1_000);
    }
  }
};

class StoreNode {
  log = '';
  readonly nodeId: number;
  #child!: ChildProcess;
  #closed!: Promise<unknown>;

  constructor(nodeId: number) {
    this.nodeId = nodeId;
    this.start();
  }

  start() {
    const flags = {
      'node-id': this.nodeId,
      nodes: peers.map((address, at) => `${at + 1}=${address}`).join(),
      'data-dir': join(root, `${this.nodeId}`),
      'admin-address': admins[this.nodeId - 1],
      'clients-token-file': tokenFile,
      'clients-address': ports[this.nodeId - 1],
      // Old log is deleted at once, so that a replica that moves needs a checkpoint.
      'tuning-hold-log-count': 0,
      'tuning-hold-log-bytes': 0,
      'tuning-clean-settle-ms': 0,
    };
    const args = Object.entries(flags).flatMap(([name, value]) => [`--${name}`, `${value}`]);
    const child = (this.#child = spawn(process.execPath, [GAIOS, 'serve', SERVER, ...args], { env }));
    this.#closed = once(child, 'close');
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (this.log += text));
  }

  /** Whether a store of this node is being copied, or a checkpoint is being loaded into one. */
  has(name: 'copy' | 'incoming') {
    const folderOf = (groupIdx: number) =>
      join(root, `${this.nodeId}/machines/${groupIdx}-0/group-${groupIdx}-sm-1`);
    return GROUPS.some((groupIdx) => existsSync(join(folderOf(groupIdx), name)));
  }

  get hasFailed() {
    return this.#child.exitCode !== null;
  }

  async stop(signal: NodeJS.Signals) {
    this.#child.kill(signal);
    await this.#closed;
    return this.#child.exitCode;
  }
}

const nodes: StoreNode[] = [];
const writing = new AbortController();
afterAll(async () => {
  writing.abort();
  await Promise.all(nodes.map((node) => node.stop('SIGKILL')));
  rmSync(root, { recursive: true, force: true });
});

/** Runs a command. Kills the first node that is seen with this folder meanwhile, or else any node, and starts it again. */
const killDuring = async (name: 'copy' | 'incoming', ...command: string[]) => {
  const done = insist(...command);
  let victim: StoreNode | undefined;
  while (victim === undefined) {
    const isDone = await Promise.race([done.then(() => true), sleep(5, false)]);
    victim = isDone ? nodes[randomInt(nodes.length)] : nodes.find((node) => node.has(name));
  }
  await victim.stop('SIGKILL');
  victim.start();
  await done;
  await insist('ready', '--wait', '30');
};

test('every write is applied once, while nodes are killed and groups move', async () => {
  nodes.push(...NODE_IDS.map((nodeId) => new StoreNode(nodeId)));
  await insist('ready', '--wait', '30');
  expect(await run(CLIENT, 'put', 'color', 'red')).toBe('{"status":"ok","version":1}\n');
  expect(await run(CLIENT, 'put', 'color', 'blue', '0')).toBe('{"status":"conflict","version":1}\n');
  await insist('rebalance', '--replicas', '3');

  // Each key has one writer, and its version counts the writes. So a write that is lost or repeated shows at once.
  const client = await connect(ports, { token, timeoutMs: 120_000 });
  const write = async (key: string) => {
    const shard = client.stateMachine(SHARD, { key });
    let version = 0;
    for (; !writing.signal.aborted; await sleep(share(500, 250))) {
      const value = randomBytes(1_000).toString('hex');
      const expected = { status: 'ok', version: ++version };
      const written = await shard.propose(encode({ key, value })).catch((error: CallError) => {
        // All replicas that had the result may have been killed.
        if (error.code !== 'RESULT_LOST' || error.outcome !== 'executed') throw error;
        return expected;
      });
      expect([written, await shard.read(key)]).toEqual([expected, { version, value }]);
    }
    return version;
  };
  const written = Promise.all(Array.from({ length: 16 }, (_, number) => write(`key-${number}`)));
  const trouble = async () => {
    for (let round = 0; round < share(1, 5); round++) {
      await killDuring('copy', 'checkpoint', 'create');
      await killDuring('incoming', 'drain', `${NODE_IDS[round]}`);
      await killDuring('incoming', 'rebalance', '--replicas', '3');
    }
    writing.abort();
  };
  const [versions] = await Promise.all([written, trouble()]);
  await client.close();

  expect(Math.min(...versions)).toBeGreaterThan(5);
  expect(await run(CLIENT, 'get', 'color')).toBe('{"version":1,"value":"red"}\n');
  // The replicas compare their stores at this checkpoint.
  await insist('checkpoint', 'create');
  for (const node of nodes) expect(node.log).not.toMatch(/"level":"error".*differ/);
  expect(await Promise.all(nodes.map((node) => node.stop('SIGTERM')))).toEqual([0, 0, 0, 0, 0]);
}, 600_000);
