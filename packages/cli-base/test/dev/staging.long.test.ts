/** `gaios dev --from-backup`, and the switch for effects. */

import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { freeDevPort, freePort } from '../../../../test/support/ports.ts';
import { DevProject } from './dev-project.ts';
import { devAuthorization, GAIOS, ServerProcess } from '@gaios/test-harness/server-process';

jest.setTimeout(120_000);

const MACHINES = `export class Orders extends StrictMachine {
  static smId = 1;
  state = { count: 0, note: 'text' };
  charge = this.effect<number>();
  place = this.command(() => { this.charge.add(++this.state.count); return this.state.count; });
}`;
const SERVER = `import { performer } from 'gaios';
import { Orders } from './machines.ts';
export const machines = new URL('./machines.ts', import.meta.url);
export const performers = [performer(Orders, 'charge', (order) => console.log('PERFORMED', order))];
export const start = (node) => node.whileMaster(0, () => console.log('PERFORMED task'));`;

const project = new DevProject();
let contacts = 0;
const productionPort = createServer((socket) => void (contacts++, socket.destroy()));
const shell = (line: string) =>
  execFileSync('sh', ['-c', line, ...GAIOS], {
    cwd: project.folder,
    encoding: 'utf8',
    env: { PATH: process.env['PATH'] },
  });
const place = async (address = project.address, headers = devAuthorization(project.process)) =>
  (await fetch(`http://${address}/machines/1/place?groupIdx=1`, { method: 'POST', headers })).json();
const stopsWithoutEffects = async (process = project.process) => {
  expect(await process.signal('SIGTERM')).toBe(0);
  expect(process.out + process.err).toContain('effects are off');
  expect(process.out).not.toContain('PERFORMED');
};

beforeAll(async () => {
  project.module = 'server.ts';
  project.write('machines.ts', MACHINES);
  project.write('server.ts', SERVER);
  project.write('secret', 'ab12'.repeat(16));
  const [peer, admin, clients] = [await freePort(), await freePort(), await freePort()];
  const production = project.gaios(
    ...`serve server.ts --node-id 7 --nodes 7=127.0.0.1:${peer} --data-dir production --group-count 2 --secret-file secret`.split(
      ' ',
    ),
    ...`--admin-address 127.0.0.1:${admin} --clients-address 127.0.0.1:${clients} --clients-allow-anonymous --perform-effects=false`.split(
      ' ',
    ),
  );
  await production.prints('node runs');
  await place(`127.0.0.1:${clients}`, {});
  for (const to of ['backup', '- > backup.tar'])
    shell(`"$0" "$1" backup --admin 127.0.0.1:${admin} --secret-file secret --to ${to}`);
  await stopsWithoutEffects(production);
  productionPort.listen(peer, '127.0.0.1');
});
afterAll(async () => {
  productionPort.close();
  await project.process?.signal('SIGTERM');
  await ServerProcess.killAll();
  rmSync(project.folder, { recursive: true, force: true });
});

test('a copy performs no effect until it is told to, and touches neither the backup nor production', async () => {
  const checksums = () => shell('find backup -type f -exec cksum {} +');
  const before = checksums();
  await project.start('--from-backup', 'backup', '--data-dir', 'copy');
  expect(await place(project.address, {})).toMatchObject({ error: { code: 'UNAUTHENTICATED' } });
  expect(await place()).toMatchObject({ result: 2 });
  expect(shell(`"$0" "$1" status --admin ${/GAIOS_ADMIN=([^,]+)/.exec(project.process.out)[1]}`)).toContain(
    'node 1: effects are off',
  );
  const dump = `"$0" "$1" log dump --group 1 --admin ${/GAIOS_ADMIN=([^,]+)/.exec(project.process.out)[1]}`;
  expect(shell(`${dump} --secret-file copy/secret`)).toContain('place');
  const values = await fetch(`${/http:\S+console/.exec(project.process.out)[0]}/values?group=1`);
  expect(values.status).toBe(401);
  await stopsWithoutEffects();

  // The folders of the nodes say that they are a copy, too.
  rmSync(join(project.folder, 'copy', 'from-backup'));
  project.write('machines.ts', MACHINES.replace("'text'", '0'));
  await project.start('--data-dir', 'copy');
  expect(await place()).toMatchObject({ result: 3 });
  await stopsWithoutEffects();
  const dropped = readdirSync(join(project.folder, 'copy')).find((name) => name.startsWith('before-'));
  expect(existsSync(join(project.folder, 'copy', dropped, 'from-backup'))).toBe(true);

  await project.start('--data-dir', 'copy', '--perform-effects');
  for (const what of [1, 2, 3, 'task']) await project.process.prints(`PERFORMED ${what}`);
  await project.process.signal('SIGTERM');
  expect([checksums(), contacts]).toEqual([before, 0]);
});

test('a copy starts from a stream, under changed code', async () => {
  project.write('machines.ts', MACHINES.replace('return this', 'return 100 + this'));
  const line = `exec "$0" "$1" dev server.ts --port ${await freeDevPort()} --from-backup - < backup.tar`;
  project.process = new ServerProcess(['sh', '-c', line, ...GAIOS], {}, project.folder);
  await project.process.prints('GAIOS_SECRET_FILE');
  expect(await place(/ws:..(\S+)/.exec(project.process.out)[1])).toMatchObject({ result: 102 });
  await stopsWithoutEffects();
});

test.each([
  ['backup.tar', 'production', 'is not empty'],
  ['backup', 'backup/copy', 'outside the backup'],
  ['missing', 'new', 'missing'],
])('a copy of %s in %s is refused', async (backup, folder, message) => {
  const process = project.gaios(
    'dev',
    '--port',
    `${await freeDevPort()}`,
    '--from-backup',
    backup,
    '--data-dir',
    folder,
  );
  expect(await process.ended).not.toBe(0);
  expect(process.err).toContain(message);
});
