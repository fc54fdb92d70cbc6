/**
 * Damages each kind of file in a data folder in each way, at rest and while the node runs, on a follower, on the leader
 * and on a single node. No acknowledged command may be lost, and the damage may reach no other node and no backup. The node
 * heals, or says what to do, and the test does that.
 *
 * `npm run test:full` plays all cases. `GAIOS_DAMAGE` takes a regular expression, and plays those whose names match it.
 */

import fs from 'node:fs';
import { join } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import { committedNumber, positionOf } from '../../../../scripts/turns.mjs';
import { share } from '../../../../test/support/share.ts';
import { gaios } from '@gaios/test-harness/command';
import { Cluster, contentsOf } from './cluster.ts';
import { endOfPage, placeIn, placeOfBlob, WAYS } from './harm.ts';

jest.setTimeout(300_000);

const inFolder = (cluster, id, pattern) =>
  cluster.folder(
    id,
    fs.readdirSync(cluster.folder(id)).findLast((name) => pattern.test(name)),
  );
const middle = (path) => fs.statSync(path).size >> 1;
const text = (needle) => (path) => Math.max(0, fs.readFileSync(path).lastIndexOf(needle));

const inDatabase = (at, more) => ({
  file: (cluster, id) => cluster.database(id),
  at,
  ways: ['flipped', 'zeroed'],
  isDatabase: true,
  ...more,
});
const inHeader = (at, more) => inDatabase(() => at, { ways: ['flipped'], ...more });
const inCheckpoint = (name) => ({
  file: (cluster, id) => join(cluster.checkpointFolder(id), name),
  at: middle,
  isCheckpoint: true,
});
const inLog = (pattern, at, more) => ({
  file: (cluster, id) => inFolder(cluster, id, pattern),
  at,
  isLog: true,
  ...more,
});
const beside = (pattern, more) => ({
  file: (cluster, id) => inFolder(cluster, id, pattern),
  at: () => 0,
  ...more,
});

/**
 * `isValue`: the flipped bit leaves a database that is valid, and only says something else. SQLite has no checksums, so
 * only a comparison finds that. These are the cases that a single node does not notice.
 */
const TARGETS = {
  'the database': inDatabase(middle, { ways: ['cut', 'empty', 'missing'] }),
  'a value with an index': inDatabase((path) => placeIn(path, 'people', 'name-1100') + 8),
  'a value without an index': inDatabase((path) => placeIn(path, 'people', 'note-1100') + 8, {
    ways: ['flipped'],
    isValue: true,
  }),
  'an index': inDatabase((path) => placeIn(path, 'by_name', 'name-1100') + 8),
  'a full-text index': inDatabase((path) => placeIn(path, 'words_data', 'zebra') + 4),
  'the schema': inDatabase((path) => placeIn(path, 'sqlite_schema', 'CREATE TABLE people') + 8),
  'the schema of gaios_sessions': inDatabase((path) => placeIn(path, 'sqlite_schema', 'used_ms REAL') + 1, {
    ways: ['flipped'],
  }),
  'the page size': inHeader(16),
  'the version for writing': inHeader(18),
  'the number of migrations': inHeader(63, { bit: 2, isValue: true }),
  'the application id': inHeader(70),
  gaios_machine: inDatabase((path) => endOfPage(path, 'gaios_machine'), { bit: 16 }),
  gaios_header: inDatabase((path) => placeOfBlob(path, 'gaios_header', 'header'), { bit: 64 }),
  'a name in gaios_header': inDatabase((path) => placeIn(path, 'gaios_header', 'eventsEmitted'), {
    ways: ['flipped'],
  }),
  'the format of gaios_header': inDatabase((path) => placeOfBlob(path, 'gaios_header', 'header') - 1, {
    ways: ['flipped'],
    bit: 32,
  }),
  gaios_rows: inDatabase((path) => placeIn(path, 'gaios_rows', 'the-answer') - 2, { bit: 64 }),
  'a value in gaios_rows': inDatabase((path) => placeIn(path, 'gaios_rows', 'the-answer'), {
    ways: ['flipped'],
    isValue: true,
  }),
  'the write-ahead log': {
    file: (cluster, id) => `${cluster.database(id)}-wal`,
    at: middle,
    needsCrash: true,
    isDatabase: true,
  },
  "a checkpoint's database": inCheckpoint('sm-1/state.db'),
  "a checkpoint's framework": inCheckpoint('sm-0/framework'),
  "a checkpoint's manifest": inCheckpoint('manifest'),
  "the log's index": inLog(/^gaios\.db$/, () => 4096 + 4000),
  "the write-ahead log of the log's index": inLog(/^gaios\.db-wal$/, middle, { moments: ['running'] }),
  'the journal': inLog(/^gaios\.journal-0$/, () => 100),
  'a segment': inLog(/^gaios\.segment-/, text('visit')),
  'the marker': inLog(/^gaios\.marker$/, () => 8),
  'gaios.lock': beside(/^gaios\.lock$/),
  'gaios.pid': beside(/^gaios\.pid$/, { moments: ['running'] }),
  "the machine's lock": { file: (cluster, id) => join(cluster.machineFolder(id), 'lock'), at: () => 0 },
};

const CASES_BY_TARGET = Object.entries(TARGETS).map(([what, target]) =>
  (target.ways ?? Object.keys(WAYS)).flatMap((way) =>
    (target.moments ?? ['at rest', 'running']).flatMap((moment) =>
      ['a follower', 'the leader', 'a single node'].map((role) => {
        return { ...target, way, moment, role, name: `${what}, ${way}, ${moment}, on ${role}` };
      }),
    ),
  ),
);

/** The node whose file is damaged. */
const VICTIM = 1;

const prepare = async (role) => {
  const leader = role === 'a follower' ? 2 : VICTIM;
  const options = (id) => ({
    masterPriority: id === leader ? 10 : 1,
    balanceMasters: true,
    // With it, the database has a lock file.
    adminAddress: '127.0.0.1:0',
    tuning: { balanceAfterMs: 0 },
  });
  const cluster = await Cluster.start(role === 'a single node' ? [1] : [1, 2, 3], options);
  await cluster.fill(leader);
  await cluster.checkpoint(leader);
  await cluster.visit(leader);
  // A stop moves the journal into a segment.
  await cluster.restart(VICTIM);
  await cluster.visit(VICTIM);
  await cluster.until(`node ${leader} leads`, () => cluster.group(VICTIM).leader === leader);
  await cluster.checkpoint(leader);
  await cluster.until('the log is cut', () => cluster.group(VICTIM).minChosen > 1);
  return cluster;
};

const remove = (cluster, id, ...names) =>
  names.map((name) => fs.rmSync(cluster.folder(id, name), { recursive: true }));

/** Node 3 then needs the checkpoint of another node, which may be the victim. */
const askForCheckpoint = async (cluster) => {
  if (cluster.ids.length > 1) await cluster.restart(3, () => remove(cluster, 3, 'machines', 'checkpoints'));
};

const damage = async (cluster, { file, at, bit, way, moment, needsCrash, isLog, isCheckpoint }) => {
  const harm = () => {
    const path = file(cluster, VICTIM);
    WAYS[way](path, at(path), bit);
  };
  // Pages that a command has changed since the checkpoint are not in the database's file yet.
  if (needsCrash || isLog) for (let count = 0; count < 3; count++) await cluster.visit(VICTIM);
  // The log of a single node is the only copy.
  if (isLog && cluster.ids.length === 1) await backUp(cluster, 'before');
  // A checkpoint is read only if somebody needs it.
  const needIt = () => isCheckpoint && remove(cluster, VICTIM, 'machines');
  if (moment === 'running') {
    harm();
    if (!isCheckpoint) return;
    await askForCheckpoint(cluster);
    await cluster.restart(VICTIM, needIt);
    return;
  }
  const [folder, crashed] = [cluster.machineFolder(VICTIM), join(cluster.root, 'crashed')];
  if (needsCrash) fs.cpSync(folder, crashed, { recursive: true });
  await cluster.restart(VICTIM, () => {
    if (needsCrash) fs.cpSync(crashed, folder, { recursive: true });
    harm();
    needIt();
  });
};

/** What the node has acknowledged since the backup is in no log any more, but still in the database of its machine. */
const restore = async (cluster) => {
  const [old, out] = [join(cluster.root, 'old'), join(cluster.root, 'restored')];
  fs.renameSync(cluster.folder(VICTIM), old);
  const kept = fs.readdirSync(old, { recursive: true }).filter((name) => /state-\d+\.db$/.test(name));
  const largest = kept
    .map((name) => join(old, name))
    .toSorted((a, b) => fs.statSync(a).size - fs.statSync(b).size)
    .at(-1);
  expect(contentsOf(largest)).toEqual(cluster.expected(contentsOf(largest)));
  const { to, acknowledged } = cluster.backup;
  const imported = await gaios([
    'checkpoint',
    'import',
    '--as',
    'production',
    to,
    '--node',
    `1=${cluster.addresses[0].address}`,
    '--out',
    out,
  ]);
  expect(imported).toMatchObject({ code: 0 });
  fs.renameSync(join(out, 'node-1'), cluster.folder(VICTIM));
  cluster.acknowledged = acknowledged;
};

/** Does what the node says, as docs/recovery.md describes it. Returns what it did, if anything. */
const operate = async (cluster) => {
  const node = cluster.nodes.get(VICTIM);
  const status = node?.status();
  const { reason, state } = status?.groups[0] ?? {};
  const words = cluster.refusals.get(VICTIM)?.message ?? reason ?? '';
  const folder = cluster.folder(VICTIM);
  const does = async (what, meanwhile) => (await cluster.restart(VICTIM, meanwhile), what);
  if (words.includes(`move the folder ${cluster.machineFolder(VICTIM)} elsewhere`))
    return does('moves the database', () =>
      fs.renameSync(cluster.machineFolder(VICTIM), join(cluster.root, 'moved')),
    );
  if (words.includes('start the node with an empty one') && cluster.ids.length > 1)
    return does('empties the folder', () => fs.renameSync(folder, join(cluster.root, 'emptied')));
  if (words.includes('gaios disk mend-marker'))
    return does('mends the marker', async () => {
      const mended = await gaios(['disk', 'mend-marker', '--yes', folder]);
      expect(mended).toMatchObject({ code: 0, err: '' });
    });
  if (cluster.ids.length === 1 && [words, ...(status?.notices ?? [])].join().includes('restore a backup'))
    return does('restores a backup', () => restore(cluster));
  if (node === undefined) return `refused: ${words}`;
  if (state === 'stopped' || status.state === 'storage-failed') return does('restarts');
  return undefined;
};

const heal = async (cluster) => {
  const done = [];
  await cluster.until('the node serves', async () => {
    const did = await operate(cluster);
    if (did !== undefined) done.push(did);
    if (done.length > 3) return true;
    return cluster.nodes.get(VICTIM)?.readiness().ready;
  });
  if (done.length > 3) throw new Error(done.join('\n'));
};

/** The backup may fail, but what it delivers must be right. */
const backUp = async (cluster, name) => {
  const [to, before] = [join(cluster.root, name), [...cluster.acknowledged]];
  const made = await cluster.nodes
    .get(VICTIM)
    ?.backup({ to, checkpointTimeoutMs: 10_000 })
    .catch(() => undefined);
  if (made === undefined) return false;
  const file = fs.readdirSync(to, { recursive: true }).find((each) => each.endsWith('state.db'));
  const found = contentsOf(join(to, file));
  expect(found).toEqual(cluster.expected(found, before));
  expect(fs.readFileSync(join(to, file)).includes('the-answer')).toBe(true);
  cluster.backup = { to, acknowledged: before };
  return true;
};

const play = async (cluster, each) => {
  const briefly = { timeoutMs: 3_000 };
  await damage(cluster, each);
  await backUp(cluster, 'first');
  for (const id of cluster.nodes.keys()) await cluster.visit(id, briefly).catch(() => {});
  await heal(cluster);
  // Some damage shows only at the next start.
  if (each.moment === 'running') await cluster.restart(VICTIM);
  await heal(cluster);
  await cluster.serves(VICTIM);
  if (each.isDatabase) await askForCheckpoint(cluster);
  for (const id of cluster.ids) {
    await cluster.serves(id);
    await cluster.visit(id);
    expect(await cluster.fill(id)).toBe('the-answer');
  }
  await cluster.until('a backup succeeds', () => backUp(cluster, `last-${performance.now()}`));
};

/** The limit that docs/recovery.md states. If one of these cases fails, Gaios has got better than its manual. */
const goUnnoticed = async (cluster, each) => {
  await damage(cluster, each);
  await cluster.nodes.get(VICTIM).backup({ to: join(cluster.root, 'backup') });
  expect(cluster.events).toEqual([]);
  expect(cluster.nodes.get(VICTIM).readiness().ready).toBe(true);
};

const wanted = process.env['GAIOS_DAMAGE'];
const all = CASES_BY_TARGET.flat();
// One case for each target, and another one in each cycle of CI's turns. The step has no divisor in common with the
// numbers of ways, moments and roles.
const { cycle } = positionOf(committedNumber());
const sample = CASES_BY_TARGET.map((cases, at) => cases[(7 * (at + cycle)) % cases.length]);
const chosen = wanted ? all.filter(({ name }) => new RegExp(wanted).test(name)) : share(sample, all);

test.each(chosen.map((each) => [each.name, each]))('%s', async (_name, each) => {
  const cluster = await prepare(each.role);
  try {
    await (each.isValue && each.role === 'a single node' ? goUnnoticed : play)(cluster, each);
    for (const name of ['machineDamaged', 'checkpointRemoved'])
      expect(cluster.told(name).filter(({ nodeId }) => nodeId !== VICTIM)).toEqual([]);
  } finally {
    await cluster.end();
  }
});
