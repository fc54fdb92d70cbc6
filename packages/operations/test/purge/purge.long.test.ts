/** `gaios purge` on real folders, which are then searched for the erased text. */

import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterEach, expect, jest, test } from '@jest/globals';
import { MapMachine, ReplicatedMap } from '../../../typed/recipes/src/index.ts';
import { type NodeOptions } from '../../../node/src/index.ts';
import { until } from '@gaios/test-harness/sockets';
import { People, SqlitePeople } from '@gaios/test-harness/modules/people';
import { LiveNodes } from '@gaios/test-harness/live-nodes';

jest.setTimeout(240_000);

/** One word, so that a full-text index has it whole. No other word begins alike, so the index does not shorten it. */
const ADDRESS = 'zqxerasedaddress';

let live: LiveNodes;
let root: string;

const start = async (more: (id: number) => Partial<NodeOptions>, ids = [1, 2, 3]): Promise<void> => {
  root = mkdtempSync(join(tmpdir(), 'gaios-purge-'));
  live = await LiveNodes.start({
    ids,
    options: (id) => ({ dataDir: join(root, `${id}`), timeoutMs: 60_000, ...more(id) }),
  });
};

afterEach(async () => {
  await live.close();
  rmSync(root, { recursive: true, force: true });
});

const classes = (id: number): Partial<NodeOptions> => ({
  stateMachines: () => [new People(), new SqlitePeople({ directory: join(root, `${id}`, 'machines') })],
});
const release = (): Partial<NodeOptions> => ({
  machines: new URL('../../../../test/harness/modules/people.ts', import.meta.url),
  stateMachines: () => [],
});

/** The files that have the text. Nothing in a data folder is compressed. */
const filesWith = (text: string): string[] =>
  readdirSync(root, { recursive: true, withFileTypes: true }).flatMap((entry) => {
    const path = join(entry.parentPath, entry.name);
    try {
      return entry.isFile() && readFileSync(path).includes(text) ? relative(root, path) : [];
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
      throw error;
    }
  });

test.each([
  ['classes', classes],
  ['a release', release],
])('with %s, under load and with a node that was down, no file has the erased text', async (_, options) => {
  await start(options);
  const handles = (caller?: { subject: string }) =>
    [People, SqlitePeople].map((each) => live.node(1).machine(each as typeof People, { caller }));
  const keyed = { idempotencyKey: `sign-up/${ADDRESS}` };
  const own = handles({ subject: ADDRESS });
  for (const people of own) await people.add(ADDRESS, keyed);
  for (const id of [1, 2, 3]) await live.node(id).checkpoint(0);
  await live.stop(3);
  for (const people of own) await people.remove(ADDRESS);
  for (const place of [
    /^1.*(journal|segment)/,
    /^3.*(journal|segment)/,
    /^2.*checkpoints.*sm-1/,
    /^2.*checkpoints.*sm-2/,
    /^2.*state-\d/,
  ])
    expect(filesWith(ADDRESS)).toContainEqual(expect.stringMatching(place));

  let [isLoaded, added] = [true, 1];
  const load = (async () => {
    // oxlint-disable-next-line no-unmodified-loop-condition -- the test ends the load
    for (; isLoaded; added++) await Promise.all(handles().map((people) => people.add(`other${added}`)));
  })();
  const incomplete = await live.run(['purge']);
  expect(incomplete).toMatchObject({
    code: 1,
    out: '',
    err: expect.stringContaining('(node 3: it is down)'),
  });
  expect(filesWith(ADDRESS).filter((path) => !path.startsWith('3'))).toEqual([]);
  expect(live.node(1).status().notices).toEqual([expect.stringContaining('node 3')]);

  await live.resume(3);
  await until('the purge has run again', () => live.node(1).status().notices.length === 0);
  expect(filesWith(ADDRESS)).toEqual([]);
  isLoaded = false;
  await load;

  for (const people of own) {
    await expect(people.add(ADDRESS, keyed)).rejects.toMatchObject({
      code: 'RESULT_LOST',
      outcome: 'executed',
      facts: { reason: 'PURGED' },
    });
  }
  const purged = await live.run(['purge']);
  expect(purged).toEqual({
    code: 0,
    out: 'Purged nodes 1-3.\nBackups are not purged. The nodes know of no scheduled backup.\n',
    err: '',
  });
  // This time the channels are quiet, so only the purge confirms the last outcomes.
  expect([...filesWith(ADDRESS), ...filesWith('Dear ')]).toEqual([]);
  await live.restart(2);
  for (const each of [People, SqlitePeople])
    expect(
      await live
        .node(2)
        .machine(each as typeof People)
        .counts(),
    ).toEqual({ added, greeted: added });
  expect(live.all.flatMap((node) => node.status().groups.flatMap(({ forks = [] }) => forks))).toEqual([]);
});

test('the command names the files that it cannot judge', async () => {
  await start(classes, [1]);
  const path = join(root, '1/machines/5-1-set-aside-1798000000000/notes');
  mkdirSync(path, { recursive: true });
  const { code, out } = await live.run(['purge']);
  expect([code, out]).toEqual([0, expect.stringContaining(`delete them yourself:\n  node 1: ${path}\n`)]);
});

test('a recipe is purged, and the oldest backup is named', async () => {
  const backups = mkdtempSync(join(tmpdir(), 'gaios-purge-backups-'));
  try {
    await start(
      () => ({
        stateMachines: () => [new MapMachine()],
        backups: { to: backups },
        largeValueMode: true,
      }),
      [1],
    );
    const node = live.node(1);
    const map = new ReplicatedMap(node);
    await map.set(ADDRESS, ADDRESS);
    await map.delete(ADDRESS);
    await until('there is a backup', () => node.status().backups?.last !== undefined);

    expect((await live.run(['purge', '--older-than', '1h'])).out.replace(/ \d+ s old/, ' N s old')).toContain(
      `The oldest scheduled backup is N s old: ${backups}`,
    );
    expect(await node.readLog(0, 1, 1)).toHaveLength(1);
    expect(filesWith(ADDRESS)).not.toEqual([]);
    expect(JSON.parse((await live.run(['purge', '--json'])).out)).toMatchObject({ nodeIds: [1] });
    expect(filesWith(ADDRESS)).toEqual([]);

    for (const time of ['30', '-1d', 'yesterday'])
      expect(await live.run(['purge', `--older-than=${time}`])).toMatchObject({
        code: 2,
        err: expect.stringContaining('a time with a unit'),
      });
  } finally {
    await live.stop(1);
    rmSync(backups, { recursive: true, force: true });
  }
});

test('backups and two purges at once all succeed', async () => {
  await start(classes);
  const people = live.node(1).machine(SqlitePeople);
  await people.add(ADDRESS);
  await people.remove(ADDRESS);
  const backups = mkdtempSync(join(tmpdir(), 'gaios-purge-backups-'));
  try {
    let isPurging = true;
    const purges = Promise.all([1, 2].map((id) => live.node(id).purge())).finally(() => (isPurging = false));
    // oxlint-disable-next-line no-unmodified-loop-condition -- the purges end it
    for (let count = 0; isPurging; count++) await live.node(3).backup({ to: join(backups, `${count}`) });
    expect(await purges).toEqual([{ nodeIds: [1, 2, 3] }, { nodeIds: [1, 2, 3] }]);
    expect(filesWith(ADDRESS)).toEqual([]);
  } finally {
    rmSync(backups, { recursive: true, force: true });
  }
});

test('a disk that was set aside goes only when the new one is bound, and nothing else fails', async () => {
  await start(classes);
  const people = live.node(1).machine(SqlitePeople);
  await people.add(ADDRESS);
  await people.remove(ADDRESS);
  await live.node(3).readBarrier(0);
  for (const id of [1, 2, 3]) await live.stop(id);
  // A copy counts as a lost disk.
  cpSync(join(root, '3'), join(root, 'copy'), { recursive: true });
  rmSync(join(root, '3'), { recursive: true });
  renameSync(join(root, 'copy'), join(root, '3'));
  const setAside = (): string[] => filesWith(ADDRESS).filter((path) => path.includes('set-aside'));

  await live.resume(3);
  const before = setAside();
  expect(before).toContainEqual(expect.stringMatching(/^3.set-aside/));
  await expect(live.node(3).purge({ timeoutMs: 3_000 })).rejects.toMatchObject({
    code: 'PURGE_INCOMPLETE',
    message: expect.stringContaining('must stay until the new disk is bound'),
  });
  expect(setAside()).toEqual(before);

  await Promise.all([live.resume(1), live.resume(2)]);
  await until('the new disk is bound', () =>
    live
      .node(3)
      .status()
      .groups.every(({ state }) => state === 'running'),
  );
  await live.stop(2);
  await expect(live.node(1).purge()).rejects.toMatchObject({
    message: expect.stringContaining('must stay until the rest of the purge succeeds'),
  });
  expect(setAside()).toEqual(before);
  expect(live.node(3).status().notices).toContainEqual(expect.stringContaining('set-aside'));

  await live.resume(2);
  await until('the purge has run again', () => live.node(1).status().notices.length === 0);
  expect(filesWith(ADDRESS)).toEqual([]);
  expect(readdirSync(join(root, '3'), { recursive: true }).join()).not.toContain('set-aside');
  await until(
    'node 3 has heard that the purge is complete',
    () => live.node(3).status().notices.length === 0,
  );
  await live.stop(3);
  expect((await live.run(['disk', 'show', join(root, '3')])).out).toContain('which has been deleted');
});
