/** Encrypted backups and an encrypted log archive, from the nodes that write them to every command that reads them. */

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { join, relative } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { inflateRawSync } from 'node:zlib';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { Node } from '../../../node/src/index.ts';
import { AGE_KEYS, writeKeyFile } from '../../../../test/support/age-keys.ts';
import { needs } from '../../../../test/support/needs.ts';
import { localAddresses } from '@gaios/test-harness/socket-nodes';
import { until } from '@gaios/test-harness/sockets';
import { CALL, fingerprint, logJson, newFolder } from '@gaios/test-harness/log-folders';
import { SECRET } from '@gaios/test-harness/live-nodes';
import { IMPORTS, writeProject } from '@gaios/test-harness/shop';
import { gaios } from '@gaios/test-harness/command';

jest.setTimeout(120_000);

const MARKER = 'zebra7marker';
const NOTES = `${IMPORTS}
export class Notes extends StrictMachine {
  static smId = 2;
  state = { texts: [] };
  add = this.command(unchecked(), (text) => void this.state.texts.push(text));
  all = this.view(() => this.state.texts);
  motto = this.view(() => 'code ${MARKER}');
}`;
const TEXTS = [`first ${MARKER}`, `second ${MARKER}`];

const [to, project, secretFile] = [newFolder(), newFolder(), join(newFolder(), 'secret')];
const [OLD, NEW] = AGE_KEYS.map((key) => ({
  ...key,
  flag: ['--decrypt-with', writeKeyFile(newFolder(), key)],
}));
const dataDir = newFolder();
const running = new Set<Node>();
let node: Node;
/** A time between the two texts. */
let between: string;

const start = async (backups: object, options = {}): Promise<Node> => {
  const started = await Node.run({
    nodeId: 1,
    nodes: await localAddresses([1]),
    dataDir: newFolder(),
    synchronous: 'off',
    machines: join(project, 'machines.mjs'),
    secret: SECRET,
    adminAddress: '127.0.0.1:0',
    backups: { everyMs: 366 * 86_400_000, logEveryMs: 100, ...backups },
    ...CALL,
    ...options,
  });
  running.add(started);
  return started;
};

const stop = (each: Node) => (running.delete(each), each.close());

const adminOf = (...nodes: Node[]) => [
  '--admin',
  nodes.map((each) => each.adminAddress).join(),
  '--secret-file',
  secretFile,
];

/** Resolves with a time after all that was written, once the archive has reached it. */
const archived = async (of: Node): Promise<string> => {
  await sleep(5);
  const atMs = Date.now();
  await sleep(5);
  await of.checkpoint(0, CALL);
  const isThere = ({ last, log }) => last !== undefined && log.restorable?.archivedMs > atMs;
  await until('the archive', () => isThere(of.status().backups), {
    facts: () => JSON.stringify(of.status().backups),
  });
  return new Date(atMs).toISOString();
};

const add = (via: Node, text: string) =>
  via.machine(2, { caller: { subject: `caller ${MARKER}` } }).add(text, CALL);

beforeAll(async () => {
  fs.writeFileSync(secretFile, SECRET);
  writeProject(project, NOTES);
  node = await start({ to, encryptTo: OLD.publicKey }, { dataDir });
  await archived(node);
  await add(node, TEXTS[0]);
  between = await archived(node);
  await add(node, TEXTS[1]);
  await archived(node);
});
afterAll(() => Promise.all([...running].map(stop)));

const filesIn = (folder: string): string[] =>
  fs
    .readdirSync(folder, { recursive: true, withFileTypes: true })
    .flatMap((each) => (each.isFile() ? join(each.parentPath, each.name) : []))
    .toSorted();

const piecesIn = (folder: string) => filesIn(folder).filter((path) => /\/\d{12}-.*-node\d$/.test(path));
const bodyAt = (piece: Buffer) => 48 + piece.readUInt32BE(12);
const bodyOf = (path: string) => ((bytes) => bytes.subarray(bodyAt(bytes)))(fs.readFileSync(path));
const backupIn = (folder: string) => filesIn(folder).find((path) => path.endsWith('.tar.age'));

/** Also looks into the compressed headers of pieces. */
const hasMarker = (path: string): boolean => {
  const bytes = fs.readFileSync(path);
  const isPiece = bytes.toString('latin1', 0, 8) === 'GAIOSLOG';
  return `${path}${bytes.toString('latin1')}${isPiece && inflateRawSync(bytes.subarray(48, bodyAt(bytes))).toString()}`.includes(
    MARKER,
  );
};

const copyOf = (folder: string): string => {
  const copy = newFolder();
  fs.cpSync(folder, copy, { recursive: true, filter: (path) => !path.endsWith('.part') });
  return copy;
};

/** Resolves with the restored texts, or with the error. */
const restore = async (from: string, flags: string[], input?: Readable) => {
  const out = join(newFolder(), 'new');
  const ran = await gaios(
    ['checkpoint', 'import', '--as', 'production', from, ...flags, '--node', '1=a:1', '--out', out, '--json'],
    { input },
  );
  expect(fs.existsSync(out)).toBe(ran.code === 0);
  if (ran.code !== 0) return JSON.parse(ran.out).error;
  const { json } = await logJson('replay', join(project, 'server.mjs'), join(out, 'node-1'), '--view', 'all');
  return json.machines[0].state;
};

const verify = (from: string, ...flags: string[]) => gaios(['checkpoint', 'verify', from, ...flags]);

test('no file has the data, a caller or the code, whichever way the backup was made', async () => {
  const folder = newFolder();
  await node.backup({ to: join(folder, 'call') });
  const [stream, output] = [new PassThrough(), new PassThrough()];
  const streams = Promise.all([buffer(stream), buffer(output)]);
  await node.backup({ to: stream, encryptTo: [OLD.publicKey] });
  const env = { GAIOS_BACKUPS_ENCRYPT_TO: OLD.publicKey };
  for (const { code, out, err } of [
    await gaios(['backup', ...adminOf(node), '--to', join(folder, 'command')]),
    await gaios(['backup', ...adminOf(node), '--to', '-'], { output }),
    await gaios(['checkpoint', 'export', dataDir, '--to', join(folder, 'export')], { env }),
  ])
    expect([code, out + err]).toEqual([0, expect.stringContaining(`Encrypted to ${OLD.publicKey}`)]);
  output.end();
  for (const [at, bytes] of (await streams).entries()) fs.writeFileSync(join(folder, `stream-${at}`), bytes);
  expect([...filesIn(to), ...filesIn(folder)].filter(hasMarker)).toEqual([]);
  const names = fs.readdirSync(folder);
  expect(names).toHaveLength(5);
  for (const name of names) expect(await restore(join(folder, name), OLD.flag)).toEqual(TEXTS);
  expect(await restore('-', OLD.flag, Readable.from([(await streams)[0]]))).toEqual(TEXTS);
});

needs('age', 'tar')(
  'the age program decrypts a backup and the pieces, and Gaios reads what it encrypts',
  async () => {
    const decrypt = (input: Buffer) => execFileSync('age', ['-d', '-i', OLD.flag[1]], { input });
    const folder = newFolder();
    execFileSync('tar', ['-xC', folder], { input: decrypt(fs.readFileSync(backupIn(to))) });
    expect(await verify(folder)).toMatchObject({ code: 0, out: expect.stringContaining('intact') });
    const input = execFileSync('age', ['-r', NEW.publicKey], {
      input: decrypt(fs.readFileSync(backupIn(to))),
    });
    const verifyInput = (flag) =>
      gaios(['checkpoint', 'verify', '-', ...flag], { input: Readable.from([input]) });
    expect(await verifyInput(NEW.flag)).toMatchObject({ code: 0 });
    expect((await verifyInput(OLD.flag)).err).toContain('is encrypted, and none of the given keys fits');
    const bodies = piecesIn(to)
      .map(bodyOf)
      .filter(({ length }) => length > 0);
    const log = Buffer.concat(bodies.map(decrypt)).toString('latin1');
    for (const text of [...TEXTS, `caller ${MARKER}`]) expect(log).toContain(text);
  },
);

test('every command reads with the key, and with a wrong one or none says which key it needs', async () => {
  const backup = join(newFolder(), 'backup');
  await node.backup({ to: backup });
  const fresh = () => join(newFolder(), 'new');
  const commands = () => [
    ['checkpoint', 'list', backup],
    ['checkpoint', 'export', backup, '--to', fresh(), '--encrypt-to', NEW.publicKey],
    ['checkpoint', 'import', '--as', 'production', to, '--node', '1=a:1', '--out', fresh()],
    ['export', '2', '--from', backup, '--to', fresh()],
    ['export', 'Notes', '--from', to, '--at', between, '--to', fresh()],
    ['log', 'dump', to],
    ['log', 'replay', join(project, 'server.mjs'), backup],
  ];
  for (const args of commands())
    expect([args, await gaios([...args, ...OLD.flag])]).toMatchObject([args, { code: 0 }]);
  for (const args of [
    ...commands(),
    ...[...commands(), ['checkpoint', 'verify', to]].map((each) => [...each, ...NEW.flag]),
  ]) {
    const { code, out, err } = await gaios(args);
    expect([args, code, err]).toEqual([args, 1, expect.stringContaining(`is encrypted to ${OLD.publicKey}`)]);
    expect(out + err).not.toMatch(/damaged/i);
  }
  expect(await restore(to, [...OLD.flag, '--until-time', between])).toEqual([TEXTS[0]]);
  expect(await verify(to, ...OLD.flag)).toMatchObject({
    code: 0,
    out: expect.stringContaining('can be restored'),
  });
});

test('a private key in the wrong place is refused, and not shown', async () => {
  const { privateKey } = OLD;
  for (const { code, out, err } of [
    await gaios(['backup', ...adminOf(node), '--to', newFolder(), '--encrypt-to', privateKey]),
    await gaios(['backup', ...adminOf(node), '--to', newFolder()], {
      env: { GAIOS_BACKUPS_ENCRYPT_TO: privateKey },
    }),
    await verify(to, '--decrypt-with', privateKey),
  ])
    expect([code, (out + err).includes(privateKey.slice(16))]).toEqual([2, false]);
  const error = await node.backup({ to: newFolder(), encryptTo: privateKey }).catch((thrown) => thrown);
  expect(error.code).toBe('INVALID_ARGUMENT');
  expect(error.message + JSON.stringify(error.facts)).not.toContain(privateKey.slice(16));
});

test('without a key, verify compares the hashes, and says what it has not checked', async () => {
  const { code, out } = await verify(to);
  expect(code).toBe(0);
  expect(out).toMatch(
    /matches its hash\nlog: \d+ pieces match their hashes\nNOT CHECKED .* loads\.\nNOT CHECKED .*times/,
  );
  // A stream has no hash beside it, so nothing can be checked.
  expect(await verify(backupIn(to))).toMatchObject({
    code: 1,
    err: expect.stringContaining('is encrypted to'),
  });
});

const flip = (path: string, at: number) => {
  const bytes = fs.readFileSync(path);
  bytes[(at + bytes.length) % bytes.length] ^= 1;
  fs.writeFileSync(path, bytes);
};
const cut = (path: string, bytes: number) => fs.truncateSync(path, fs.statSync(path).size - bytes);
/** Nothing shows that the very last piece is missing. */
const lastFullPiece = (folder: string) =>
  piecesIn(folder)
    .slice(0, -1)
    .findLast((path) => bodyOf(path).length > 0);

test.each([
  ['a backup with a changed header', (copy) => flip(backupIn(copy), 40)],
  ['a backup with a changed end', (copy) => flip(backupIn(copy), -1)],
  ['a cut backup', (copy) => cut(backupIn(copy), 1)],
  ['a missing backup file', (copy) => fs.rmSync(backupIn(copy))],
  ['a changed summary', (copy) => flip(join(backupIn(copy), '../backup.json'), 50)],
  ['a changed piece', (copy) => flip(lastFullPiece(copy), -1)],
  ['a cut piece', (copy) => cut(lastFullPiece(copy), 1)],
  ['a missing piece', (copy) => fs.rmSync(lastFullPiece(copy))],
])('%s is reported with and without the key, and nothing is restored', async (what, harm) => {
  const copy = copyOf(to);
  harm(copy);
  for (const { code, out, err } of [await verify(copy), await verify(copy, ...OLD.flag)])
    expect([code, out + err]).toEqual([1, expect.stringContaining('DAMAGED')]);
  const code = what === 'a missing piece' ? 'CHECKPOINT_INCOMPLETE' : 'CHECKPOINT_DAMAGED';
  expect(await restore(copy, OLD.flag)).toMatchObject({ code });
});

test('a cluster without the option writes nothing into an encrypted destination, and is unhealthy', async () => {
  const copy = copyOf(to);
  const before = fingerprint(copy);
  // An empty node would refuse to start beside these backups.
  const place = { nodes: await localAddresses([1]), dataDir: newFolder() };
  const first = await start({}, { ...place, backups: undefined });
  await first.readBarrier(0, CALL);
  await first.close();
  const plain = await start({ to: copy }, place);
  await add(plain, 'in plain text');
  await until(
    'both refusals',
    () => plain.status().notices.filter((each) => each.includes('encryptTo')).length === 2,
  );
  const checked = await gaios(['status', '--check', ...adminOf(plain)]);
  expect(checked).toMatchObject({ code: 1, out: expect.stringContaining('encryptTo is not set on node 1') });
  await expect(plain.backup({ to: join(copy, 'extra') })).rejects.toMatchObject({
    code: 'CHECKPOINT_TARGET',
  });
  await stop(plain);
  expect(fingerprint(copy)).toEqual(before);
});

test('below an encrypted destination, a plain export is refused, and a plain backup gets a warning', async () => {
  const [copy, link] = [copyOf(to), join(newFolder(), 'link')];
  fs.mkdirSync(join(copy, 'manual'));
  fs.symlinkSync(join(copy, 'manual'), link);
  for (const target of [join(copy, 'a/b/monday'), join(link, 'monday')]) {
    const { code, err } = await gaios(['checkpoint', 'export', dataDir, '--to', target]);
    expect([code, err]).toEqual([1, expect.stringContaining('nothing is written there in plain text')]);
  }
  const plain = await start({ to: newFolder() });
  await archived(plain);
  const { code, err } = await gaios(['backup', '--to', join(copy, 'manual/monday'), ...adminOf(plain)]);
  expect([code, err]).toEqual([0, expect.stringContaining('this backup below it is plain text')]);
  await stop(plain);
});

test('encryption is turned on and its key replaced node by node, without a gap', async () => {
  const [shared, nodes] = [newFolder(), await localAddresses([1, 2, 3])];
  const folders = nodes.map(() => newFolder());
  const startAt = (at: number, encryptTo?: string) =>
    start({ to: shared, encryptTo }, { nodeId: at + 1, nodes, dataDir: folders[at] });
  const cluster = await Promise.all([0, 1, 2].map((at) => startAt(at)));
  const [texts, times]: string[][] = [[], []];
  const write = async (via: Node, text: string) => {
    await add(via, text);
    texts.push(text);
    times.push(await archived(via));
  };
  await archived(cluster[0]);
  await write(cluster[0], 'plain');
  for (const { publicKey } of [OLD, NEW])
    for (const at of [2, 1, 0]) {
      await stop(cluster[at]);
      cluster[at] = await startAt(at, publicKey);
      // One node with the option is enough to stop the others.
      await until('an encrypted piece', () => fs.readFileSync(piecesIn(shared).at(-1)).readUInt32BE(8) === 3);
      await write(cluster[at], `${MARKER} ${texts.length}`);
      const { out } = await gaios(['status', '--check', ...adminOf(...cluster)]);
      expect(out.includes('encryptTo')).toBe(at > 0);
    }
  await until('a backup for the new key', () => {
    const { backups, notices } = cluster[0].status();
    const newest = backups.last && fs.readFileSync(backupIn(backups.last.to), 'latin1');
    return newest?.includes(NEW.publicKey) && !notices.some((each) => each.includes('private key'));
  });
  await write(cluster[0], 'last');
  await Promise.all(cluster.map(stop));
  expect(await restore(shared, NEW.flag)).toEqual(texts);

  // One backup follows each change. Without these, a restore needs both keys.
  const extra = fs.readdirSync(shared).filter((name) => name.endsWith('-extra'));
  expect(extra.length).toBeLessThanOrEqual(4);
  for (const name of extra) fs.rmSync(join(shared, name), { recursive: true });
  const encrypted = piecesIn(shared).filter((path) => fs.readFileSync(path).readUInt32BE(8) === 3);
  expect(encrypted.filter(hasMarker)).toEqual([]);
  expect(filesIn(shared).filter((path) => /zebra7marker \d/.test(fs.readFileSync(path, 'latin1')))).toEqual(
    [],
  );
  const both = [...OLD.flag, ...NEW.flag];
  const { log } = JSON.parse((await verify(shared, ...both, '--json')).out);
  expect(log).toEqual({ restorable: [expect.anything()], problems: [], gaps: [] });
  expect(await verify(shared)).toMatchObject({
    code: 0,
    out: expect.stringMatching(/intact\n[^]*NOT CHECKED/),
  });
  expect(await restore(shared, both)).toEqual(texts);
  expect(await restore(shared, ['--until-time', times[0]])).toEqual(['plain']);
  const { code, message, facts } = await restore(shared, OLD.flag);
  expect([code, facts.encryptedTo]).toEqual(['CHECKPOINT_ENCRYPTED', [NEW.publicKey]]);
  expect(encrypted.filter((path) => message.includes(relative(shared, path)))).toHaveLength(1);
  const last = new Date(facts.restorableMs).toISOString();
  expect((await restore(shared, [...OLD.flag, '--until-time', last])).slice(0, 4)).toEqual(texts.slice(0, 4));
});
