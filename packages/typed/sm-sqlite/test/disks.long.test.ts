/** Processes of `gaios serve` on file systems of their own: what survives a power failure, and what a checkpoint writes. */

import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, jest } from '@jest/globals';
import { LoopDisk } from '../../../../test/support/loop-disk.ts';
import { needs } from '../../../../test/support/needs.ts';
import { share } from '../../../../test/support/share.ts';
import { until } from '@gaios/test-harness/sockets';
import { Served } from '@gaios/test-harness/served';

jest.setTimeout(240_000);
const DISKS = ['root', 'loop', 'mkfs.ext4', 'xfs_io'] as const;

let root: string;
let disks: LoopDisk[] = [];
let served: Served;
let client;
let journals;

const dataDir = (nodeId: number): string => join(disks[nodeId - 1].path, 'data');

const start = async (nodeIds = served.nodeIds): Promise<void> => {
  for (const id of nodeIds)
    served.start(id, { module: join(root, 'server.mjs'), env: { GAIOS_DATA_DIR: dataDir(id) } });
  await served.admin(['ready', '--wait', 120]);
};

const begin = async (nodeIds: number[], kind?: 'xfs' | 'ext4'): Promise<void> => {
  root = mkdtempSync(join(tmpdir(), 'gaios-disks-'));
  const machines = new URL('../../../../test/harness/modules/journals.ts', import.meta.url);
  writeFileSync(join(root, 'server.mjs'), `export const machines = new URL(${JSON.stringify(machines)});`);
  served = await Served.in(join(root, 'cluster'), nodeIds);
  for (const id of nodeIds) disks.push(new LoopDisk(join(root, `${id}`), kind));
  await start();
  client = await served.connect();
  journals = [client.machine(1), client.machine(2)];
};

const killAll = () => Promise.all([...served.processes.values()].map((each) => each.signal('SIGKILL')));

afterEach(async () => {
  await client?.close();
  await killAll();
  for (const disk of disks) disk.unmount();
  disks = [];
  rmSync(root, { recursive: true, force: true });
});

/** All nodes lose their power at the same moment. They are not started again. Returns whether an unsynced file was lost. */
const failPower = async (): Promise<boolean> => {
  for (const each of served.processes.values()) void each.signal('SIGSTOP');
  const unsynced = join(disks[0].path, 'unsynced');
  writeFileSync(unsynced, 'lost');
  for (const disk of disks) disk.cutPower();
  await killAll();
  for (const disk of disks) disk.powerOn();
  const size = statSync(unsynced, { throwIfNoEntry: false })?.size ?? 0;
  rmSync(unsynced, { force: true });
  return size === 0;
};

/**
 * Plays a round with a power failure until unsynced data was lost, but at most three times. The kernel may write such data
 * whenever it likes, and a round in which it has done so cannot show a missing sync.
 */
const untilLossy = async (round: () => Promise<boolean>): Promise<void> =>
  expect((await round()) || (await round()) || (await round())).toBe(true);

/** Adds texts until `stop`, which resolves with those that were acknowledged. */
const load = (journal) => {
  const state = { texts: [] as string[], isOver: false };
  const ended = (async () => {
    for (let count = 0; !state.isOver; count++) {
      await journal.add(`text ${count}`);
      state.texts.push(`text ${count}`);
      await sleep(5);
    }
    return state.texts;
  })();
  return {
    progress: (from = state.texts.length) =>
      Promise.race([ended, until('more texts', () => state.texts.length > from + 30, { limitMs: 120_000 })]),
    stop: () => ((state.isOver = true), ended),
  };
};

needs(...DISKS)('when all nodes lose their power, no acknowledged command is lost or repeated', async () => {
  await begin([1, 2, 3]);
  const loads = journals.map(load);
  for (let round = 0; round < share(2, 10); round++)
    await untilLossy(async () => {
      if (round % 2 === 1) await served.admin(['checkpoint', 'create']);
      for (const each of loads) await each.progress();
      const isLossy = await failPower();
      await start();
      return isLossy;
    });
  const acknowledged = await Promise.all(loads.map((each) => each.stop()));
  expect(await Promise.all(journals.map((each) => each.texts()))).toEqual(acknowledged);
});

needs(...DISKS)('a power failure brings back nothing that was purged', async () => {
  await begin([1]);
  const holders = (): string => spawnSync('grep', ['-rl', 'erased-text', disks[0].path]).stdout.toString();
  for (const hasSetAside of [false, true])
    await untilLossy(async () => {
      for (const each of journals) await each.add('erased-text');
      await served.admin(['checkpoint', 'create']);
      for (const each of journals) await each.clear();
      if (hasSetAside) {
        mkdirSync(join(dataDir(1), 'set-aside-00000000-1'));
        writeFileSync(join(dataDir(1), 'set-aside-00000000-1', 'gaios.db'), 'erased-text');
      }
      execFileSync('sync', ['--file-system', dataDir(1)]);
      expect(holders()).not.toBe('');
      await served.admin(['purge']);
      const isLossy = await failPower();
      expect(holders()).toBe('');
      await start();
      expect(await Promise.all(journals.map((each) => each.texts()))).toEqual([[], []]);
      return isLossy;
    });
});

/** How much node 1 has read or written. */
const bytes = (name: 'rchar' | 'wchar'): number =>
  Number.parseInt(readFileSync(`/proc/${served.processes.get(1)!.pid}/io`, 'utf8').split(`${name}:`)[1]);

for (const [kind, what, copies] of [
  ['ext4', 'writes the database once', 1],
  ['xfs', 'clones the database', 0],
] as const)
  needs(...DISKS)(`on ${kind}, a checkpoint ${what}, and a purge gives its space back`, async () => {
    await begin([1], kind);
    const [, journal] = journals;
    const { pid } = served.processes.get(1)!;
    const checkpointMb = async (): Promise<number> =>
      Math.round(
        JSON.parse(await served.admin(['checkpoint', 'create', 0, '--json'])).checkpoints[0].bytes / 1e6,
      );
    await journal.weigh(40);
    await checkpointMb();
    const before = bytes('wchar');
    expect([await checkpointMb(), Math.round((bytes('wchar') - before) / 40e6)]).toEqual([40, copies]);
    const folder = execFileSync('find', [dataDir(1), '-name', 'group-0-sm-2'], { encoding: 'utf8' }).trim();
    const { ino } = statSync(join(folder, 'state-1.db'));
    expect(readFileSync('/proc/locks', 'utf8')).toMatch(new RegExp(` ${pid} \\S+:${ino} `));

    // A start reads neither the database nor its checkpoint. But a node examines its checkpoint before it deletes log, which
    // it does at once on so small a disk. So that deletion must be over, and a command must have made it durable.
    await served.untilStatus(
      'the log of the first checkpoint is deleted',
      ({ groups: [group] }) =>
        group.minChosen >
        group.checkpoints.stored.map(({ instanceId }) => instanceId).toSorted((a, b) => a - b)[0],
    );
    await journal.clear();
    await killAll();
    await start();
    expect(bytes('rchar')).toBeLessThan(40e6);

    // The node loads a checkpoint that was made under load.
    const busy = load(journal);
    await checkpointMb();
    await killAll();
    rmSync(folder, { recursive: true });
    await start();

    await journal.weigh(30);
    await served.admin(['purge']);
    expect(await checkpointMb()).toBe(40);
    await served.admin(['purge', '--shrink']);
    expect(await checkpointMb()).toBe(30);
    await journal.weigh(1);
    await served.admin(['purge']);
    expect(await checkpointMb()).toBe(1);
    const acknowledged = await busy.stop();
    expect(await journal.texts()).toEqual(acknowledged);
  });
