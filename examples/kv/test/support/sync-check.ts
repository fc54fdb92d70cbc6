/**
 * Checks in the system calls of the nodes that a write is on the disks of a quorum before it is acknowledged. Between
 * the leader's receipt of the write and its reply, each of these nodes must have written it to its log, and then
 * completed an fdatasync (or fsync) of that log.
 */

import { join } from 'node:path';

import { groupOf } from '../../src/resp/slots.ts';
import { TestCluster } from './cluster.ts';
import { RespClient } from './resp-client.ts';
import { readTrace, straceTo, type SystemCall } from './strace.ts';

const NODES = 3;
const QUORUM = 2;
const GROUPS = 4;
/** Long, because traced processes are slow. */
const TIMEOUT_MS = 20_000;

export interface SyncedWrite {
  readonly key: string;
  /** Time from the receipt of the write to its acknowledgement, ms. */
  readonly tookMs: number;
  /** Nodes that had the write on disk by then. */
  readonly synced: readonly number[];
}

/**
 * Sends this number of SETs, one after the other, each to the leader of its group.
 * @throws Error if one was acknowledged too early
 */
export const checkSyncs = async (
  writes: number,
  say: (line: string) => void = () => {},
): Promise<SyncedWrite[]> => {
  let cluster: TestCluster | undefined;
  // The traces are in the folder of the cluster, beside the folders of the nodes.
  const traceOf = (directory: string, id: number): string => join(directory, `trace-${id}`);
  try {
    cluster = await TestCluster.start({
      nodeCount: NODES,
      groups: GROUPS,
      timeoutMs: TIMEOUT_MS,
      limits: (id, directory) => ({ wrapper: straceTo(traceOf(directory, id)) }),
    });
    const started = cluster;
    const { directory, ids } = started;
    const asked = await setEach(started, writes);
    await Promise.all(ids.map((id) => started.terminate(id)));
    const traces = new Map(ids.map((id) => [id, readTrace(traceOf(directory, id))]));
    return asked.map(({ key, leader }) => {
      const write = syncedWrite(key, leader, traces);
      const { tookMs, synced } = write;
      say(
        `${key} at node ${leader}: acknowledged after ${tookMs.toFixed(1)} ms, synced by ${synced.join(', ')}`,
      );
      if (synced.length >= QUORUM && synced.includes(leader)) return write;
      throw new Error(`${key} was acknowledged too early: synced only by ${synced.join(', ') || 'no node'}`);
    });
  } finally {
    await cluster?.close();
  }
};

interface Asked {
  readonly key: string;
  readonly leader: number;
}

const setEach = async (cluster: TestCluster, writes: number): Promise<Asked[]> => {
  const asked: Asked[] = [];
  for (let n = 1; n <= writes; n++) {
    // With a suffix, so that no key is the beginning of another one.
    const key = `traced-${n}-key`;
    const leader = await cluster.leaderOf(groupOf(Buffer.from(key), GROUPS));
    const client = await RespClient.open(cluster.respPort(leader));
    if (client === undefined) throw new Error(`node ${leader} accepts no connection`);
    const result = await client.send('SET', key, 'v');
    client.close();
    if (result.kind !== 'answer') throw new Error(`SET ${key} at ${leader}: ${result.text}`);
    asked.push({ key, leader });
  }
  return asked;
};

export const syncedWrite = (
  key: string,
  leader: number,
  traces: ReadonlyMap<number, readonly SystemCall[]>,
): SyncedWrite => {
  const calls = traces.get(leader) ?? [];
  const receipt = calls.find(({ name, args }) => isRead(name) && args.includes(`\\r\\n${key}\\r\\n`));
  if (receipt === undefined) throw new Error(`no read of ${key} in the trace of node ${leader}`);
  const connection = descriptorOf(receipt);
  const reply = calls.find(
    (call) =>
      isWrite(call.name) && descriptorOf(call) === connection && call.began >= receipt.ended && hasOk(call),
  );
  if (reply === undefined) throw new Error(`no reply to ${key} in the trace of node ${leader}`);
  const synced = [...traces].filter(([, each]) => syncedBetween(each, key, receipt.began, reply.began));
  return { key, tookMs: (reply.began - receipt.ended) * 1000, synced: synced.map(([id]) => id) };
};

/** Whether the key was written to the log, and the log then synced, between these times. */
const syncedBetween = (calls: readonly SystemCall[], key: string, from: number, to: number): boolean => {
  const written = calls.find(
    (call) => isWrite(call.name) && isLog(call) && call.began >= from && call.args.includes(key),
  );
  return (
    written !== undefined &&
    calls.some(
      (call) =>
        isSync(call.name) &&
        isLog(call) &&
        call.result === 0 &&
        call.began >= written.ended &&
        call.ended <= to,
    )
  );
};

const isRead = (name: string): boolean => /^(?:read|recvfrom|recvmsg)$/.test(name);
const isWrite = (name: string): boolean => /^(?:write|writev|pwrite64|sendto|sendmsg)$/.test(name);
const isSync = (name: string): boolean => /^(?:fsync|fdatasync)$/.test(name);
/** With `-y`, strace prints the path of each descriptor. */
const isLog = ({ args }: SystemCall): boolean => /^\d+<[^>]*gaios\.journal-\d>/.test(args);
const descriptorOf = ({ args }: SystemCall): string => /^\d+/.exec(args)?.[0] ?? '';
const hasOk = ({ args }: SystemCall): boolean => args.includes('"+OK\\r\\n"');
