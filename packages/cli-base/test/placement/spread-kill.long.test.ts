/** On real processes, the node that runs a spread is killed while `gaios watch` and server-sent events follow a moving key. */

import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect, test } from '@jest/globals';
import { moduleOf, newFolder } from '@gaios/test-harness/log-folders';
import { Served } from '@gaios/test-harness/served';
import { GAIOS, ServerProcess } from '@gaios/test-harness/server-process';
import { keysIn, SHARDS, valueOf } from '@gaios/test-harness/shards';
import { until } from '@gaios/test-harness/sockets';

/** Both slots begin in group 0. That group keeps the larger one, so the watched one must move. */
const [LARGE, WATCHED] = [0, 2];
const KEYS = keysIn(WATCHED, 20);
const [KEY] = KEYS;
const PATIENT = { limitMs: 120_000 };

const over = new AbortController();
afterAll(() => (over.abort(), ServerProcess.killAll()));

/** Collects the results of a stream. Like an EventSource it connects again when the stream ends, here to the next address. */
const streamFrom = (addresses: readonly string[]): number[][] => {
  const results: number[][] = [];
  let lastId = '';
  const read = async (address: string): Promise<void> => {
    const url = `http://${address}/machines/${SHARDS}/read/live?key=${KEY}&argument="${KEY}"`;
    const { body } = await fetch(url, { headers: { 'last-event-id': lastId }, signal: over.signal });
    let rest = '';
    for await (const text of body.pipeThrough(new TextDecoderStream())) {
      const events = (rest + text).split('\n\n');
      rest = events.pop();
      for (const [, id, data] of events.map((event) => /^id: (.*)\ndata: (.*)$/.exec(event) ?? [])) {
        if (data === undefined) continue;
        lastId = id;
        results.push(JSON.parse(data).result);
      }
    }
  };
  void (async () => {
    for (let at = 0; !over.signal.aborted; at++, await sleep(100))
      await read(addresses[at % addresses.length]).catch(() => {});
  })();
  return results;
};

test('watchers follow their key, and the next spread finishes the work of the killed one', async () => {
  const served = await Served.in(join(newFolder(), 'cluster'));
  const code = { module: moduleOf('exposed-shards'), env: { GAIOS_TUNING_ELECTION_TIMEOUT_MS: '3000' } };
  await served.startAll(code);
  const client = await served.connect();
  const append = (key: string, ...numbers: number[]) =>
    client.stateMachine(SHARDS, { key }).propose(valueOf(key, ...numbers));
  const fill = (key: string, count: number) => append(key, ...Array(count).fill(7));
  await Promise.all([fill(keysIn(LARGE, 1)[0], 30_000), ...KEYS.slice(1).map((key) => fill(key, 1_000))]);

  const ports = served.addresses.map(({ client: address }) => address);
  const watch = new ServerProcess([
    ...GAIOS,
    ...`watch ${SHARDS} read "${KEY}" --key ${KEY} --clients ${ports.join()} --timeout 120`.split(' '),
  ]);
  const streams = [streamFrom(ports), streamFrom([ports[1]])];
  const watched = (): number[][][] => [
    watch.out
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line)),
    ...streams,
  ];
  const written: number[] = [];
  const load = { isOver: false };
  const writing = (async () => {
    for (; !load.isOver; await sleep(50)) {
      expect(await append(KEY, written.length + 1)).toBe(written.length + 1);
      written.push(written.length + 1);
    }
  })();
  const allSee = (count: number) =>
    Promise.race([
      until(
        `all watchers have ${count} numbers`,
        () => watched().every((each) => each.at(-1)?.length >= count),
        PATIENT,
      ),
      writing.then(() => new Promise(() => {})),
    ]);
  await allSee(1);

  // At this rate, the copy of the watched slot takes ten seconds.
  const spread = ['slots', 'spread', '--groups', 4, '--pause', 60];
  const killed = served
    .admin([...spread, '--max-bytes-per-second', 4_000], [1])
    .catch(({ message }) => message);
  const isArriving = ({ movingSlots = [] }) =>
    movingSlots.some(({ slot, state }) => slot === WATCHED && state === 'arriving');
  await served.untilStatus('the copy', ({ groups }) => groups.some(isArriving), [2]);
  await served.processes.get(1).signal('SIGKILL');
  expect(await killed).toContain('Run the same command again');
  await allSee(written.length + 3);

  await served.admin(spread, [2, 3]);
  served.start(1, code);
  await served.admin(['ready', '--wait', 120]);
  await allSee(written.length + 3);
  load.isOver = true;
  await writing;
  await allSee(written.length);

  for (const results of watched()) {
    expect(results.at(-1)).toEqual(written);
    const lengths = results.map(({ length }) => length);
    expect(lengths).toEqual([...new Set(lengths)].toSorted((a, b) => a - b));
    expect(results).toEqual(lengths.map((length) => written.slice(0, length)));
  }
  const { groups, conflicts } = JSON.parse(await served.admin(['slots', 'show', '--json']));
  expect([groups.map(({ slots }) => slots.length), conflicts]).toEqual([[128, 128, 128, 128], []]);
  expect(groups[0].slots).not.toContain(WATCHED);
  for (const key of KEYS.slice(1))
    expect(await client.stateMachine(SHARDS, { key }).read(key)).toHaveLength(1_000);
  expect([watch.hasEnded, served.errors]).toEqual([false, []]);
  await client.close();
}, 400_000);
