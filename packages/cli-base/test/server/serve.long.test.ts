/** `gaios serve` and `gaios dev` as real processes. */

import { execFileSync } from 'node:child_process';
import {
  closeSync,
  constants,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { freeDevPort, freePort } from '../../../../test/support/ports.ts';
import { until } from '@gaios/test-harness/sockets';
import { GAIOS, ServerProcess } from '@gaios/test-harness/server-process';
import { gaios } from '@gaios/test-harness/command';

jest.setTimeout(120_000);

const here = (path: string): string => fileURLToPath(new URL(path, import.meta.url));
const COUNTER = here('../../../../test/harness/modules/counter.mjs');
let folder: string;
let env: Record<string, string>;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'gaios-serve-'));
  env = {
    GAIOS_NODE_ID: '1',
    GAIOS_NODES: `1=127.0.0.1:${await freePort()}`,
    GAIOS_DATA_DIR: join(folder, 'data'),
  };
});
afterEach(async () => {
  await ServerProcess.killAll();
  rmSync(folder, { recursive: true, force: true });
});

const serve = (path: string): ServerProcess => new ServerProcess([...GAIOS, 'serve', path], env);
const logOf = ({ out }: ServerProcess): Record<string, unknown>[] =>
  out
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));

/** A module in a project of its own, which finds the packages of this workspace. */
const moduleWith = (body: string): string => {
  symlinkSync(here('../../../cli/node_modules'), join(folder, 'node_modules'));
  writeFileSync(join(folder, 'machines.mjs'), `import { StateMachine } from 'gaios';\n${body}`);
  return join(folder, 'machines.mjs');
};

test('it serves a module, logs JSON, stops cleanly, and goes on after kill -9', async () => {
  const first = serve(COUNTER);
  await first.prints('{"counted":[1,1]}');
  expect(await first.signal('SIGTERM')).toBe(0);
  expect(first.err).toBe('');
  expect(logOf(first).at(-1)).toMatchObject({ level: 'info', self: 1, msg: 'stopped' });
  // A database that was closed has no write-ahead log.
  expect(readdirSync(join(folder, 'data/machines/0-0/group-0-sm-2'))).toEqual(['state-1.db']);

  const second = serve(COUNTER);
  await second.prints('{"counted":[2,2]}');
  const intruder = serve(COUNTER);
  expect(await intruder.ended).toBe(1);
  expect(intruder.err).toContain('STORAGE_LOCKED');
  await second.signal('SIGKILL');
  await serve(COUNTER).prints('{"counted":[3,3]}');
});

test.each(['a full volume', 'a full pipe'])('it serves and stops with its log on %s', async (where) => {
  const path = moduleWith(`
    import { spawnSync } from 'node:child_process';
    export class Sink extends StateMachine { smId = 1; execute() {} }
    export const start = async (node) => {
      console.log('a line of the module');
      // This makes the pipe block.
      spawnSync('true', { stdio: 'inherit' });
      await node.propose(0, Uint8Array.of(1), 1);
      console.error('served');
    };`);
  const pipe = join(folder, 'pipe');
  execFileSync('mkfifo', [pipe]);
  const unread = openSync(pipe, constants.O_RDWR | constants.O_NONBLOCK);
  try {
    expect(() => writeFileSync(unread, Buffer.alloc(2 << 20))).toThrow('EAGAIN');
    const output = where === 'a full pipe' ? pipe : '/dev/full';
    const server = new ServerProcess(['sh', '-c', `exec "$0" "$@" >${output}`, ...GAIOS, 'serve', path], env);
    await until('the call', () => server.err !== '' || server.hasEnded);
    expect([await server.signal('SIGTERM'), server.err]).toEqual([0, 'served\n']);
  } finally {
    closeSync(unread);
  }
});

test('SIGTERM ends it while the module loads', async () => {
  const server = serve(
    moduleWith(`console.log('loading'); setInterval(() => {}, 1000); await new Promise(() => {});`),
  );
  await server.prints('loading');
  expect(await server.signal('SIGTERM')).toBe(0);
});

test('SIGTERM ends it while it replays a log that never ends', async () => {
  const path = moduleWith(`
    class Slow extends StateMachine {
      smId = 1;
      execute() {
        if (process.env.HANG) return console.log('{"replaying":1}'), new Promise(() => {});
      }
    }
    export const stateMachines = () => [new Slow()];
    export const start = async (node) => {
      for (const value of [1, 2]) await node.propose(0, Uint8Array.of(value), 1);
      console.log('proposed');
    };`);
  const first = serve(path);
  await first.prints('proposed');
  await first.signal('SIGTERM');

  const GAIOS_ADMIN_ADDRESS = `127.0.0.1:${await freePort()}`;
  const second = new ServerProcess([...GAIOS, 'serve', path], { ...env, GAIOS_ADMIN_ADDRESS, HANG: '1' });
  await second.prints('replaying');
  expect((await fetch(`http://${GAIOS_ADMIN_ADDRESS}/live`)).status).toBe(200);
  expect(await second.signal('SIGTERM')).toBe(0);
  expect(logOf(second).at(-1)).toMatchObject({ msg: 'stopped before the start was complete' });
});

test('a storage that fails ends it with exit code 1', async () => {
  const path = moduleWith(`
    export class Sink extends StateMachine { smId = 1; execute() {} }
    export const start = async (node) => {
      for (let ok = true; ok; ) await node.propose(0, new Uint8Array(1 << 20), 1).catch(() => (ok = false));
    };`);
  const limited = ['sh', '-c', `trap '' XFSZ; ulimit -f 40000; exec "$0" "$@"`];
  const server = new ServerProcess([...limited, ...GAIOS, 'serve', path], env);
  expect(await server.ended).toBe(1);
  expect(server.out).toContain('"msg":"node runs"');
  expect(logOf(server).at(-1)).toMatchObject({
    level: 'error',
    error: { code: expect.stringMatching(/^STORAGE_/) },
  });
});

test('a start function that fails ends it with exit code 1, after the node has closed', async () => {
  const server = serve(
    moduleWith(
      `export const stateMachines = () => []; export const start = () => { throw new Error('no queue'); };`,
    ),
  );
  expect(await server.ended).toBe(1);
  expect(logOf(server).slice(-2)).toMatchObject([{ msg: 'stopped' }, { error: { message: 'no queue' } }]);
});

test('a module that cannot reach its database ends it with exit code 1, and one that is wrong with 2', async () => {
  const path = moduleWith(
    `await Promise.reject(Object.assign(new Error('refused'), { code: 'ECONNREFUSED' }));`,
  );
  const checked = new ServerProcess([...GAIOS, 'serve', path, '--check'], env);
  expect(await Promise.all([serve(path).ended, checked.ended])).toEqual([1, 2]);
  writeFileSync(path, `import 'no-such-package';`);
  expect(await serve(path).ended).toBe(2);
});

test('SIGHUP stops it cleanly, and a DNS lookup that never ends does not hold the process', async () => {
  // The lookup waits behind the openings of a pipe, which take all threads of the pool.
  const pipe = join(folder, 'pipe');
  execFileSync('mkfifo', [pipe]);
  const server = serve(
    moduleWith(`
      import { lookup } from 'node:dns';
      import { open } from 'node:fs';
      export class Sink extends StateMachine {
        smId = 1;
        execute() {}
        close() {
          for (let thread = 0; thread < 4; thread++) open('${pipe}', () => {});
          lookup('localhost', () => {});
        }
      }`),
  );
  await server.prints('"msg":"node runs"');
  expect(await server.signal('SIGHUP')).toBe('SIGHUP');
  expect(logOf(server).at(-1)).toMatchObject({ msg: 'stopped' });
});

test('the module may have a copy of Gaios of its own', async () => {
  const copy = join(folder, 'node_modules/gaios');
  mkdirSync(copy, { recursive: true });
  for (const name of ['dist', 'package.json'])
    cpSync(here(`../../../sm-base/${name}`), join(copy, name), { recursive: true });
  const body = `import { StateMachine } from 'gaios';
    export class One extends StateMachine { smId = 1; execute() { return 'executed'; } }
    export const start = async (node) => console.log((await node.propose(0, Uint8Array.of(1), 1)).result);`;
  writeFileSync(join(folder, 'machines.mjs'), body);
  const server = serve(join(folder, 'machines.mjs'));
  await server.prints('executed\n');
  expect(await server.signal('SIGINT')).toBe(0);
});

/** A module whose machine does not close while the file `held` exists. */
const slowToClose = (): string =>
  moduleWith(`import { existsSync } from 'node:fs';
    import { setTimeout as sleep } from 'node:timers/promises';
    export class One extends StateMachine {
      smId = 1;
      execute() {}
      async close() {
        while (existsSync(new URL('held', import.meta.url))) await sleep(20);
        console.log('closed');
      }
    }
    export const start = () => console.log('started');`);

test.each([
  ['serve', 'SIGINT'],
  ['serve', 'SIGTERM'],
  ['dev', 'SIGINT'],
])('%s stops cleanly if %s arrives twice, as it does under npm', async (command, signal) => {
  const port = command === 'dev' ? ['--port', `${await freeDevPort()}`] : [];
  const server = new ServerProcess([...GAIOS, command, slowToClose(), ...port], {
    ...env,
    npm_execpath: 'npm',
  });
  await server.prints('started\n');
  writeFileSync(join(folder, 'held'), '');
  void server.signal(signal);
  await sleep(50);
  void server.signal(signal);
  await sleep(200);
  rmSync(join(folder, 'held'));
  expect(await server.ended).toBe(0);
  expect(server.out.split('started\n').at(-1)).toContain('closed\n');
});

test('a later Ctrl-C ends a server that does not stop', async () => {
  const server = new ServerProcess([...GAIOS, 'serve', slowToClose()], { ...env, npm_execpath: 'npm' });
  await server.prints('started\n');
  writeFileSync(join(folder, 'held'), '');
  const pressing = setInterval(() => void server.signal('SIGINT'), 200);
  expect(await server.ended.finally(() => clearInterval(pressing))).toBe('SIGINT');
});

test('a second Ctrl-C ends a server that blocks while it stops', async () => {
  const server = serve(
    moduleWith(`import { writeSync } from 'node:fs';
      export class One extends StateMachine {
        smId = 1;
        execute() {}
        close() { writeSync(1, 'blocks'); for (;;); }
      }
      export const start = () => console.log('started');`),
  );
  await server.prints('started\n');
  void server.signal('SIGINT');
  await server.prints('blocks');
  expect(await server.signal('SIGINT')).toBe('SIGINT');
});

test('dev runs three nodes, says where they are, and leaves nothing behind', async () => {
  const dev = new ServerProcess([...GAIOS, 'dev', COUNTER, '--port', `${await freeDevPort()}`], {
    ...env,
    TMPDIR: folder,
  });
  await dev.prints('GAIOS_SECRET_FILE');
  await dev.prints('{"counted":[3,');
  expect(dev.out).toMatch(/console +http:\/\/127\.0\.0\.1:\d+\/console/);
  const [, clients] = /clients +ws:\/\/(\S+)/.exec(dev.out)!;
  const listed = await fetch(`http://${clients}/machines/1/none/none`);
  expect(await listed.text()).toContain('the Gaios client port');
  const printed = Object.fromEntries(
    [...dev.out.matchAll(/export (\w+)='?([^'\n]+)/g)].map(([, name, value]) => [name, value]),
  );
  expect(await gaios(['ready', '--wait', 30], { env: printed })).toMatchObject({ code: 0 });
  expect(await gaios(['master', 'balance'], { env: printed })).toMatchObject({ code: 0 });
  expect(await dev.signal('SIGINT')).toBe(0);
  expect(readdirSync(folder)).toEqual([]);
});

test('dev keeps its data in --data-dir', async () => {
  for (const counted of [3, 6]) {
    const dev = new ServerProcess([
      ...GAIOS,
      'dev',
      COUNTER,
      '--port',
      `${await freeDevPort()}`,
      '--data-dir',
      join(folder, 'kept'),
    ]);
    await dev.prints(`{"counted":[${counted},`);
    expect(await dev.signal('SIGTERM')).toBe(0);
  }
  expect(existsSync(join(folder, 'kept/node-3'))).toBe(true);
});
