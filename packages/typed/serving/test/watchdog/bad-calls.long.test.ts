/** Real processes under a supervisor, and handlers that cannot finish. `npm run test:full` tries each fault in each kind. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '../../../client/src/index.ts';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { freePort } from '../../../../../test/support/ports.ts';
import { isFull, share } from '../../../../../test/support/share.ts';
import { GAIOS, ServerProcess } from '@gaios/test-harness/server-process';
import { gaios } from '@gaios/test-harness/command';

jest.setTimeout(240_000);

const MACHINES = { Memory: 1, Tables: 2 };
const HANDLERS = { command: 'start', timer: 'ring', continuation: 'echo', internal: 'answer' };
const HEALTHY = 2;
const CASES = share(
  [
    ['loop', 'command', 'Memory', 0],
    ['regex', 'timer', 'Tables', 1],
    ['sql', 'continuation', 'Tables', 0],
    ['heap', 'internal', 'Memory', 1],
    ['stack', 'command', 'Tables', 1],
    ['stack', 'timer', 'Memory', 0],
  ],
  ['loop', 'regex', 'sql', 'heap', 'stack'].flatMap((fault, row) =>
    Object.keys(HANDLERS).map((kind, column) => {
      const machine = fault === 'sql' || (row + column) % 2 === 1 ? 'Tables' : 'Memory';
      return [fault, kind, machine, Math.floor(column / 2)];
    }),
  ),
);

const folder = mkdtempSync(join(tmpdir(), 'gaios-bad-calls-'));
const server = join(folder, 'server.mjs');
const ports = {};
const processes = new Map();
const ends = [];
let isSupervised = true;
let client;

const address = (kind, nodeId) => `127.0.0.1:${ports[`${kind} ${nodeId}`]}`;
const SECRET = 'the secret of a cluster with bad calls';
const operator = (...args) =>
  gaios([...args, '--secret-file', join(folder, 'secret')], {
    env: { GAIOS_ADMIN: [1, 2, 3].map((nodeId) => address('admin', nodeId)).join() },
  });

const supervise = (nodeId, dataDir = join(folder, `${nodeId}`), nodeIds = [1, 2, 3]) => {
  const each = new ServerProcess([GAIOS[0], '--max-old-space-size=200', GAIOS[1], 'serve', server], {
    GAIOS_NODE_ID: `${nodeId}`,
    GAIOS_NODES: nodeIds.map((id) => `${id}=${address('peers', id)}${id === 4 ? '/learner' : ''}`).join(),
    GAIOS_DATA_DIR: dataDir,
    GAIOS_SECRET_FILE: join(folder, 'secret'),
    GAIOS_ADMIN_ADDRESS: address('admin', nodeId),
    GAIOS_CLIENTS_ADDRESS: address('clients', nodeId),
    GAIOS_CLIENTS_ALLOW_ANONYMOUS: 'true',
    ...(!isFull && { GAIOS_HANDLER_LIMIT_MS: '3s' }),
  });
  processes.set(nodeId, each);
  void each.ended.then((how) => {
    ends.push(how);
    return isSupervised && supervise(nodeId, dataDir, nodeIds);
  });
};

/** Until `attempt` no longer throws. */
const eventually = async (attempt) => {
  for (const endMs = performance.now() + 200_000; ; await sleep(300)) {
    try {
      return await attempt();
    } catch (error) {
      if (performance.now() > endMs) throw error;
    }
  }
};

const at = (name, groupIdx, through = client) => through.machine(MACHINES[name], { groupIdx });
const PLACES = Object.keys(MACHINES).flatMap((name) => [0, 1, 2].map((groupIdx) => [name, groupIdx]));
const allNotes = (through) => Promise.all(PLACES.map((place) => at(...place, through).notes()));

beforeAll(async () => {
  const machines = new URL('../../../../../test/harness/modules/bad-calls.mjs', import.meta.url);
  writeFileSync(server, `export const machines = new URL('${machines.href}');\n`);
  writeFileSync(join(folder, 'secret'), SECRET, { mode: 0o600 });
  for (const kind of ['peers', 'admin', 'clients'])
    for (const nodeId of [1, 2, 3, 4]) ports[`${kind} ${nodeId}`] = await freePort();
  for (const nodeId of [1, 2, 3]) supervise(nodeId);
  for (const each of processes.values()) await each.prints('node runs');
  client = await connect(
    [1, 2, 3].map((nodeId) => address('clients', nodeId)),
    { timeoutMs: 30_000 },
  );
  await allNotes();
  const { code, err } = await operator('backup', '--to', join(folder, 'backup'));
  if (code !== 0) throw new Error(err);
}, 120_000);

afterAll(async () => {
  isSupervised = false;
  await client?.close({ drainMs: 0 });
  await ServerProcess.killAll();
  rmSync(folder, { recursive: true, force: true });
});

test.each(CASES)('%s, in the %s handler of %s in group %i', async (fault, kind, name, groupIdx) => {
  ends.length = 0;
  const before = await at(name, groupIdx).notes();
  const call = at(name, groupIdx)
    .start({ kind, fault, groupIdx }, { timeoutMs: 200_000 })
    .then(
      () => 'done',
      ({ code }) => code,
    );
  await eventually(async () => {
    const { nodes } = JSON.parse((await operator('status', '--json')).out);
    const givenUp = nodes.map(({ groups }) => groups[groupIdx].givenUp[0]);
    expect(givenUp).toMatchObject([1, 2, 3].map(() => ({ machine: name, name: HANDLERS[kind] })));
  });
  expect(ends).toHaveLength(fault === 'stack' ? 0 : 6);
  // On a busy computer, the limit of time may come before that of the heap.
  expect(ends.filter((how) => how !== 'SIGKILL' && !(fault === 'heap' && how === 'SIGABRT'))).toEqual([]);
  await at(name, HEALTHY).start({ kind: 'command', fault: 'none' });
  expect((await operator('status')).out).toContain(`${name}.${HANDLERS[kind]}`);

  expect(await operator('machine', 'skip')).toMatchObject({ code: 0, err: '' });
  await eventually(() => at(name, groupIdx).start({ kind: 'command', fault: 'none' }));
  expect(await at(name, groupIdx).notes()).toEqual([...before, 'command none']);
  expect([await call, kind]).not.toEqual(['done', 'command']);
});

test('a node that joins later, a replay and a restore reach the same state', async () => {
  const notes = await allNotes();
  ends.length = 0;
  supervise(4, undefined, [1, 2, 3, 4]);
  expect(await operator('member', 'add-learner', 4, address('peers', 4))).toMatchObject({ code: 0 });
  await eventually(async () => {
    const own = await connect([address('clients', 4)], { timeoutMs: 5_000 });
    try {
      const { nodes } = JSON.parse((await gaios(['status', '--json', '--admin', address('admin', 4)])).out);
      expect(nodes[0].groups.map(({ state }) => state)).toEqual(['running', 'running', 'running']);
      expect(await allNotes(own)).toEqual(notes);
    } finally {
      await own.close({ drainMs: 0 });
    }
  });
  expect(ends).toEqual([]);

  isSupervised = false;
  await Promise.all([...processes.values()].map((each) => each.signal('SIGTERM')));
  for (const nodeId of [1, 4])
    for (const [index, [name, groupIdx]] of PLACES.entries()) {
      const flags = ['--group', groupIdx, '--machine', name, '--from', 1, '--view', 'notes', '--json'];
      const { out, err } = await gaios(['log', 'replay', server, join(folder, `${nodeId}`), ...flags]);
      expect(out || err).toContain(JSON.stringify(notes[index]));
    }

  const source = ['--log', join(folder, '1'), '--module', server, '--until-time', new Date().toISOString()];
  const target = ['--node', `1=${address('peers', 1)}`, '--out', join(folder, 'restored')];
  expect(
    await gaios(['checkpoint', 'import', '--as', 'production', join(folder, 'backup'), ...source, ...target]),
  ).toMatchObject({
    code: 0,
  });
  supervise(1, join(folder, 'restored', 'node-1'), [1]);
  await processes.get(1).prints('node runs');
  const restored = await connect([address('clients', 1)], { timeoutMs: 30_000 });
  expect(await allNotes(restored)).toEqual(notes);
  await restored.close();
});
