/** Three node processes and their clients. Every connection among them leads through a proxy. */

import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { until } from '@gaios/test-harness/sockets';
import { freePort } from '../support/ports.ts';
import type { Line } from './checks.ts';
import { SilentProxy } from './proxy.ts';

export const NODE_IDS = [1, 2, 3];

interface Endpoints {
  readonly peerPort: number;
  readonly clientPort: number;
  readonly peers: SilentProxy;
  readonly clients: SilentProxy;
}

export class Cluster {
  /** What the clients have printed. */
  readonly lines: Line[] = [];
  readonly endpoints = new Map<number, Endpoints>();
  /** Nodes by their ids, and clients by their names. */
  readonly #processes = new Map<number | string, ChildProcess>();
  readonly #leaders = new Map<number, number>();
  readonly #folder = mkdtempSync(join(tmpdir(), 'gaios-faults-'));
  readonly #deaths: string[] = [];
  #clientCount = 0;

  async start(): Promise<void> {
    for (const nodeId of NODE_IDS) {
      const [peerPort, clientPort] = [await freePort(), await freePort()];
      const [peers, clients] = [await SilentProxy.to(peerPort), await SilentProxy.to(clientPort)];
      this.endpoints.set(nodeId, { peerPort, clientPort, peers, clients });
    }
    for (const nodeId of NODE_IDS) this.startNode(nodeId);
    await this.leader();
  }

  get clients(): string[] {
    return [...this.#processes.keys()].filter((name) => typeof name === 'string');
  }

  startNode(nodeId: number): void {
    const { peerPort, clientPort, clients } = this.endpoints.get(nodeId)!;
    const options = {
      nodeId,
      nodes: [...this.endpoints].map(([id, { peers }]) => ({ nodeId: id, address: peers.address })),
      listenAddress: `127.0.0.1:${peerPort}`,
      dataDir: join(this.#folder, String(nodeId)),
      clients: { address: `127.0.0.1:${clientPort}`, advertise: clients.address, allowAnonymous: true },
      // All have one clock. So a holder counts on nearly the whole time to live, and a wrong count shows.
      tuning: { maxClockSkewMs: 100 },
    };
    this.#fork(nodeId, 'node.mjs', [JSON.stringify(options)], ({ leader }) =>
      this.#leaders.set(nodeId, leader),
    );
  }

  /** The client is told of one node only. */
  startClient(): void {
    const name = `c${++this.#clientCount}`;
    const { clients } = this.endpoints.get(1 + (this.#clientCount % NODE_IDS.length))!;
    this.#fork(name, 'client.mjs', [name, clients.address], (line) => this.lines.push(line));
  }

  /** Waits until all nodes name the same. */
  async leader(): Promise<number> {
    const named = () => this.#leaders.get(1) ?? 0;
    await this.until('all know the leader', () =>
      NODE_IDS.every((nodeId) => named() > 0 && this.#leaders.get(nodeId) === named()),
    );
    return named();
  }

  order(client: string, order: 'lock' | 'job' | 'stop'): void {
    this.#processes.get(client)!.send(order);
  }

  signal(name: number | string, signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#processes.get(name)!.kill(signal);
  }

  async kill(name: number | string): Promise<void> {
    const child = this.#processes.get(name)!;
    this.#processes.delete(name);
    child.kill('SIGKILL');
    await once(child, 'close');
    if (typeof name === 'number') this.#leaders.delete(name);
  }

  cutFromPeers(nodeId: number): void {
    for (const [id, { peers }] of this.endpoints) peers.cut((dialler) => id === nodeId || dialler === nodeId);
  }

  cutFromClients(nodeId: number): void {
    this.endpoints.get(nodeId)!.clients.cut();
  }

  heal(): void {
    for (const { peers, clients } of this.endpoints.values())
      for (const proxy of [peers, clients]) proxy.heal();
  }

  /** Fails as soon as a process has ended by itself. */
  until(what: string, isMet: () => boolean): Promise<void> {
    return until(what, () => {
      if (this.#deaths.length > 0) throw new Error(this.#deaths.join('\n'));
      return isMet();
    });
  }

  async close(): Promise<void> {
    await Promise.all([...this.#processes.keys()].map((name) => this.kill(name)));
    for (const { peers, clients } of this.endpoints.values())
      for (const proxy of [peers, clients]) proxy.close();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  #fork(name: number | string, program: string, args: string[], printed: (line: Line) => unknown): void {
    const child = fork(fileURLToPath(new URL(program, import.meta.url)), args, {
      execArgv: [],
      silent: true,
    });
    let errors = '';
    this.#processes.set(name, child);
    child.stderr!.on('data', (text) => (errors += text));
    createInterface(child.stdout!).on('line', (text) => printed(JSON.parse(text)));
    child.on('close', (code) => {
      if (this.#processes.delete(name)) this.#deaths.push(`${name} has ended with ${code}: ${errors}`);
    });
  }
}
