/** The store as an operator meets it: refused openings, failures, and damaged rows. */

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type { GroupMeta, LogRecord } from '@gaios/sm-base';
import Database from 'better-sqlite3';
import { describeDisk, SqliteLogStorage } from '../src/index.ts';
import type { SqliteStorageOptions } from '../src/index.ts';
import { copyFolder, damageValue, removeFolder, temporaryFolder } from './folders.ts';

let dataDir = '';
const opened: SqliteLogStorage[] = [];

beforeEach(() => {
  dataDir = temporaryFolder();
});

afterEach(async () => {
  for (const storage of opened.splice(0)) await storage.close();
  removeFolder(dataDir);
});

async function open(rest: Partial<SqliteStorageOptions> = {}): Promise<SqliteLogStorage> {
  const storage = await SqliteLogStorage.open({
    dataDir,
    nodeId: 1,
    thread: 'main',
    synchronous: 'off',
    ifDamaged: 'refuse',
    ...rest,
  });
  opened.push(storage);
  return storage;
}

const file = (name: string): string => join(dataDir, name);

const meta = (promised: number): GroupMeta => ({
  promised,
  promisedTo: '',
  chosenUpTo: 0,
  checksum: 0,
  minChosen: 1,
  configuration: new Uint8Array(0),
});

const chosen = (chosenUpTo: number): GroupMeta => ({ ...meta(1), chosenUpTo });

const record = (instanceId: number, value = Uint8Array.of(instanceId % 256)): LogRecord => ({
  instanceId,
  ballot: 1,
  chosen: false,
  value,
});

const everything = { groupIdx: 0, from: 1, to: 1e9, bytesMax: 1e9 };

/** Changes the database without the store's knowledge. */
function tamper(sql: string): void {
  const database = new Database(file('gaios.db'));
  database.exec(sql);
  database.close();
}

describe('refused openings', () => {
  it('names the process that has the folder, and opens again when it is closed', async () => {
    const storage = await open();
    expect(readFileSync(file('gaios.pid'), 'utf8')).toBe(`${process.pid}\n`);
    await expect(open()).rejects.toMatchObject({ code: 'STORAGE_LOCKED', facts: { pid: process.pid } });
    await expect(open({ thread: 'worker' })).rejects.toMatchObject({ code: 'STORAGE_LOCKED' });
    await storage.close();
    expect(existsSync(file('gaios.pid'))).toBe(false);
    await open();
  });

  it('is locked until the process with the lock is killed, even if that process copied its folder', async () => {
    const script = `
      const { readFileSync } = await import('node:fs');
      const { SqliteLogStorage } = await import(${JSON.stringify(new URL('../dist/index.js', import.meta.url).href)});
      const storage = await SqliteLogStorage.open({ dataDir: ${JSON.stringify(dataDir)}, nodeId: 1, thread: 'main' });
      const meta = { promised: 77, promisedTo: '', chosenUpTo: 0, checksum: 0, minChosen: 1, configuration: new Uint8Array(0) };
      await storage.commit([{ groupIdx: 0, meta }]);
      // Closing any descriptor of the lock file drops the lock. Only Linux can tell who has the file open.
      if (process.platform === 'linux') readFileSync(${JSON.stringify(file('gaios.lock'))});
      console.log('committed');
      setInterval(() => {}, 1000);`;
    const argv = ['--input-type=module', '--eval', script];
    const child = spawn(process.execPath, argv, { stdio: ['ignore', 'pipe', 'inherit'] });
    const exit = once(child, 'exit');
    try {
      await once(child.stdout, 'data');
      await expect(open()).rejects.toMatchObject({ code: 'STORAGE_LOCKED', facts: { pid: child.pid } });
    } finally {
      child.kill('SIGKILL');
      await exit;
    }
    const storage = await open();
    expect(storage.identity.boot).toBe(2);
    expect((await storage.groups())[0]?.meta.promised).toBe(77);
  });

  it('leaves no lock behind if the pid file cannot be written, as on a full disk', async () => {
    mkdirSync(file('gaios.pid'));
    await expect(open()).rejects.toMatchObject({ code: 'STORAGE_IO' });
    rmdirSync(file('gaios.pid'));
    await open();
  });

  it('reports a missing database instead of creating a new one', async () => {
    await (await open()).close();
    rmSync(file('gaios.db'));
    await expect(open()).rejects.toMatchObject({ code: 'STORAGE_MISSING' });
    writeFileSync(file('gaios.db'), '');
    await expect(open()).rejects.toMatchObject({ code: 'STORAGE_MISSING' });
  });

  it('reports damage if there is a database with a history but no marker', async () => {
    const storage = await open();
    await storage.commit([{ groupIdx: 0, meta: meta(1) }]);
    await storage.close();
    rmSync(file('gaios.marker'));
    await expect(open()).rejects.toMatchObject({ code: 'STORAGE_DAMAGED' });
  });

  it('continues a first opening that was cut off before it created the marker', async () => {
    const first = await open();
    await first.close();
    rmSync(file('gaios.marker'));
    const second = await open();
    expect(second.created).toBe(true);
    expect(second.identity).toEqual(first.identity);
  });

  it('writes the marker atomically, so that a first opening that was cut off there can be repeated', async () => {
    mkdirSync(file('gaios.marker.new'));
    await expect(open()).rejects.toMatchObject({ code: 'STORAGE_IO' });
    expect(existsSync(file('gaios.marker'))).toBe(false);
    rmdirSync(file('gaios.marker.new'));
    writeFileSync(file('gaios.marker.new'), 'gaios-sto');
    expect(await open()).toMatchObject({ created: true, identity: { boot: 1 } });
  });

  it('refuses a marker that belongs to another database', async () => {
    await (await open()).close();
    const other = temporaryFolder();
    await (await open({ dataDir: other })).close();
    cpSync(join(other, 'gaios.marker'), file('gaios.marker'));
    removeFolder(other);
    await expect(open()).rejects.toMatchObject({ code: 'STORAGE_DAMAGED' });
  });

  it.each([
    ['a newer format', 9, 'STORAGE_NEWER_FORMAT'],
    ['a format from before the first release', 4, 'STORAGE_OLDER_FORMAT'],
  ] as const)('refuses %s, found in the marker or in the database', async (_name, format, code) => {
    await (await open()).close();
    tamper(`PRAGMA user_version = ${format}`);
    await expect(open()).rejects.toMatchObject({ code, facts: { format } });
    tamper('PRAGMA user_version = 5');
    const flipped = readFileSync(file('gaios.marker'), 'latin1').replace(/format=\d/, `format=${format}`);
    writeFileSync(file('gaios.marker'), flipped, 'latin1');
    await expect(open()).rejects.toMatchObject({ code: 'STORAGE_DAMAGED' });
    const marker = flipped.replace(/\w{8}\n/, '00000000\n');
    writeFileSync(file('gaios.marker'), marker, 'latin1');
    await expect(open()).rejects.toMatchObject({ code, facts: { format } });
  });

  it.each(['main', 'worker'] as const)('refuses the folder of another node (%s thread)', async (thread) => {
    await (await open()).close();
    await expect(open({ nodeId: 2, thread })).rejects.toMatchObject({
      code: 'STORAGE_WRONG_NODE',
      facts: { nodeId: 2, storedNodeId: 1 },
    });
  });

  it('refuses a node id that is out of bounds', async () => {
    await expect(open({ nodeId: 0 })).rejects.toMatchObject({ code: 'INVALID_OPTIONS' });
  });

  it('leaves the logs of a refused folder as they were', async () => {
    const storage = await open();
    await storage.commit([{ groupIdx: 0, meta: meta(1), records: [record(1, new Uint8Array(1000))] }]);
    // Long enough for the witness to be written.
    await setTimeout(50);
    const crashed = copyFolder(dataDir);
    const log = join(crashed, 'gaios.db-wal');
    const journal = join(crashed, 'gaios.journal-0');
    const cut = readFileSync(journal).subarray(0, 600);
    writeFileSync(journal, cut);
    writeFileSync(log, 'of a flush that was cut off');
    for (let i = 0; i < 2; i++) {
      await expect(open({ dataDir: crashed })).rejects.toMatchObject({ code: 'STORAGE_DAMAGED' });
      expect(readFileSync(log, 'latin1')).toBe('of a flush that was cut off');
      expect(readFileSync(journal)).toEqual(cut);
    }
    removeFolder(crashed);
  });

  it('refuses a database that is older than what was acknowledged', async () => {
    const storage = await open();
    await storage.commit([{ groupIdx: 0, meta: meta(1) }]);
    await storage.close();
    const before = readFileSync(file('gaios.db'));
    const next = await open();
    await next.commit([{ groupIdx: 0, meta: meta(2) }]);
    await next.close();
    writeFileSync(file('gaios.db'), before);
    for (let i = 0; i < 2; i++) await expect(open()).rejects.toMatchObject({ code: 'STORAGE_DAMAGED' });
  });
});

describe('failures', () => {
  it.each(['main', 'worker'] as const)(
    'reports a full disk, then refuses commits until opened again (%s thread)',
    async (thread) => {
      const storage = await open({ thread, fileBytesMax: 200_000 });
      await storage.commit([{ groupIdx: 0, meta: meta(1) }]);
      const large = storage.commit([
        { groupIdx: 0, meta: meta(2), records: [record(1, new Uint8Array(400_000))] },
      ]);
      const merged = storage.commit([{ groupIdx: 0, meta: meta(3) }]);
      await expect(large).rejects.toMatchObject({ code: 'STORAGE_FULL' });
      await expect(merged).rejects.toMatchObject({ code: 'STORAGE_FULL' });
      await expect(storage.commit([{ groupIdx: 0, meta: meta(4) }])).rejects.toMatchObject({
        code: 'STORAGE_FULL',
      });
      expect((await storage.groups())[0]?.meta.promised).toBe(1);
      await storage.close();
      const next = await open({ thread });
      expect((await next.groups())[0]?.meta.promised).toBe(1);
      await next.commit([{ groupIdx: 0, meta: meta(5) }]);
    },
  );

  it('reports a disk that refuses a write', async () => {
    // The kernel refuses writes beyond the file size limit like a failing disk would: with EFBIG, which SQLite reports
    // as EIO.
    const script = `
      const { SqliteLogStorage } = await import(${JSON.stringify(new URL('../dist/index.js', import.meta.url).href)});
      const storage = await SqliteLogStorage.open({ dataDir: ${JSON.stringify(dataDir)}, nodeId: 1, thread: 'main' });
      const codes = [];
      for (const bytes of [1000, 900_000, 10]) {
        const records = [{ instanceId: bytes, ballot: 1, chosen: false, value: new Uint8Array(bytes) }];
        await storage.commit([{ groupIdx: 0, records }]).then(() => codes.push('done'), (error) => codes.push(error.code));
      }
      console.log(codes.join());
      await storage.close();`;
    const argv = ['--input-type=module', '--eval', script];
    const shell = `trap '' XFSZ; ulimit -f 800; exec "$0" "$@"`;
    const child = spawn('/bin/sh', ['-c', shell, process.execPath, ...argv], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    let output = '';
    child.stdout.on('data', (data: Buffer) => (output += data.toString()));
    await once(child, 'close');
    expect(output.trim()).toBe('done,STORAGE_IO,STORAGE_IO');
    expect(await (await open()).read(everything)).toHaveLength(1);
  });

  it('closes in order when the process has changed its working directory', async () => {
    const before = process.cwd();
    process.chdir(dataDir);
    const storage = await open({ dataDir: 'here' }).finally(() => process.chdir(before));
    await storage.close();
    expect(describeDisk(file('here')).closedCleanly).toBe(true);
  });

  it('leaves no file open when an opening or a closing fails at its end', async () => {
    await (await open()).close();
    const count = (): number => readdirSync('/dev/fd').length;
    const before = count();
    // Makes it impossible to write the identity file.
    mkdirSync(file('gaios.place.new'));
    await expect(open()).rejects.toMatchObject({ code: 'STORAGE_IO' });
    expect(count()).toBe(before);
    rmdirSync(file('gaios.place.new'));
    const storage = await open();
    await storage.commit([{ groupIdx: 0, meta: meta(5) }]);
    opened.pop();
    mkdirSync(file('gaios.place.new'));
    await expect(storage.close()).rejects.toMatchObject({ code: 'STORAGE_IO' });
    expect(count()).toBe(before);
    rmdirSync(file('gaios.place.new'));
    expect((await (await open()).groups())[0]?.meta.promised).toBe(5);
  });

  it('refuses numbers that would end up in another row, and writes nothing', async () => {
    const storage = await open();
    const wrong = [
      { groupIdx: 65_536 },
      { groupIdx: -1 },
      { groupIdx: 0, records: [record(0)] },
      { groupIdx: 0, records: [record(2 ** 47)] },
      { groupIdx: 0, records: [record(1.5)] },
      { groupIdx: 0, meta: meta(-1) },
      { groupIdx: 0, deleteBelow: 0.5 },
    ];
    for (const write of wrong) await expect(storage.commit([write])).rejects.toThrow('out of bounds');
    await storage.commit([{ groupIdx: 0, records: [record(1)] }]);
    expect(await storage.read(everything)).toHaveLength(1);
  });
});

describe('damaged and missing rows', () => {
  const cases: readonly (readonly [string, () => void])[] = [
    ['a changed value', () => damageValue(dataDir, 0, 3)],
    ['a missing segment', () => rmSync(file('gaios.segment-1'))],
    ['a segment that is cut off', () => truncateSync(file('gaios.segment-1'), 100)],
    ['a changed value pointer', () => tamper("UPDATE extents SET places = x'09' WHERE key = 1")],
    ['a changed position', () => tamper('UPDATE extents SET ballot = 9')],
    ['an extent in the place of another', () => tamper('UPDATE extents SET key = 9 WHERE key = 1')],
    ['an extent with the number of another', () => tamper('DELETE FROM extents WHERE key = 1')],
    ['a missing extent', () => tamper('DELETE FROM extents')],
  ];

  it.each(cases)('an opening or a read notices %s', async (_name, damage) => {
    const storage = await open();
    const records = [1, 2, 3, 5].map((id) => record(id));
    await storage.commit([{ groupIdx: 0, meta: chosen(7), records }]);
    await storage.commit([{ groupIdx: 0, records: [{ ...record(7), ballot: 2 }] }]);
    await storage.close();
    damage();
    await expect(open().then((next) => next.read(everything))).rejects.toMatchObject({
      code: 'STORAGE_DAMAGED',
      facts: { groupIdx: 0 },
    });
  });

  it('a read of a part notices damage in that part only', async () => {
    const storage = await open();
    const records = [1, 2, 3, 4, 5, 6].map((id) => record(id));
    await storage.commit([{ groupIdx: 0, meta: chosen(6), records }]);
    await storage.close();
    damageValue(dataDir, 0, 3);
    const next = await open();
    const read = (from: number, to: number): Promise<readonly LogRecord[]> =>
      next.read({ groupIdx: 0, from, to, bytesMax: 1e9 });
    await expect(read(2, 3)).rejects.toMatchObject({ code: 'STORAGE_DAMAGED', facts: { instanceId: 3 } });
    expect(await read(1, 2)).toHaveLength(2);
    expect(await read(4, 6)).toHaveLength(3);
  });

  it('an opening notices damaged or missing rows of groups and of the identity', async () => {
    const storage = await open();
    await storage.commit([0, 1].map((groupIdx) => ({ groupIdx, meta: meta(5) })));
    await storage.close();
    const whole = readFileSync(file('gaios.db'));
    for (const sql of [
      'UPDATE groups SET promised = 4 WHERE groupIdx = 1',
      'DELETE FROM groups WHERE groupIdx = 1',
      'UPDATE store SET boot = 0',
      'UPDATE store SET groupCount = 1',
      'DELETE FROM segments',
      'UPDATE segments SET bytes = 0',
      'DELETE FROM store',
      "UPDATE node SET record = x'00'",
      'DELETE FROM node',
      'CREATE TABLE more (x)',
      'DROP TABLE extents',
    ]) {
      tamper(sql);
      await expect(open()).rejects.toMatchObject({ code: 'STORAGE_DAMAGED' });
      writeFileSync(file('gaios.db'), whole);
    }
    await open();
  });
});

it('limits the size of the transactions that merge commits', async () => {
  const storage = await open({ thread: 'worker' });
  const value = new Uint8Array(3 * 2 ** 20);
  await Promise.all(
    [1, 2, 3, 4, 5, 6, 7].map((id) => storage.commit([{ groupIdx: 0, records: [record(id, value)] }])),
  );
  expect(await storage.read(everything)).toHaveLength(7);
});
