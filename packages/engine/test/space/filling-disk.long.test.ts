/** docs/recovery.md, "A disk fills up", on small file systems. The simulator has the variants with several nodes. */

import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, rmSync, statfsSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, jest } from '@jest/globals';
import { connect } from '../../../typed/client/src/index.ts';
import { ReplicatedMap } from '../../../typed/recipes/src/index.ts';
import { needs } from '../../../../test/support/needs.ts';
import { freePort } from '../../../../test/support/ports.ts';
import { until } from '@gaios/test-harness/sockets';
import { GAIOS, ServerProcess } from '@gaios/test-harness/server-process';
import { gaios } from '@gaios/test-harness/command';

jest.setTimeout(240_000);

const MiB = 2 ** 20;
const VALUE = randomBytes(100_000);
const PATIENT = { timeoutMs: 90_000 };
const ends: (() => unknown)[] = [];

afterEach(async () => {
  for (const end of ends.splice(0).toReversed()) await end();
});

const start = async (size: string) => {
  const folder = mkdtempSync(join(tmpdir(), 'gaios-filling-'));
  const disk = join(folder, 'disk');
  mkdirSync(disk);
  execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${size}`, 'gaios-test', disk]);
  ends.push(() => rmSync(folder, { recursive: true, force: true }));
  ends.push(
    () => execFileSync('umount', ['--lazy', disk]),
    () => ServerProcess.killAll(),
  );
  writeFileSync(join(folder, 'secret'), 'more than sixteen bytes of it');
  const [peer, clients, admin] = [await freePort(), await freePort(), await freePort()].map(
    (port) => `127.0.0.1:${port}`,
  );
  const env = {
    GAIOS_NODE_ID: '1',
    GAIOS_TUNING_CHECKPOINT_REST_MS: '1000',
    GAIOS_NODES: `1=${peer}`,
    GAIOS_CLIENTS_ADDRESS: clients,
    GAIOS_CLIENTS_ALLOW_ANONYMOUS: 'true',
    GAIOS_ADMIN_ADDRESS: admin,
    GAIOS_DATA_DIR: join(disk, 'data'),
    GAIOS_SECRET_FILE: join(folder, 'secret'),
  };
  const serve = async () => {
    const server = new ServerProcess([...GAIOS, 'serve'], env);
    await server.prints('node runs');
    return server;
  };
  const server = await serve();
  const ballast = join(disk, 'data', 'gaios.ballast');
  await until('the ballast', () => statSync(ballast, { throwIfNoEntry: false })?.size === 24 * MiB);

  const client = await connect(clients, { timeoutMs: 30_000 });
  ends.push(() => client.close());
  const run = (...args) => gaios([...args, '--admin', admin, '--secret-file', env.GAIOS_SECRET_FILE]);
  const free = () => statfsSync(disk).bavail * statfsSync(disk).bsize;
  return { folder, disk, ballast, server, serve, run, free, map: new ReplicatedMap(client) };
};

/** Repeats a call for as long as it is refused for lack of room. */
const withRoom = async (call) => {
  for (const untilMs = Date.now() + PATIENT.timeoutMs; ; await sleep(100)) {
    try {
      return await call();
    } catch (error) {
      if (error.code !== 'NO_SPACE' || Date.now() > untilMs) throw error;
    }
  }
};

needs('root')(
  'a node frees its log in time, and also after another program has filled its disk',
  async () => {
    const { disk, ballast, server, serve, run, free, map } = await start('200m');
    for (let count = 0; count < 2_200; count += 5)
      await Promise.all([1, 2, 3, 4, 5].map(() => withRoom(() => map.set('k', VALUE))));
    expect(server.hasEnded).toBe(false);

    await server.signal('SIGKILL');
    execFileSync('mount', ['-o', 'remount,size=1g', disk]);
    const roomy = await serve();
    for (let count = 0; count < 800; count++) await map.set('k', VALUE);
    expect(await run('checkpoint', 'create')).toMatchObject({ code: 0 });
    await map.set('last', 'kept');
    await roomy.signal('SIGKILL');
    const { blocks, bfree, bsize } = statfsSync(disk);
    execFileSync('mount', ['-o', `remount,size=${(blocks - bfree) * bsize}`, disk]);
    expect(free()).toBe(0);
    await serve();
    expect(existsSync(ballast)).toBe(false);
    expect(await run('status')).toMatchObject({ code: 0 });
    expect(await map.get('last')).toMatchObject({ value: 'kept' });
    await withRoom(() => map.set('k', VALUE));
    expect(free()).toBeGreaterThan(40 * MiB);
  },
);

needs('root')('a state that outgrows its disk gets a warning, then a refusal, and a way out', async () => {
  const { folder, server, run, map } = await start('200m');
  let [count, refusal, hasWarned] = [0, undefined, false];
  // A refusal that passes only says that the next checkpoint was not ready yet.
  const set = () =>
    map.set(`k${count}`, VALUE).then(
      () => void count++,
      (error) => error,
    );
  while (refusal === undefined) {
    if (count % 20 === 0) hasWarned ||= (await run('status', '--check')).out.includes('is nearly full');
    if ((await set()) !== undefined) refusal = await sleep(4_000).then(set);
  }
  expect(hasWarned).toBe(true);
  expect(refusal).toMatchObject({ code: 'NO_SPACE', outcome: 'not-executed', retryable: true });
  expect(await map.get(`k${count}`)).toBeUndefined();
  expect(await map.get('k0')).toMatchObject({ value: new Uint8Array(VALUE) });
  expect(await run('status', '--check')).toMatchObject({
    code: 1,
    out: expect.stringContaining('grow the volume'),
  });
  expect(await run('backup', '--to', join(folder, 'backup'))).toMatchObject({ code: 0 });

  await expect(map.deletePrefix('k')).rejects.toMatchObject({ code: 'NO_SPACE' });
  expect((await run('disk', 'allow', 'MapMachine', 'remove')).err).toContain('delete, deletePrefix');
  expect(await run('disk', 'allow', 'MapMachine', 'deletePrefix')).toMatchObject({ code: 0 });
  expect(await set()).toMatchObject({ code: 'NO_SPACE' });
  await map.deletePrefix('k');
  expect(await run('checkpoint', 'create')).toMatchObject({ code: 0 });
  await withRoom(() => map.set('k', VALUE));
  expect(server.hasEnded).toBe(false);
});
