/** What `checkpoint import`, `export`, `log dump` and `dev` make of an archive, also of one that is not whole. */

import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { LogArchive, openArchiveStore } from '@gaios/backups/internal';
import { systemClock } from '@gaios/engine/internal';
import { Node } from '../../../node/src/index.ts';
import { freeDevPort } from '../../../../test/support/ports.ts';
import { localAddresses } from '@gaios/test-harness/socket-nodes';
import { until } from '@gaios/test-harness/sockets';
import { CALL, fingerprint, logJson, moduleOf, newFolder, write } from '@gaios/test-harness/log-folders';
import { Ledger } from '@gaios/test-harness/modules/log/ledger';
import { SECRET } from '@gaios/test-harness/live-nodes';
import { IMPORTS, writeProject } from '@gaios/test-harness/shop';
import { devAuthorization, GAIOS, ServerProcess } from '@gaios/test-harness/server-process';
import { gaios } from '@gaios/test-harness/command';

jest.setTimeout(120_000);

const NOTES = `${IMPORTS}
import { randomUUID } from 'node:crypto';
export class Notes extends StrictMachine {
  static smId = 2;
  state = { texts: [] };
  add = this.command(unchecked(), (text) => void this.state.texts.push(text));
  draw = this.command(() => void this.state.texts.push(randomUUID()));
  all = this.view(() => this.state.texts);
}`;
const LEDGER = ['--module', moduleOf('ledger')];
const MALLORY = 'mal\u001b[2J\nlory\u009b';

const [to, project, secretFile] = [newFolder(), newFolder(), join(newFolder(), 'secret')];
/** By the text that was written last before it. */
const times: Record<string, string> = {};
let node: Node;
let admin: string[];

const start = async (options): Promise<Node> =>
  Node.run({
    nodeId: 1,
    nodes: await localAddresses([1]),
    dataDir: newFolder(),
    synchronous: 'off',
    backups: { to, logEveryMs: 100 },
    ...CALL,
    ...options,
  });

/** An empty node bootstraps no cluster beside the backups of another, so this one gets its destination at its second start. */
const startBeside = async (options): Promise<Node> => {
  const place = { nodes: await localAddresses([1]), dataDir: newFolder() };
  {
    await using first = await start({ ...options, ...place, backups: undefined });
    for (const { groupIdx } of first.status().groups) await first.readBarrier(groupIdx, CALL);
  }
  return start({ ...options, ...place });
};

/** Resolves with a time between all that was written and all that will be, once the archive has reached it. */
const archived = async (of: Node): Promise<string> => {
  await sleep(5);
  const atMs = Date.now();
  await sleep(5);
  await of.checkpoint(0, CALL);
  const last = Date.now();
  await until(
    'the archive',
    () => of.status().backups.last !== undefined && of.status().backups.log.restorable?.atMs >= last,
  );
  return new Date(atMs).toISOString();
};

const notes = (subject: string, groupIdx = 0) =>
  node.machine(2, { groupIdx, caller: { subject } }) as never as { add(text: string): Promise<void> };

beforeAll(async () => {
  writeFileSync(secretFile, SECRET);
  writeProject(project, NOTES);
  node = await start({
    machines: join(project, 'machines.mjs'),
    stateMachines: (groupIdx) => (groupIdx === 0 ? [] : [new Ledger()]),
    secret: SECRET,
    adminAddress: '127.0.0.1:0',
    tuning: { checkpointKeep: 16 },
  });
  admin = ['--admin', node.adminAddress, '--secret-file', secretFile];
  await archived(node);
  for (const text of ['a', 'b', 'c']) {
    await notes(text === 'b' ? MALLORY : 'ann').add(text);
    times[text] = await archived(node);
  }
  // One index is used for two groups in turn.
  for (const text of ['first', 'second']) {
    await node.createGroup({ groupIdx: 4, members: [1], kind: text }, CALL);
    await write(node, [text], 1, 4);
    times[text] = await archived(node);
    if (text === 'first') await node.destroyGroup(4, CALL);
  }
});
afterAll(async () => {
  await ServerProcess.killAll();
  await node.close();
});

const restore = async (from: string, ...flags: string[]) => {
  const out = join(newFolder(), 'new');
  const { code, out: said } = await gaios([
    'checkpoint',
    'import',
    '--as',
    'production',
    from,
    ...flags,
    '--node',
    '1=a:1',
    '--out',
    out,
    '--json',
  ]);
  expect(existsSync(out)).toBe(code === 0);
  return { code, folder: join(out, 'node-1'), ...JSON.parse(said) };
};

const textsIn = async (folder: string) =>
  (await logJson('replay', join(project, 'server.mjs'), folder, '--view', 'all')).json.machines[0].state;

const exported = async (...args: string[]) => {
  const file = join(newFolder(), 'export.json');
  const { code, err } = await gaios(['export', ...args, '--to', file]);
  return code === 0 ? JSON.parse(readFileSync(file, 'utf8')) : err;
};

/** A copy of the destination, and its piece with the command that adds this text. */
const copyWithPieceOf = (text: string) => {
  const copy = newFolder();
  cpSync(to, copy, { recursive: true });
  const pieces = readdirSync(copy, { recursive: true, encoding: 'utf8' }).filter((path) =>
    /^log-.*\/.*-node1$/.test(path),
  );
  const piece = pieces.map((path) => join(copy, path)).find((path) => readFileSync(path).includes(text));
  return { copy, piece, pieces: pieces.toSorted().map((path) => join(copy, path)) };
};

test('a restore to a time needs no module under releases, and changes nothing', async () => {
  const { copy } = copyWithPieceOf('ann');
  const before = fingerprint(copy);
  const { folder, groups } = await restore(copy, '--until-time', times.b);
  expect(groups).toHaveLength(1);
  expect(await textsIn(folder)).toEqual(['a', 'b']);
  expect(fingerprint(copy)).toEqual(before);
});

test('a restore to an instance stops before the command that the dump shows', async () => {
  const { lines } = await logJson('dump', to);
  const { instanceId } = lines.find(({ command }) => command?.argument === 'c');
  expect(await textsIn((await restore(to, '--until-instance', `0=${instanceId - 1}`)).folder)).toEqual([
    'a',
    'b',
  ]);
});

test.each([
  ['first', () => ['--until-time', times.first]],
  ['second', () => []],
])('a group that was created after the backup is restored: the %s with its index', async (text, flags) => {
  const { folder } = await restore(to, ...LEDGER, ...flags());
  const { json } = await logJson('replay', moduleOf('ledger'), folder, '--group', 4, '--machine', 1);
  expect(json.machines[0].state.lines).toMatchObject([{ text }]);
});

test.each([
  ['missing', 'CHECKPOINT_INCOMPLETE', ({ piece }) => rmSync(piece)],
  ['cut off', 'CHECKPOINT_DAMAGED', ({ piece }) => writeFileSync(piece, readFileSync(piece).subarray(0, -1))],
  ['empty', 'CHECKPOINT_DAMAGED', ({ piece }) => writeFileSync(piece, '')],
  ['foreign', 'CHECKPOINT_DAMAGED', ({ piece, pieces }) => cpSync(pieces[0], piece)],
])('a piece that is %s names the last time that can be restored', async (_, code, harm) => {
  const harmed = copyWithPieceOf('[2J');
  harm(harmed);
  const { error } = await restore(harmed.copy);
  const last = new Date(error.facts.restorableMs).toISOString();
  expect(error).toMatchObject({ code, message: expect.stringContaining(`can be restored is ${last}`) });
  expect((await restore(harmed.copy, '--until-time', times.b)).error).toEqual(error);
  expect(await exported('Notes', '--from', harmed.copy, '--at', times.c)).toContain(last);
  expect(await textsIn((await restore(harmed.copy, '--until-time', last)).folder)).toEqual(['a']);
  const verified = await gaios(['checkpoint', 'verify', harmed.copy]);
  expect(verified).toMatchObject({
    code: 1,
    out: expect.stringMatching(new RegExp(`log: DAMAGED.* to ${last}`, 's')),
  });
  expect(await gaios(['log', 'dump', harmed.copy])).toMatchObject({
    code: 1,
    out: expect.stringContaining("add('a')"),
    err: expect.stringContaining(last),
  });
});

test('an archive that has lost all its pieces is not taken for a destination without a log', async () => {
  const { copy, pieces } = copyWithPieceOf('ann');
  for (const piece of pieces) rmSync(piece);
  const { error } = await restore(copy);
  expect(error).toMatchObject({ code: 'CHECKPOINT_INCOMPLETE', facts: { restorableMs: expect.any(Number) } });
  const [, backup] = /by naming the backup (\S+) and no time/.exec(error.message);
  expect((await restore(backup)).code).toBe(0);
});

// The writer leaves such a jump when the destination comes back after pieces went into its empty mount point.
test('a jump in the numbers of the pieces is no loss, if the next piece continues the log', async () => {
  const { copy, piece, pieces } = copyWithPieceOf('[2J');
  const archive = new LogArchive(openArchiveStore(copy, undefined, {}), node.status().groups[0].gid);
  const names = [];
  for await (const name of archive.list()) names.push(name);
  for (const name of names.slice(pieces.indexOf(piece))) {
    await archive.write({ ...name, sequence: name.sequence + 5_000 }, await archive.read(name));
    rmSync(join(copy, archive.pathOf(name)));
  }
  expect(await exported('Notes', '--from', copy, '--at', times.c)).toEqual({ texts: ['a', 'b', 'c'] });
});

test('a time just before a group was destroyed is refused, if its last commands were not copied', async () => {
  const own = newFolder();
  const options = {
    stateMachines: () => [new Ledger()],
    dataDir: newFolder(),
    nodes: await localAddresses([1]),
  };
  const archiving = { ...options, backups: { to: own, logEveryMs: 100 } };
  {
    await using other = await start(archiving);
    await archived(other);
    await other.createGroup({ groupIdx: 4, members: [1], kind: '' }, CALL);
    await write(other, ['copied'], 1, 4);
    await archived(other);
    // The status may be ahead of the pieces, so only this round proves that a piece has a later time.
    await archived(other);
  }
  let at: string;
  {
    await using other = await start({ ...options, backups: undefined });
    await write(other, ['lost'], 1, 4);
    await sleep(5);
    at = new Date().toISOString();
    await sleep(5);
    await other.destroyGroup(4, CALL);
  }
  {
    await using other = await start(archiving);
    await archived(other);
  }
  const { error } = await restore(own, ...LEDGER, '--until-time', at);
  expect(error).toMatchObject({ message: expect.stringContaining('group 4 was destroyed before') });
  const flags = [...LEDGER, '--from', own, '--group', '4', '--at'];
  expect(await exported('Ledger', ...flags, at)).toContain('group 4 was destroyed before');
  expect(await exported('Ledger', ...flags, new Date(error.facts.restorableMs).toISOString())).toMatchObject({
    lines: [{ text: 'copied' }],
  });
  expect(await restore(own, ...LEDGER, '--until-time', at, '--partial')).toMatchObject({ code: 0 });
  expect(await restore(own, ...LEDGER)).toMatchObject({ code: 0, groups: [{ groupIdx: 0 }] });
});

test('a time that is too early names the earliest, and one that is too late names the last', async () => {
  const { error } = await restore(to, '--until-time', '1d');
  const earliest = new Date(error.facts.earliestMs).toISOString();
  expect(error).toMatchObject({ code: 'CHECKPOINT_NOT_FOUND', message: expect.stringContaining(earliest) });
  expect(await restore(to, '--until-time', earliest)).toMatchObject({ code: 0 });
  expect((await restore(to, '--until-time', '2999-01-01T00:00Z')).error).toMatchObject({
    code: 'CHECKPOINT_INCOMPLETE',
    message: expect.stringMatching(/ends before that point\. The last time that can be restored is 20.*idle/),
  });
});

test('one backup of a destination stands for itself, unless a time is given', async () => {
  const backup = join(to, readdirSync(to).toSorted()[0]);
  expect(await restore(backup)).not.toHaveProperty('points');
  expect(await textsIn((await restore(backup, '--until-time', times.a)).folder)).toEqual(['a']);
});

test('of two clusters in one destination, the time or the user chooses', async () => {
  const { copy } = copyWithPieceOf('ann');
  await sleep(1_000);
  await using other = await startBeside({
    stateMachines: () => [new Ledger()],
    backups: { to: copy, logEveryMs: 100 },
  });
  await archived(other);
  expect(await exported('Notes', '--from', copy, '--at', times.a)).toEqual({ texts: ['a'] });
  const [, first] = /^ {2}(\S+)/m.exec((await restore(copy)).error.message);
  expect(await textsIn((await restore(first, ...LEDGER)).folder)).toEqual(['a', 'b', 'c']);
  expect((await gaios(['log', 'dump', copy, '--since', times.a])).err).toContain('2 clusters');
});

test('the time does not choose a busy cluster over an idle one that ran beside it', async () => {
  const options = { stateMachines: () => [new Ledger()], backups: { to: newFolder(), logEveryMs: 100 } };
  await using busy = await start(options);
  await archived(busy);
  {
    await using idle = await startBeside(options);
    await archived(idle);
  }
  const at = await archived(busy);
  await busy.close();
  expect(await exported('Ledger', ...LEDGER, '--from', options.backups.to, '--at', at)).toContain(
    '2 clusters',
  );
});

test('the time does not choose a new cluster over an older one that may be idle', async () => {
  const options = { stateMachines: () => [new Ledger()], backups: { to: newFolder(), logEveryMs: 100 } };
  await using idle = await start(options);
  await archived(idle);
  await sleep(1_500);
  await using busy = await startBeside(options);
  await archived(busy);
  expect(
    await exported('Ledger', ...LEDGER, '--from', options.backups.to, '--at', await archived(busy)),
  ).toContain('2 clusters');
});

test('verify prints the times that can be restored', async () => {
  const { copy } = copyWithPieceOf('ann');
  const { code, out } = await gaios(['checkpoint', 'verify', copy, '--json']);
  const { log } = JSON.parse(out);
  expect([code, log]).toEqual([0, { restorable: [expect.anything()], problems: [], gaps: [] }]);
  const [{ fromMs, toMs }] = log.restorable;
  const codes = [];
  for (const atMs of [fromMs - 1, fromMs, toMs, toMs + 1])
    codes.push((await restore(copy, ...LEDGER, '--until-time', new Date(atMs).toISOString())).code);
  expect(codes).toEqual([1, 0, 0, 1]);
});

test('a destination that has lost its whole archive passes neither verify nor a restore', async () => {
  const { copy } = copyWithPieceOf('ann');
  const isLog = (name) => name.startsWith('log-gid');
  rmSync(join(copy, readdirSync(copy).find(isLog)), { recursive: true });
  expect((await gaios(['checkpoint', 'verify', copy])).code).toBe(1);
  const { error } = await restore(copy);
  expect(error.code).toBe('CHECKPOINT_INCOMPLETE');
  expect((await restore(/name (\S+)$/.exec(error.message)[1])).code).toBe(0);
});

test('a replay that differs from the hashes in the log is refused', async () => {
  const own = newFolder();
  let at: string;
  {
    await using other = await start({
      machines: join(project, 'machines.mjs'),
      backups: { to: own, logEveryMs: 100 },
    });
    const machine = other.machine(2) as never as { add(text): Promise<void>; draw(): Promise<void> };
    await archived(other);
    await machine.add('a');
    await archived(other);
    await machine.draw();
    await archived(other);
    at = await archived(other);
  }
  const { error } = await restore(own);
  expect(error).toMatchObject({
    code: 'REPLICA_DIFFERS',
    message: expect.stringContaining('state of Notes'),
  });
  const last = new Date(error.facts.restorableMs).toISOString();
  expect(await exported('Notes', '--from', own, '--at', last)).toEqual({ texts: ['a'] });
  expect(await exported('Notes', '--from', own, '--at', at)).toContain('--accept-differences');
  expect(await exported('Notes', '--from', own, '--at', at, '--accept-differences')).toEqual({
    texts: ['a', expect.any(String)],
  });
});

test('a time that the agreed time has jumped over is refused, and the time of a command is not', async () => {
  const own = newFolder();
  let [aheadMs, at] = [0, ''];
  {
    const ports = { clock: { ...systemClock, wallMs: () => Date.now() + aheadMs } };
    await using other = await start({
      stateMachines: () => [new Ledger()],
      backups: { to: own, logEveryMs: 100 },
      ports,
    });
    await archived(other);
    aheadMs = 7_200_000;
    await write(other, ['ahead']);
    await sleep(300);
    aheadMs = 0;
    await sleep(300);
    await write(other, ['later']);
    await archived(other);
    at = await archived(other);
  }
  const flags = [...LEDGER, '--from', own, '--at'];
  expect(await exported('Ledger', ...flags, at)).toMatch(/the agreed time of group 0 was already/);
  const { nowMs } = (await logJson('dump', own)).lines.findLast(({ smId }) => smId === 1);
  expect((await exported('Ledger', ...flags, new Date(nowMs).toISOString())).lines).toHaveLength(2);
});

test('a dump of recent commands reads neither the backup nor old pieces', async () => {
  const own = newFolder();
  let since: string;
  {
    await using other = await start({
      stateMachines: () => [new Ledger()],
      backups: { to: own, logEveryMs: 100 },
    });
    await archived(other);
    const [folder] = readdirSync(own).filter((name) => name.startsWith('log-'));
    while (readdirSync(join(own, folder, '000000000')).length < 60)
      await write(other, ['old']).then(() => sleep(50));
    since = await archived(other);
    await write(other, ['new']);
  }
  const files = readdirSync(own, { recursive: true, encoding: 'utf8' }).toSorted();
  for (const path of files.filter((each) => /^2.*\/0$/.test(each)))
    rmSync(join(own, path), { recursive: true });
  for (const path of files.filter((each) => /\/\d{12}-/.test(each)).slice(0, 40))
    writeFileSync(join(own, path), '');
  const { code, out } = await gaios(['log', 'dump', own, '--since', since]);
  expect([code, out.includes('new'), out.includes('old')]).toEqual([0, true, false]);
});

test('a destination without a backup or a log says what it has', async () => {
  const folder = newFolder();
  expect(await exported('Notes', '--from', join(folder, 'typo'), '--at', times.a)).toContain(
    'does not exist',
  );
  mkdirSync(join(folder, 'log-gid7'));
  expect(await exported('Notes', '--from', folder, '--at', times.a)).toContain(
    'first backup may still be to come',
  );
});

test('running nodes have no data of the future', async () => {
  const at = new Date(Date.now() + 3_600_000).toISOString();
  expect(await exported('Notes', '--group', '0', '--at', at, ...admin)).toContain(`${at} is in the future`);
});

test('an export without a time says that it leaves out the log, and a dump says where the log ends', async () => {
  const file = join(newFolder(), 'export.json');
  expect((await gaios(['export', '2', '--from', to, '--to', file])).err).toMatch(/backup alone.*add --at/);
  expect((await gaios(['log', 'dump', to, '--since', times.c])).err).toMatch(/is complete up to 20/);
});

test.each([
  ['a destination', () => ['--from', to], () => [to]],
  ['a running cluster', () => admin, () => admin],
])('export and dump read %s', async (_, from, source) => {
  expect(await exported('Notes', '--group', '0', '--at', times.b, ...from())).toEqual({ texts: ['a', 'b'] });
  const ledger = await exported('Ledger', ...LEDGER, '--at', times.second, ...from());
  expect(ledger).toMatchObject({ lines: [{ text: 'second' }] });
  expect(await exported('Nobody', '--at', times.b, ...from())).toMatch(
    /no (typed )?machine Nobody.*Notes \(2\)/,
  );
  const { out } = await gaios(['log', 'dump', ...source(), '--since', times.a, '--until', times.b]);
  expect(out.match(/add\(.*/g)).toEqual([
    expect.stringMatching(/^add\('b'\) .*\(called by "mal.*2J.*lory.*"\)$/),
  ]);
  expect(out).toMatch(/^[ -~…\n]*$/);
});

test('the log of a running cluster needs the secret', async () => {
  const open = ['--admin', node.adminAddress];
  expect(await gaios(['log', 'dump', ...open])).toMatchObject({
    out: '',
    err: expect.stringMatching(/secret/),
  });
  expect(await exported('Notes', '--group', '0', '--at', times.b, ...open)).toMatch(/secret/);
});

test('`gaios dev` starts on the data of a time', async () => {
  const flags = ['--from-backup', to, '--at', times.b, '--port', `${await freeDevPort()}`];
  const dev = new ServerProcess([...GAIOS, 'dev', join(project, 'server.mjs'), ...flags]);
  await dev.prints('GAIOS_SECRET_FILE');
  const answer = await fetch(`http://${/ws:\/\/(\S+)/.exec(dev.out)[1]}/machines/2/all`, {
    headers: devAuthorization(dev),
  });
  expect(await answer.json()).toMatchObject({ result: ['a', 'b'] });
  expect(await dev.signal('SIGTERM')).toBe(0);
});
