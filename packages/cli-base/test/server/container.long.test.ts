/** The command as a container starts and stops it. The processes need a build. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { freePort } from '../../../../test/support/ports.ts';
import { LiveNodes } from '@gaios/test-harness/live-nodes';
import { GAIOS, ServerProcess } from '@gaios/test-harness/server-process';

const folder = mkdtempSync(join(tmpdir(), 'gaios-container-'));
afterAll(async () => {
  await ServerProcess.killAll();
  rmSync(folder, { recursive: true, force: true });
});

const moduleOf = (code: string): string => `data:text/javascript,${encodeURIComponent(code)}`;

test('the server has a handler for a SIGTERM that comes while it loads', async () => {
  // In a bundled build, the name of the command's file ends with a hash.
  const hooks = `export const resolve = async (name, context, next) => {
    if (/[/]serve(-.{8})?[.]js$/.test(name)) process.kill(process.pid, 'SIGTERM');
    return next(name, context);
  };`;
  const register = moduleOf(`(await import('node:module')).register(${JSON.stringify(moduleOf(hooks))});`);
  const args = [
    'serve',
    '--node-id',
    '1',
    '--nodes',
    `1=127.0.0.1:${await freePort()}`,
    '--data-dir',
    'data',
  ];
  const server = new ServerProcess([GAIOS[0], '--import', register, GAIOS[1], ...args], {}, folder);
  expect(await server.ended).toBe(0);
});

test("commands and the libraries of a user's module get variables without their quotes", async () => {
  const live = await LiveNodes.start({ ids: [1], groupCount: 1 });
  try {
    const env = { GAIOS_ADMIN: `"${live.adminOf(1)}"`, GAIOS_SECRET_FILE: `'${live.secretFile}'` };
    const command = new ServerProcess([...GAIOS, 'member', 'plan', 'promote', '1'], env);
    expect([await command.ended, command.err]).toEqual([0, '']);
  } finally {
    await live.close();
  }
  writeFileSync(join(folder, 'm.mjs'), 'console.log(process.env.AWS_PROFILE, process.env.OWN);');
  const server = new ServerProcess(
    [...GAIOS, 'serve', 'm.mjs', '--check'],
    { AWS_PROFILE: '"a"', OWN: '"b"' },
    folder,
  );
  await server.ended;
  expect(server.out).toContain('a "b"');
});
