/** Processes of `gaios serve` with two groups, the steps of a rolling restart, and callers that sell meanwhile. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@gaios/client';
import { freePort } from '../support/ports.ts';
import { share } from '../support/share.ts';
import { until } from './sockets.ts';
import { ServerProcess } from './server-process.ts';
import { gaios } from './command.ts';
import { THIS_CHECKOUT, TILLS } from './shop.ts';

export const SECRET = 'the secret of the nodes of this test';
export const GROUPS = [0, 1];
const WAIT_MS = 120_000;

export interface Code {
  readonly module: string;
  readonly checkout?: string;
  readonly execPath?: string;
  readonly env?: Readonly<Record<string, string>>;
}

/** Whether all tills of a node run this version or release. */
export const runsVersion = ({ groups }, version: number): boolean =>
  groups.every(({ machines = [] }) =>
    TILLS.every((id) =>
      machines.some((each: { smId; version }) => each.smId === id && each.version === version),
    ),
  );

export class Served {
  readonly processes = new Map<number, ServerProcess>();
  /** Including those that have ended. */
  readonly #all: ServerProcess[] = [];

  private constructor(
    readonly folder: string,
    readonly nodeIds: readonly number[],
    readonly addresses: readonly Readonly<Record<'peer' | 'admin' | 'client', string>>[],
  ) {}

  /** Starts nothing yet. The data folders are `node-<id>`, as an import names them. */
  static async in(folder: string, nodeIds = [1, 2, 3]): Promise<Served> {
    const address = async (): Promise<string> => `127.0.0.1:${await freePort()}`;
    const addresses = [];
    for (const _ of nodeIds)
      addresses.push({ peer: await address(), admin: await address(), client: await address() });
    writeFileSync(`${folder}.secret`, SECRET, { mode: 0o600 });
    return new Served(folder, nodeIds, addresses);
  }

  get nodes(): string[] {
    return this.addresses.map(({ peer }, at) => `${at + 1}=${peer}`);
  }

  /** The lines with errors that any process has logged. */
  get errors(): string[] {
    return this.#all.flatMap(({ out, err }) =>
      `${out}${err}`.split('\n').filter((line) => line.includes('"level":"error"')),
    );
  }

  dataDir(nodeId: number): string {
    return join(this.folder, `node-${nodeId}`);
  }

  start(nodeId: number, { module, checkout = THIS_CHECKOUT, execPath = process.execPath, env }: Code): void {
    const { admin, client } = this.addresses[nodeId - 1];
    const server = new ServerProcess(
      [execPath, join(checkout, 'packages/cli/dist/main.js'), 'serve', module],
      {
        GAIOS_NODE_ID: `${nodeId}`,
        GAIOS_NODES: this.nodes.join(),
        GAIOS_DATA_DIR: this.dataDir(nodeId),
        GAIOS_GROUP_COUNT: `${GROUPS.length}`,
        GAIOS_SECRET_FILE: `${this.folder}.secret`,
        GAIOS_ADMIN_ADDRESS: admin,
        GAIOS_CLIENTS_ADDRESS: client,
        GAIOS_CLIENTS_ALLOW_ANONYMOUS: 'true',
        GAIOS_TUNING_COMPARE_INTERVAL_MS: '500',
        ...env,
      },
    );
    this.processes.set(nodeId, server);
    this.#all.push(server);
  }

  async startAll(code: Code): Promise<void> {
    for (const nodeId of this.nodeIds) this.start(nodeId, code);
    await this.admin(['ready', '--wait', WAIT_MS / 1000]);
  }

  /** `whileDown` runs between the stop and the start. */
  async restart(nodeId: number, code: Code, whileDown = (): void => {}): Promise<void> {
    await this.admin(['ready', '--for-restart', '--wait', WAIT_MS / 1000]);
    await this.processes.get(nodeId)!.signal('SIGTERM');
    whileDown();
    this.start(nodeId, code);
    await this.admin(['ready', '--for-traffic', '--wait', WAIT_MS / 1000], [nodeId]);
  }

  async roll(code: Code): Promise<void> {
    for (const nodeId of this.nodeIds) await this.restart(nodeId, code);
  }

  /** Runs a command against the nodes, and resolves with its output. Rejects unless it succeeds. */
  async admin(args: readonly (string | number)[], nodeIds = this.nodeIds): Promise<string> {
    const admins = nodeIds.map((nodeId) => this.addresses[nodeId - 1].admin);
    const env = { GAIOS_SECRET_FILE: `${this.folder}.secret` };
    const { code, out, err } = await gaios([...args, '--admin', admins.join()], { env });
    if (code === 0) return out;
    const logs = nodeIds.map((nodeId) => this.#logOf(nodeId));
    throw new Error(`gaios ${args.join(' ')} ended with ${code}:\n${out}${err}\n${logs.join('\n')}`);
  }

  /** Waits until the status of each of these nodes meets the condition. */
  async untilStatus(what: string, isMet: (status) => boolean, nodeIds = this.nodeIds): Promise<void> {
    const endMs = performance.now() + WAIT_MS;
    for (const nodeId of nodeIds)
      for (;;) {
        const status = await fetch(`http://${this.addresses[nodeId - 1].admin}/status`).then(
          (response) => response.json(),
          () => undefined,
        );
        if (status?.groups !== undefined && isMet(status)) break;
        if (performance.now() > endMs)
          throw new Error(`not in time: ${what}\n${JSON.stringify(status)}\n${this.#logOf(nodeId)}`);
        await sleep(50);
      }
  }

  /** Waits until all tills run this version or release. */
  untilVersion(version: number): Promise<void> {
    return this.untilStatus(`version ${version}`, (status) => runsVersion(status, version));
  }

  #logOf(nodeId: number): string {
    const { out = '', err = '' } = this.processes.get(nodeId) ?? {};
    return out.slice(-2_000) + err;
  }

  connect() {
    return connect(
      this.addresses.map(({ client }) => client),
      { timeoutMs: WAIT_MS },
    );
  }
}

type Client = Awaited<ReturnType<typeof connect>>;
/** An id, and what was charged. */
export type Sale = [number, number];

export const PRICE = 100;
/** Keeps the load from taking the cores that a restarting node needs. */
export const PAUSE_MS = share(160, 40);

export const tillsOf = (client: Client) =>
  GROUPS.flatMap((groupIdx) =>
    TILLS.map(
      (smId) =>
        client.machine(smId, { groupIdx }) as never as Record<string, (argument?: unknown) => Promise<never>>,
    ),
  );

/** How a load waits, in real or in virtual time. */
export interface Waits {
  pause(): Promise<unknown>;
  until(what: string, condition: () => boolean): Promise<void>;
}

const IN_REAL_TIME: Waits = {
  pause: () => sleep(PAUSE_MS),
  until: (what, condition) => until(what, condition, { limitMs: WAIT_MS }),
};

/** One caller for each till of each group. */
export class Load {
  /** By till: the sales as they were acknowledged. */
  readonly sales: Sale[][];
  readonly failures: unknown[] = [];
  readonly #ended: Promise<unknown>;
  readonly #waits: Waits;
  #isOver = false;
  /** The end of a stall that the test has caused. */
  #stall: Promise<void> | undefined;

  constructor(client: Client, waits = IN_REAL_TIME) {
    this.#waits = waits;
    const tills = tillsOf(client);
    this.sales = tills.map(() => []);
    const sell = async (till: (typeof tills)[number], at: number): Promise<void> => {
      for (let id = 1; !this.#isOver; id++) {
        this.sales[at].push([id, await this.#sell(till, id)]);
        await waits.pause();
      }
    };
    this.#ended = Promise.all(
      tills.map((till, at) => sell(till, at).catch((error) => this.failures.push(error))),
    );
  }

  /** After an intended stall, the caller reads whether its sale was made, as the manual advises for an unknown outcome. */
  async #sell(till, id: number): Promise<number> {
    try {
      return await till.sell({ id, cents: PRICE });
    } catch (error) {
      if (error.code !== 'GROUP_STALLED' || this.#stall === undefined) throw error;
      await this.#stall;
      const sale = (await till.sales()).find(([each]) => each === id);
      return sale?.[1] ?? till.sell({ id, cents: PRICE });
    }
  }

  /** `stall` stalls a group, and resolves when the group runs again. At any other time, `GROUP_STALLED` is a failure. */
  async throughStall(stall: () => Promise<void>): Promise<void> {
    await (this.#stall = stall());
    await this.progress();
    this.#stall = undefined;
  }

  /** Waits until each caller has made some more sales. */
  async progress(): Promise<void> {
    const before = this.sales.map(({ length }) => length);
    const hasSold = (): boolean => this.sales.every(({ length }, at) => length > before[at] + 3);
    await this.#waits.until('more sales', () => hasSold() || this.failures.length > 0);
    if (this.failures.length > 0) throw this.failures[0];
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await this.#ended;
  }
}

/** The amounts that were charged, without repeats in a row. */
export const chargesOf = (sales: readonly Sale[]): number[] =>
  sales.map(([, cents]) => cents).filter((cents, at, all) => cents !== all[at - 1]);
