/** The store grows, and its watchers and renames go on meanwhile. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { changesOf, rename, SHARD, shardOf } from '../src/calls.ts';
import { encode, type Change } from '../src/operations.ts';
import { renameWhileMaster } from '../src/renames.ts';
import { slotOf } from '../src/rows.ts';
import { Shard } from '../src/store.ts';

const root = mkdtempSync(join(tmpdir(), 'gaios-test-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

let cluster: TestCluster | undefined;
afterEach(async () => {
  await cluster?.close();
  cluster = undefined;
});

const start = async () => {
  const folder = mkdtempSync(join(root, 'cluster-'));
  cluster = await TestCluster.start({
    groupCount: 10,
    stateMachines: (groupIdx, nodeId) => [new Shard({ directory: join(folder, `${nodeId}-${groupIdx}`) })],
    clients: { expose: [SHARD] },
  });
  const client = await cluster.connect();
  const write = (operation) => cluster.complete(shardOf(client, operation.key).propose(encode(operation)));
  const read = (key) => cluster.complete(shardOf(client, key).read(key));
  const move = (key, groupIdx) => cluster.complete(cluster.node(1).moveSlot(SHARD, slotOf(key), groupIdx));
  return { client, write, read, move };
};

test('a slot of several pages moves with all its rows, and a watcher of a prefix misses nothing', async () => {
  const { client, write, read, move } = await start();
  const seen: Change[] = [];
  const stop = new AbortController();
  const watching = (async () => {
    for await (const change of changesOf(client, 'fotos/grün', { after: 0, signal: stop.signal }))
      seen.push(change);
  })();
  const keys = Array.from({ length: 12 }, (_, at) => `fotos/grün-${at}-${at % 2 ? '\u{1F431}' : '\uFF21'}`);
  const value = '"\n'.repeat(30_000);
  for (const [at, key] of keys.entries()) {
    await write({ key, value });
    await write({ key: 'fotos/other', value: `${at}` });
    if (at === 5) await move(key, 8);
    if (at === 7) await cluster.restart(cluster.leaderOf(8).nodeId);
    if (at === 9) await move(key, 9);
  }
  for (const key of keys) expect(await read(key)).toEqual({ version: 1, value });
  await cluster.advance(2_000);
  stop.abort();
  await cluster.complete(watching);
  expect(seen).toEqual(keys.map((key, at) => ({ number: 2 * at + 1, kind: 'set', key, version: 1 })));
  for (const groupIdx of [slotOf('fotos') % Shard.groups, 8]) {
    const query = { kind: 'last', bucket: 'fotos' } as const;
    const { result } = await cluster.complete(
      cluster.node(1).read(groupIdx, SHARD, query, { allSlots: true }),
    );
    expect(result).toBe(0);
  }
});

test('a key is refused in any other slot than its own, before and after a move', async () => {
  const { client, move } = await start();
  const value = encode({ key: 'fotos/a', value: 'x' });
  const groupIdx = (slotOf('fotos') + 1) % Shard.groups;
  const invalid = { status: 'invalid' };
  expect(await cluster.complete(client.stateMachine(SHARD, { groupIdx }).propose(value))).toEqual(invalid);
  await move('texts', 8);
  expect(await cluster.complete(shardOf(client, 'texts').propose(value))).toEqual(invalid);
  await expect(cluster.complete(shardOf(client, 'texts').read('fotos/a'))).rejects.toMatchObject({
    code: 'MACHINE_QUERY_FAILED',
  });
});

test('a watcher that is too far behind is told so', async () => {
  const { client } = await start();
  const shard = shardOf(client, 'log');
  const write = (at) => shard.propose(encode({ key: `log/${at}`, value: '' }));
  await cluster.complete(Promise.all(Array.from({ length: 1_001 }, (_, at) => write(at))));
  const first = (after) => cluster.complete(changesOf(client, 'log/', { after }).next());
  await expect(first(0)).rejects.toThrow('the changes after 0 are no longer kept');
  expect((await first(1)).value).toMatchObject({ number: 2 });
});

test('a rename that has begun is finished by a later master, wherever its slots are by then', async () => {
  const { client, write, read, move } = await start();
  await write({ key: 'old/a', value: 'cat' });
  await write({ key: 'old/a', renameTo: 'new/a' });
  expect(await write({ key: 'old/a', value: 'dog' })).toEqual({ status: 'busy', version: 2 });
  // A master makes the second step and dies. A user deletes the new key, so a repeat must not bring it back.
  await write({ key: 'new/a', value: 'cat', arrival: { from: 'old/a', version: 2 } });
  await write({ key: 'new/a' });
  await move('old', 8);
  await move('new', 9);
  for (const node of cluster.nodes) renameWhileMaster(node);
  await cluster.advance(2_000);
  expect([await read('old/a'), await read('new/a')]).toEqual([{ version: 3 }, { version: 2 }]);

  for (const key of ['old/b', 'old/c']) await write({ key, value: key });
  const renamed = (key) => cluster.complete(rename(client, key, 'new/b'));
  expect(await renamed('old/b')).toEqual({ status: 'ok', version: 3 });
  expect(await renamed('old/c')).toEqual({ status: 'conflict', version: 3 });
  expect(await renamed('old/none')).toEqual({ status: 'conflict', version: 0 });
  expect([await read('old/b'), await read('old/c'), await read('new/b')]).toEqual([
    { version: 3 },
    { version: 3, value: 'old/c' },
    { version: 1, value: 'old/b' },
  ]);
});

test('the manual quotes the code as it is', () => {
  const textOf = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8');
  const flat = (code: string) => code.replaceAll(/\s+/g, ' ').trim();
  const quotes = [
    ...textOf('../../../docs/growing.md').matchAll(/```ts\n\/\/ ((?:src|test)\/[\w.]+)\n([^]*?)```/g),
  ];
  expect(quotes.length).toBeGreaterThan(5);
  for (const [, file, code] of quotes)
    for (const part of code.split(/\n\n|\/\/ …/)) expect(flat(textOf(`../${file}`))).toContain(flat(part));
});
