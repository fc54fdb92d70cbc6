/** Nodes that are paused (SIGSTOP) or stopped (SIGTERM) under load. */

import { setTimeout as sleep } from 'node:timers/promises';

import { afterEach, beforeEach, expect, test } from '@jest/globals';

import { groupOf } from '../src/resp/slots.ts';
import { TestCluster, until } from './support/cluster.ts';
import { expectNoErrors } from './support/kill-rounds.ts';
import { Load } from './support/load.ts';
import { RespClient, type CommandResult } from './support/resp-client.ts';

const LONG_MS = 120_000;
const GROUPS = 16;
/** Much longer than the election timeout. */
const STOPPED_MS = 10_000;

let cluster: TestCluster;
let load: Load;

beforeEach(async () => {
  // With lease reads, a paused node must not trust its old leases when it continues.
  cluster = await TestCluster.start({ groups: GROUPS, flags: ['--lease-reads'] });
  load = Load.start(cluster, { counters: 6, tokens: 3 });
  await load.served(LONG_MS);
}, LONG_MS);

afterEach(async () => {
  await load?.stop();
  await cluster?.close();
}, LONG_MS);

/** The leader of each group, as this node knows it. */
const leadersBy = async (id: number): Promise<number[]> =>
  (await cluster.status(id)).groups.map(({ leader }) => leader);

const open = async (id: number): Promise<RespClient> => {
  const client = await RespClient.open(cluster.respPort(id));
  if (client === undefined) throw new Error(`node ${id} accepts no connection`);
  return client;
};

/** Finds one key for each of these groups. */
const keysIn = (groups: readonly number[]): Map<number, string> => {
  const keys = new Map<number, string>();
  for (let n = 0; keys.size < groups.length; n++) {
    const key = `watched:${n}`;
    const group = groupOf(Buffer.from(key), GROUPS);
    if (groups.includes(group) && !keys.has(group)) keys.set(group, key);
  }
  return keys;
};

const setAll = async (client: RespClient, keys: Iterable<string>, value: string): Promise<void> => {
  const results = await Promise.all([...keys].map((key) => client.send('SET', key, value)));
  expect(results.filter((result) => result.kind !== 'answer')).toEqual([]);
};

const finish = async (): Promise<void> => {
  await load.stop();
  await cluster.untilServing();
  await cluster.untilConverged();
  await load.verify();
  expectNoErrors(cluster);
};

test(
  'a leader that is paused for ten seconds is replaced, and serves no stale reads when it continues',
  async () => {
    const stopped = (await leadersBy(1)).find((leader) => leader !== 0) ?? 1;
    const others = cluster.ids.filter((id) => id !== stopped);
    const [helper = 0] = others;
    const led = (await leadersBy(stopped)).flatMap((leader, groupIdx) =>
      leader === stopped ? [groupIdx] : [],
    );
    expect(led.length).toBeGreaterThan(0);
    const keys = keysIn(led);
    const readers = await Promise.all(Array.from({ length: 4 }, () => open(stopped)));
    const byLease = readers.slice(0, 2);
    for (const reader of byLease) await reader.send('GAIOS.READLEVEL', 'lease');
    const writer = await open(helper);
    await setAll(writer, keys.values(), 'old');
    // Make sure that the node holds the lease.
    const [anyKey = ''] = keys.values();
    await until('the leader answers a lease read', async () => {
      const answer = await byLease[0]?.send('GET', anyKey);
      return answer?.kind === 'answer' && answer.value === 'old';
    });

    cluster.pause(stopped);
    const stoppedMs = performance.now();
    await until('other nodes lead its groups', async () => {
      const leaders = await leadersBy(helper);
      return led.every((groupIdx) => others.includes(leaders[groupIdx] ?? 0));
    });
    await setAll(writer, keys.values(), 'new');
    expect(performance.now() - stoppedMs).toBeLessThan(STOPPED_MS);
    // These reads wait in the sockets of the paused node. The new values were acknowledged before.
    const reads: Promise<CommandResult>[] = [];
    const readAll = (): void => {
      for (const reader of readers) for (const key of keys.values()) reads.push(reader.send('GET', key));
    };
    readAll();
    // The same on new connections, which the node has not even accepted yet.
    const late = await Promise.all(Array.from({ length: 4 }, () => open(stopped)));
    for (const reader of late) for (const key of keys.values()) reads.push(reader.send('GET', key));
    await sleep(STOPPED_MS - (performance.now() - stoppedMs));

    cluster.resume(stopped);
    for (let burst = 0; burst < 20; burst++) {
      readAll();
      await sleep(25);
    }
    const answers = await Promise.all(reads);
    const stale = answers.filter((each) => each.kind === 'answer' && each.value !== 'new');
    expect(stale.slice(0, 5)).toEqual([]);
    expect(answers.filter(({ kind }) => kind === 'answer').length).toBeGreaterThan(0);
    await until('the node follows the new leaders', async () => {
      const [mine, theirs] = await Promise.all([leadersBy(stopped), leadersBy(helper)]);
      return led.every((groupIdx) => mine[groupIdx] !== 0 && mine[groupIdx] === theirs[groupIdx]);
    });
    await load.served(LONG_MS);
    for (const each of [...readers, ...late, writer]) each.close();
    await finish();
  },
  LONG_MS,
);

test(
  'SIGTERM of one node after the other, then of all: each ends with exit code 0 within 20 s, and nothing is lost',
  async () => {
    for (const id of cluster.ids) {
      const from = performance.now();
      expect(await cluster.terminate(id)).toEqual({ code: 0, signal: null });
      expect(performance.now() - from).toBeLessThan(20_000);
      await load.served(LONG_MS);
      await cluster.restart(id);
    }
    const from = performance.now();
    const exits = await Promise.all(cluster.ids.map((id) => cluster.terminate(id)));
    expect(exits).toEqual(cluster.ids.map(() => ({ code: 0, signal: null })));
    expect(performance.now() - from).toBeLessThan(20_000);
    for (const id of cluster.ids) cluster.launch(id);
    await load.served(LONG_MS);
    await finish();
  },
  LONG_MS,
);
