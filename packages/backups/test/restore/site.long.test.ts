/** Three processes archive their log through a bad day, and then the whole site is lost. */

import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, jest, test } from '@jest/globals';
import Database from 'better-sqlite3';
import { needs } from '../../../../test/support/needs.ts';
import { freePort } from '../../../../test/support/ports.ts';
import { share } from '../../../../test/support/share.ts';
import { until } from '@gaios/test-harness/sockets';
import { newFolder } from '@gaios/test-harness/log-folders';
import { PAUSE_MS, Served } from '@gaios/test-harness/served';
import { ServerProcess } from '@gaios/test-harness/server-process';
import { gaios } from '@gaios/test-harness/command';
import { askBytes, inFolder, inS3, writeSite, type Destination, type Note } from './site.ts';

jest.setTimeout(600_000);
afterEach(() => ServerProcess.killAll());

const LIMIT = { limitMs: 120_000 };
const [MEMORY, ROWS, BYTES] = [1, 2, 3];
const [STALLED, CREATED] = [1, 5];
/** At how many random times the archive is exported. */
const EXPORTS = share(3, 10);

interface Caller {
  readonly groupIdx: number;
  readonly smId: number;
  /** The model: what the machine has answered, and when. */
  readonly answers: { readonly note: Note; readonly atMs: number }[];
}

const notesIn = (file: string): Note[] => {
  if (file.endsWith('.json')) return Object.values<Note[]>(JSON.parse(readFileSync(file, 'utf8')))[0];
  const database = new Database(file, { readonly: true });
  try {
    const table = database.prepare('SELECT name FROM sqlite_schema').pluck().get() as string;
    return database.prepare(`SELECT * FROM ${table} ORDER BY rowid`).raw().all() as Note[];
  } finally {
    database.close();
  }
};

const loseSite = async (folder: string, { to, env, setAway }: Destination): Promise<void> => {
  const [first, second] = [false, true].map((isSecond) => writeSite(newFolder(), isSecond));
  const ports = [await freePort(), await freePort(), await freePort()];
  const backups = { GAIOS_BACKUPS_TO: to, GAIOS_BACKUPS_EVERY_MS: '20s', GAIOS_BACKUPS_KEEP: '100' };
  const start = (served: Served, nodeId: number, module: string, more = {}): void =>
    served.start(nodeId, { module, env: { ...more, BYTES_PORT: `${ports[nodeId - 1]}` } });
  const archiving = { ...env, ...backups, GAIOS_BACKUPS_LOG_EVERY_MS: '1s' };
  const old = await Served.in(join(folder, 'old'));
  for (const nodeId of old.nodeIds) start(old, nodeId, first.server, archiving);
  await old.untilStatus('a backup', (status) => status.backups?.last !== undefined, [1]);
  const client = await old.connect();

  const callers: Caller[] = [];
  const failures: unknown[] = [];
  let [isLost, mayStall] = [false, false];
  /** On a busy machine, a client may give up on the stall before it is skipped, or repeat a command after the purge. */
  const command = async (groupIdx: number, smId: number, name: string, id: number): Promise<number> => {
    const machine = client.machine(smId, { groupIdx });
    const idempotencyKey = mayStall && groupIdx === STALLED ? `${name} ${id}` : undefined;
    for (; ; await sleep(40)) {
      try {
        return await machine[name](id, { idempotencyKey });
      } catch (error) {
        if (error.facts?.reason === 'PURGED') return new Map<number, number>(await machine.all()).get(id);
        if (idempotencyKey === undefined || error.code !== 'GROUP_STALLED') throw error;
      }
    }
  };
  const load = (groupIdx: number): void => {
    for (const smId of [MEMORY, ROWS, BYTES]) {
      const answers: Caller['answers'] = [];
      callers.push({ groupIdx, smId, answers });
      const call = (id: number): Promise<number> =>
        smId === BYTES
          ? askBytes(ports, `${groupIdx}/${id}`, () => isLost)
          : command(groupIdx, smId, 'note', id);
      const run = async (): Promise<void> => {
        for (let id = 1; ; id++, await sleep(PAUSE_MS))
          answers.push({ note: [id, await call(id)], atMs: Date.now() });
      };
      run().catch((error) => isLost || failures.push(error));
    }
  };
  const progress = async (): Promise<void> => {
    const before = callers.map(({ answers }) => answers.length);
    const hasMore = () => callers.every(({ answers }, at) => answers.length > before[at] + 3);
    await until('more commands', () => hasMore() || failures.length > 0, LIMIT);
    expect(failures).toEqual([]);
  };
  const restorable = (sinceMs: () => number): Promise<void> =>
    old.untilStatus('the archive', (status) => status.backups?.log?.restorable?.atMs >= sinceMs(), [1]);

  let [purgeMs, lostMs] = [0, 0];
  const beginMs = Date.now();
  try {
    for (const groupIdx of [0, STALLED]) load(groupIdx);
    await progress();

    setAway(true);
    await sleep(3_000);
    await askBytes(ports, `create/${CREATED}`);
    load(CREATED);
    await progress();
    setAway(false);

    mayStall = true;
    await progress();
    const nested = command(STALLED, MEMORY, 'nest', 1_000_000).catch(({ code }) => code);
    await old.untilStatus('the stall', ({ groups }) => groups[STALLED].state === 'stalled');
    expect(await old.admin(['machine', 'skip'])).toContain('skipped the command Memory.nest');
    expect(await nested).toBe('COMMAND_FAILED');
    await progress();
    mayStall = false;

    // Each node is killed, so also the one that copies the log, and comes back with the new release.
    for (const nodeId of old.nodeIds) {
      await old.processes.get(nodeId).signal('SIGKILL');
      await progress();
      start(old, nodeId, second.server, archiving);
      await old.admin(['ready', '--for-traffic', '--wait', 120], [nodeId]);
    }
    await old.untilVersion(2);
    await progress();

    purgeMs = Date.now();
    await restorable(() => purgeMs);
    await old.admin(['purge']);
    const purgedMs = Date.now();
    await progress();
    // However busy this machine is, the site is lost at a moment when the archive keeps up.
    await restorable(() => Math.max(purgedMs + 3_000, Date.now() - 3_000));
    expect(failures).toEqual([]);
  } finally {
    [isLost, lostMs] = [true, Date.now()];
    await Promise.all([...old.processes.values()].map((each) => each.signal('SIGKILL')));
    await client.close();
  }
  rmSync(old.folder, { recursive: true });

  const restored = await Served.in(join(folder, 'new'));
  const target = [...restored.nodes.flatMap((node) => ['--node', node]), '--out', restored.folder];
  const restore = (...flags: string[]) =>
    gaios(['checkpoint', 'import', '--as', 'production', to, ...target, ...flags], { env });
  expect((await restore()).err).toMatch(/UNKNOWN_STATE_MACHINE.*machine 3.*--module/);
  expect(await restore('--module', second.bytes)).toMatchObject({ code: 0 });
  for (const nodeId of restored.nodeIds) start(restored, nodeId, second.server);
  await restored.admin(['ready', '--wait', 120]);
  const reader = await restored.connect();
  try {
    for (const { groupIdx, smId, answers } of callers) {
      const notes: Note[] = await (smId === BYTES
        ? askBytes(ports, `${groupIdx}`)
        : (reader.machine(smId, { groupIdx }) as never as { all(): Promise<Note[]> }).all());
      const due = answers.filter(({ atMs }) => atMs <= lostMs - 5_000).map(({ note }) => note);
      expect(due.length).toBeGreaterThan(10);
      expect(notes.slice(0, due.length)).toEqual(due);
      expect(notes.map(([id]) => id)).toEqual(notes.map((_, at) => at + 1));
    }
  } finally {
    await reader.close();
    await Promise.all([...restored.processes.values()].map((each) => each.signal('SIGKILL')));
  }

  // A purge waits only briefly for the archive. If this machine was too slow for that, the times after it have a gap.
  const hasGap = [...old.processes.values()].some(({ out, err }) => `${out}${err}`.includes('has a gap'));
  const lastMs = Math.min(lostMs - 5_000, hasGap ? purgeMs : Infinity);
  // Up to the last answer of each caller, the model knows all commands.
  const endMs = Math.min(lastMs, ...callers.map(({ answers }) => answers.at(-1).note[1] - 1));
  const fromMs = Math.max(beginMs, ...callers.slice(0, 3).map(({ answers }) => answers[0].note[1]));
  for (let round = 0; round < EXPORTS; round++) {
    const atMs = Math.floor(fromMs + ((round + Math.random()) / EXPORTS) * (endMs - fromMs));
    for (const [smId, ...machine] of [
      [MEMORY, 'Memory'],
      [ROWS, 'rows'],
      [BYTES, 'Bytes', '--module', second.bytes],
    ]) {
      const out = join(newFolder(), 'export');
      const flags = ['--from', to, '--at', new Date(atMs).toISOString(), '--all-groups', '--to', out];
      const { code, err } = await gaios(['export', ...machine, ...flags], { env });
      expect(code === 0 || err).toBe(true);
      const exported = readdirSync(out).map(
        (name) => [Number.parseInt(name), notesIn(join(out, name))] as const,
      );
      const model = callers
        .filter((caller) => caller.smId === smId)
        .map(
          ({ groupIdx, answers }) =>
            [groupIdx, answers.map(({ note }) => note).filter(([, ms]) => ms <= atMs)] as const,
        );
      const [found, expected] = [exported, model].map((groups) =>
        groups.filter(([, notes]) => notes.length > 0),
      );
      expect({ atMs, smId, groups: found }).toEqual({ atMs, smId, groups: expected });
    }
  }
};

const survives = (open: (folder: string) => Promise<Destination>) => async () => {
  const folder = newFolder();
  const destination = await open(folder);
  try {
    await loseSite(folder, destination);
  } finally {
    await destination.close();
  }
};

// oxlint-disable-next-line jest/expect-expect -- the assertions are in `loseSite`
test('a lost site comes back from a folder', survives(inFolder));
needs('weed')('a lost site comes back from S3', survives(inS3));
