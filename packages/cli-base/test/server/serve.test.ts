/** What `gaios serve` and `gaios dev` check before they run, and `gaios status --check`. */

import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from '@jest/globals';
import { freePort, freePorts } from '../../../../test/support/ports.ts';
import { until } from '@gaios/test-harness/sockets';
import { loadMachines } from '../../src/module/machines-module.ts';
import { withModule } from '../../src/server/service.ts';
import { LiveNodes, SECRET } from '@gaios/test-harness/live-nodes';
import { gaios } from '@gaios/test-harness/command';

const moduleAt = (name: string): string =>
  fileURLToPath(new URL(`../../../../test/harness/modules/${name}.mjs`, import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'gaios-serve-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const saved = (name: string, contents: string): string => {
  writeFileSync(join(folder, name), contents);
  return join(folder, name);
};
const env = {
  GAIOS_CONFIG: saved(
    'gaios.yaml',
    'nodeId: 1\nnodes: [1=a:7100, 2=b:7100]\ndataDir: data\nadminTokenFile: secret',
  ),
  GAIOS_SECRET_FILE: saved('secret', SECRET),
};

test('--check says what would run, shows no secret, and touches no data', async () => {
  const { code, out } = await gaios(
    ['serve', '--node-id', 2, moduleAt('counter'), '--lease-reads', '--check'],
    { env },
  );
  expect(code).toBe(0);
  expect(out).toContain('nodeId: 2\n');
  expect(out).toContain('machines: Base, Counter, Rows\n');
  expect(out).not.toContain(SECRET);
  expect(existsSync(join(folder, 'data'))).toBe(false);
});

test('--check takes --discover in place of an id and nodes', async () => {
  const args = ['--discover', 'app.invalid:7100', '--data-dir', join(folder, 'data'), '--check'];
  const secret = ['--secret-file', env.GAIOS_SECRET_FILE];
  expect(await gaios(['serve', ...args, ...secret])).toMatchObject({
    code: 0,
    out: expect.stringContaining('discover: app.invalid:7100\n  replicas: 3\n'),
  });
  expect((await gaios(['serve', moduleAt('spread'), ...args, ...secret])).err).toContain('--group-count 4');
  expect(await gaios(['serve', ...args])).toMatchObject({ code: 2, err: expect.stringContaining('secret') });
});

test('the callbacks of a module are options of its node, and other exports named like options get a warning', async () => {
  const module = saved(
    'options.mjs',
    `export const stateMachines = () => [], onMasterChange = () => 'master', onMembershipChange = () => 'members';
     export const tuning = {}, clients = { expose: [1], address: 'a:1' }, other = 1;`,
  );
  const { code, err } = await gaios(['serve', module, '--check'], { env });
  expect(code).toBe(0);
  expect(err).toContain('exports tuning, clients.address, which the server ignores');
  const { onMasterChange, onMembershipChange } = withModule(
    { nodeId: 1, nodes: [] },
    await loadMachines(module),
  );
  expect([onMasterChange(0, 1, 1), onMembershipChange(0, [], 1)]).toEqual(['master', 'members']);
});

test.each([
  [[moduleAt('counter'), '--tuning-batch-cuont', '5'], 'closest known name is --tuning-batch-count'],
  [[moduleAt('counter'), '--node-id', '3'], '--node-id: 3 is not among `nodes`'],
  [[moduleAt('counter'), moduleAt('counter')], 'name one module'],
  [[moduleAt('none')], 'cannot be loaded: ENOENT'],
  [[saved('empty.mjs', 'export const a = 1;')], 'exports neither'],
  [[saved('start.mjs', 'export const start = 1;')], '`start` must be a function'],
])('mistake %# ends with exit code 2', async (args, message) => {
  const ran = await gaios(['serve', ...args, '--check'], { env });
  expect(ran).toEqual({ code: 2, out: '', err: expect.stringContaining(message) });
});

const module = (name, performers) =>
  saved(
    `${name}.mjs`,
    `import { Orders } from '${moduleAt('orders')}'; export { Orders }; export const performers = ${performers};`,
  );
const released = saved('released.mjs', `export const machines = '${moduleAt('orders')}';`);

test.each([
  [
    'a release without a secret',
    (port) => [released, '--nodes', `2=127.0.0.1:${port + 1}`],
    'is required with `machines`',
  ],
  [
    'a release that is too large',
    () => [released, '--tuning-value-bytes-max', 4096],
    'the release goes into the log',
  ],
  ['an unexpanded ~', () => ['--data-dir', '~/gaios-check'], 'only a shell expands'],
  [
    'two ports at one address',
    (port) => ['--admin-address', `127.0.0.1:${port}`],
    'is already the address of',
  ],
  ['a performer that is no function', () => [module('none', "[[Orders, 'mail']]")], 'must be a function'],
  [
    'two performers of one effect',
    () => [module('two', "[1, 2].map(() => [Orders, 'mail', () => {}])")],
    'already has a performer',
  ],
  ['a performer of no effect', () => [module('typo', "[[Orders, 'mial', () => {}]]")], 'mial'],
])(
  '--check and the start refuse %s alike',
  async (_, argsAt, message) => {
    const port = await freePorts(2);
    const args = [
      'serve',
      '--node-id',
      1,
      '--nodes',
      `1=127.0.0.1:${port}`,
      '--data-dir',
      mkdtempSync(join(folder, 'data-')),
      ...argsAt(port),
    ];
    const checked = await gaios([...args, '--check']);
    expect(checked.err).toContain(message);
    expect(checked.code).not.toBe(0);
    expect(await gaios(args)).toMatchObject({ code: checked.code, err: expect.stringContaining(message) });
  },
  30_000,
);

test('--check and the start refuse a class that would lose a private field, with exit code 2', async () => {
  const counting = saved(
    'counting.mjs',
    `import { Orders } from '${moduleAt('orders')}';
     export class Counting extends Orders { #count = 0; count = this.command(() => ++this.#count); }`,
  );
  const nodes = ['--node-id', 1, '--nodes', `1=127.0.0.1:${await freePort()}`];
  const args = ['serve', counting, ...nodes, '--data-dir', mkdtempSync(join(folder, 'data-'))];
  const refused = { code: 2, err: expect.stringContaining('private field #count') };
  expect([await gaios([...args, '--check']), await gaios(args)]).toMatchObject([refused, refused]);
}, 30_000);

test.each([
  ['fixed nodes', [], 10_000],
  ['--discover', ['--discover', 'app.invalid:7100'], 0],
  ['--discover and --persistent-data', ['--discover', 'app.invalid:7100', '--persistent-data'], 10_000],
  ['--discover and a limit', ['--discover', 'app.invalid:7100', '--handler-limit-ms', '3s'], 3_000],
])('the time limit of a release with %s', async (_, flags, handlerLimitMs) => {
  const members = flags.length === 0 ? ['--node-id', 1, '--nodes', '1=a:7100'] : flags;
  const rest = ['--data-dir', join(folder, 'data'), '--secret-file', env.GAIOS_SECRET_FILE];
  const { out } = await gaios(['serve', released, ...members, ...rest, '--check', '--json']);
  expect(JSON.parse(out)).toMatchObject({ handlerLimitMs });
});

test('--check finds two machines with one id', async () => {
  const ran = await gaios(['serve', moduleAt('twins'), '--check'], { env });
  expect(ran).toMatchObject({ code: 1, err: expect.stringContaining('DUPLICATE_STATE_MACHINE') });
});

test('--check refuses a new cluster with fewer groups than a class needs, and warns one that exists', async () => {
  const serve = (...args: (string | number)[]) => gaios(['serve', moduleAt('spread'), ...args], { env });
  const problem = 'has a class with `static groups = 4`, but groupCount is';
  for (const args of [['--check'], ['--check', '--group-count', 3]])
    expect(await serve(...args)).toEqual({ code: 2, out: '', err: expect.stringContaining(problem) });
  expect(existsSync(join(folder, 'data'))).toBe(false);
  expect(await serve('--check', '--group-count', 4)).toMatchObject({
    code: 0,
    err: expect.not.stringContaining(problem),
  });
  const live = await LiveNodes.start({ ids: [1], groupCount: 4 });
  try {
    for (const args of [
      ['--data-dir', join(live.directory, 'node-1')],
      ['--nodes', '1=a:7100/learner,2=b:7100'],
      ['--bootstrap', 'false'],
    ])
      expect(await serve('--check', ...args)).toMatchObject({
        code: 0,
        err: expect.stringContaining(problem),
      });
  } finally {
    await live.close();
  }
});

test('a node without data starts with too few groups, since its cluster may have created the others', async () => {
  const nodes = `1=127.0.0.1:${await freePort()}`;
  const [dataDir, stop] = [join(folder, 'new-disk'), new AbortController()];
  const args = ['serve', moduleAt('spread'), '--node-id', 1, '--nodes', nodes, '--data-dir', dataDir];
  const ran = gaios(args, { signal: stop.signal }).finally(() => stop.abort());
  await until('the node has data', () => stop.signal.aborted || existsSync(join(dataDir, 'gaios.db')));
  stop.abort();
  expect(await ran).toMatchObject({ code: 0, out: expect.stringContaining('but groupCount is 1') });
});

test('dev names the flag that helps against a port in use', async () => {
  const taken = createServer().listen(0, '127.0.0.1');
  await once(taken, 'listening');
  const ran = await gaios(['dev', moduleAt('counter'), '--port', (taken.address() as AddressInfo).port - 1]);
  taken.close();
  expect(ran).toMatchObject({ code: 1, err: expect.stringMatching(/EADDRINUSE.*--port/) });
});

test('status --check fails when a member is down, also if only another one is asked', async () => {
  const live = await LiveNodes.start({ groupCount: 1, options: () => ({ adminToken: SECRET }) });
  try {
    const [first, third] = [live.adminOf(1), live.adminOf(3)];
    const links = () => live.all.flatMap((node) => node.status().peers).filter(({ state }) => state === 'up');
    await until('all links are up', () => links().length === 6);
    // The variable may list several files, as it does for a server.
    const GAIOS_SECRET_FILE = `${saved('next', `${SECRET} too`)},${live.secretFile}`;
    expect(await live.run(['status', '--check'], { env: { GAIOS_SECRET_FILE } })).toMatchObject({
      code: 0,
      out: expect.stringContaining('The cluster is healthy.'),
    });

    await live.stop(3);
    await until('node 3 is missed', () => links().length === 2);
    expect((await live.run(['status', '--admin', first])).code).toBe(0);
    const { code, out } = await live.run(['status', '--check', '--json', '--admin', first]);
    expect(code).toBe(1);
    expect(JSON.parse(out)).toMatchObject({
      healthy: false,
      problems: expect.arrayContaining(['node 1 has no link to node 3']),
    });
    expect((await live.run(['status', '--check', '--admin', third])).code).toBe(3);
  } finally {
    await live.close();
  }
});
