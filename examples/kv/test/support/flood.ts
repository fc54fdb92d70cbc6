/**
 * Clients that send much faster than the cluster can execute, without waiting for replies. At first all nodes run, then
 * the other two are paused. Every command must get a reply, errors must come early, and refused commands must not be
 * executed. The memory of the node must stay within the sum of its limits.
 */

import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

import { PIPELINE_MAX } from '../../src/resp/limits.ts';
import { TestCluster } from './cluster.ts';
import { expectNoErrors } from './kill-rounds.ts';
import { RespClient, type CommandResult } from './resp-client.ts';

const MIB = 2 ** 20;

/** Together, they may have more commands running than a group may have waiting (`maxPending`, 10,000). */
const CONNECTIONS = 32;
const VALUE_BYTES = 4_096;
const REQUEST_BYTES = VALUE_BYTES + 200;
/** All nodes run for this time first. */
const HEALTHY_MS = 1_500;
/** Then the other two nodes are paused for this time, which is longer than the timeout. */
const STOPPED_MS = 8_000;
const TIMEOUT_MS = 5_000;
/** Limit for the median time until a full node refuses a command that it has read. Well below the timeout. */
const EARLY_MS_MAX = 2_500;
/** Time to fill the node on a busy machine. */
const FULL_MS_MAX = 60_000;
const ANSWERED_MS_MAX = 120_000;
/** Number of keys that are checked at the same time at the end. */
const CHECK_AT_ONCE = 500;
const SAMPLE_MS = 100;
const SEND_AT_ONCE = 100;

/**
 * Copies of each running request: in the connection, as a proposal, in an instance, on the way to each of two peers,
 * and in the state machine.
 */
const COPIES = 6;
/** Twice `windowBytes`: instances in flight, and their pages on the way to the disk. */
const WINDOW_BYTES = 2 * 16 * MIB;
/** Growth of a new node under any load: compiled code, and garbage that is not collected yet. */
const COLLECTOR_BYTES = 160 * MIB;
/** Memory of the marker that each command leaves in the state: key, value and map entry. */
const MARK_BYTES = 200;
/**
 * The largest growth of the node's memory, for this number of commands per connection. Measured on a busy machine: 415
 * MB for 309 MB of requests, 418 MB for 516 MB, 524 MB for 1,031 MB.
 */
export const floodBytesMax = (perConnection: number): number =>
  COPIES * CONNECTIONS * PIPELINE_MAX * REQUEST_BYTES +
  WINDOW_BYTES +
  COLLECTOR_BYTES +
  CONNECTIONS * perConnection * MARK_BYTES;
/**
 * Commands per connection. All requests together exceed the memory limit, so a node that held all of them would fail.
 */
export const FLOOD_COMMANDS = 6_000;

export interface FloodReport {
  readonly offeredBytes: number;
  /** The largest growth of the node's memory. */
  readonly grownBytes: number;
  readonly mayGrowBytes: number;
  readonly answered: number;
  readonly busy: number;
  readonly clusterdown: number;
  readonly unknown: number;
  /** Median time until the full node refused a command, ms. */
  readonly earlyMs: number;
}

/** @throws Error if the cluster breaks any of these rules */
export const flood = async (perConnection: number = FLOOD_COMMANDS): Promise<FloodReport> => {
  const cluster = await TestCluster.start({ groups: 1, timeoutMs: TIMEOUT_MS });
  try {
    const asked = await cluster.leaderOf(0);
    const others = cluster.ids.filter((id) => id !== asked);
    const memory = new Memory(cluster.process(asked).pid);
    const connections = await Promise.all(Array.from({ length: CONNECTIONS }, () => open(cluster, asked)));
    const results = sendAll(connections, perConnection);
    await sleep(HEALTHY_MS);
    for (const id of others) cluster.pause(id);
    const earlyMs = await refusedEarly(cluster, asked);
    for (const id of others) cluster.resume(id);
    const ends = await within(ANSWERED_MS_MAX, results);
    const grownBytes = memory.stop();
    for (const each of connections) each.close();
    await cluster.untilServing();
    await cluster.untilConverged();
    await checkExecuted(cluster, ends);
    expectNoErrors(cluster);
    const count = (matches: (result: CommandResult) => boolean): number => ends.flat().filter(matches).length;
    const offeredBytes = CONNECTIONS * perConnection * REQUEST_BYTES;
    const mayGrowBytes = floodBytesMax(perConnection);
    if (grownBytes > mayGrowBytes)
      throw new Error(`the node grew by ${grownBytes} bytes, more than ${mayGrowBytes}`);
    return {
      offeredBytes,
      grownBytes,
      mayGrowBytes,
      earlyMs,
      answered: count(({ kind }) => kind === 'answer'),
      busy: count((each) => each.kind === 'refused' && each.text.startsWith('BUSY ')),
      clusterdown: count((each) => each.kind === 'refused' && each.text.startsWith('CLUSTERDOWN ')),
      unknown: count(({ kind }) => kind === 'unknown'),
    };
  } finally {
    await cluster.close();
  }
};

const open = async (cluster: TestCluster, id: number): Promise<RespClient> => {
  const client = await RespClient.open(cluster.respPort(id));
  if (client === undefined) throw new Error(`node ${id} accepts no connection`);
  return client;
};

const markerOf = (connection: number, n: number): string => `marker:${connection}:${n}`;

/**
 * Sends all commands without waiting for replies. Each command sets its own marker, and a large value that the next
 * command replaces. Resolves when all commands are answered.
 */
const sendAll = async (clients: readonly RespClient[], perConnection: number): Promise<CommandResult[][]> => {
  const value = 'x'.repeat(VALUE_BYTES);
  const answers = clients.map((): Promise<CommandResult>[] => []);
  for (let first = 0; first < perConnection; first += SEND_AT_ONCE) {
    for (const [connection, client] of clients.entries()) {
      for (let n = first; n < Math.min(first + SEND_AT_ONCE, perConnection); n++) {
        const padding = `padding:${connection}`;
        answers[connection]?.push(client.send('MSET', markerOf(connection, n), '1', padding, value));
      }
      await new Promise(setImmediate);
    }
  }
  return Promise.all(answers.map((each) => Promise.all(each)));
};

/**
 * Measures how soon the full node refuses commands. Each probe has its own connection, and does not wait for the
 * previous one, which may have been accepted. The reply to a `PING` before the command shows when the node has read it.
 */
const refusedEarly = async (cluster: TestCluster, asked: number): Promise<number> => {
  const from = performance.now();
  const took: number[] = [];
  const probe = async (): Promise<void> => {
    const client = await open(cluster, asked);
    const read = client.send('PING').then(() => performance.now());
    const result = await client.send('SET', 'late', 'v');
    const refusedMs = performance.now();
    client.close();
    if (result.kind === 'refused' && result.text.startsWith('BUSY ')) took.push(refusedMs - (await read));
  };
  const probes: Promise<void>[] = [];
  const isOver = (): boolean => performance.now() - from > (took.length > 0 ? STOPPED_MS : FULL_MS_MAX);
  while (!isOver()) {
    probes.push(probe());
    await sleep(SAMPLE_MS);
  }
  await Promise.all(probes);
  if (took.length === 0) throw new Error('a full node refused nothing');
  const median = took.toSorted((a, b) => a - b)[took.length >> 1] ?? 0;
  if (median > EARLY_MS_MAX) throw new Error(`a full node refused only after ${median} ms`);
  return median;
};

const checkExecuted = async (
  cluster: TestCluster,
  ends: readonly (readonly CommandResult[])[],
): Promise<void> => {
  const client = await open(cluster, cluster.ids[0] ?? 1);
  const wrong: string[] = [];
  const check = async (connection: number, n: number, result: CommandResult): Promise<void> => {
    const found = await client.send('EXISTS', markerOf(connection, n));
    if (found.kind !== 'answer') throw new Error(`EXISTS: ${found.text}`);
    if (result.kind === 'answer' && found.value !== 1) wrong.push(`${markerOf(connection, n)} is lost`);
    if (result.kind === 'refused' && found.value !== 0)
      wrong.push(`${markerOf(connection, n)} was refused (${result.text}) and executed`);
  };
  for (const [connection, results] of ends.entries()) {
    for (let first = 0; first < results.length; first += CHECK_AT_ONCE) {
      const some = results.slice(first, first + CHECK_AT_ONCE);
      await Promise.all(some.map((result, index) => check(connection, first + index, result)));
    }
  }
  client.close();
  if (wrong.length > 0) throw new Error(`${wrong.length} wrong:\n${wrong.slice(0, 20).join('\n')}`);
};

/** Measures how much the resident memory of a process grows. */
class Memory {
  readonly #pid: number;
  readonly #before: number;
  readonly #timer: NodeJS.Timeout;
  #most = 0;

  constructor(pid: number) {
    this.#pid = pid;
    this.#before = this.#resident();
    this.#timer = setInterval(() => this.#look(), SAMPLE_MS);
  }

  stop(): number {
    this.#look();
    clearInterval(this.#timer);
    return this.#most - this.#before;
  }

  #look(): void {
    try {
      this.#most = Math.max(this.#most, this.#resident());
    } catch {
      // The process has ended, which is reported elsewhere.
      clearInterval(this.#timer);
    }
  }

  #resident(): number {
    const status = readFileSync(`/proc/${this.#pid}/status`, 'utf8');
    return Number(/^VmRSS:\s+(\d+) kB$/m.exec(status)?.[1]) * 1024;
  }
}

const within = async <T>(ms: number, work: Promise<T>): Promise<T> => {
  let timer: NodeJS.Timeout | undefined;
  const limit = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`commands without an answer after ${ms} ms`)), ms);
  });
  return Promise.race([work, limit]).finally(() => clearTimeout(timer));
};
