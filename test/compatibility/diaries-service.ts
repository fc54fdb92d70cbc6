/** What the tests of `diaries.mjs` share. Each archive is a project: built releases, and the data folder `node`. */

import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { devAuthorization, ServerProcess } from '@gaios/test-harness/server-process';
import { freeDevPort, freePorts } from '../support/ports.ts';
import { SECRET } from './ledgers-service.ts';
import { alone, EAGER_CLEANING, gaios, Service } from './processes.ts';
import { inTypedPackage } from './packages.mjs';

export const [DIARY, PREVIEWS] = [10, 11];

export const releaseIn = (project: string, edition: number): string =>
  join(project, `diaries-${edition}.release`);

export const buildEdition = async (
  checkout: string,
  project: string,
  edition: number,
  file = 'diaries.mjs',
): Promise<void> => {
  const folder = `${project}-source-${edition}`;
  for (const each of [folder, project]) mkdirSync(each, { recursive: true });
  symlinkSync(inTypedPackage(checkout, 'sm-sqlite/node_modules'), join(folder, 'node_modules'));
  const source = readFileSync(new URL(file, import.meta.url), 'utf8');
  const module = join(folder, file);
  writeFileSync(module, source.replace('const EDITION = 1;', `const EDITION = ${edition};`));
  await gaios(checkout, 'build', module, '--out', releaseIn(project, edition));
};

/** Resolves with the result, or with the code of the error. */
export const callAt = async (
  address: string,
  smId: number,
  name: string,
  argument?: unknown,
  headers = {},
) => {
  const request = { method: 'POST', headers, body: JSON.stringify(argument) };
  const response = await fetch(`http://${address}/machines/${smId}/${name}?timeoutMs=60000`, request);
  const { result, error } = await response.json();
  return error?.code ?? result;
};

/** A node without peers, which runs the release of this edition. */
export const startDiaries = async (checkout: string, project: string, edition: number, more: object = {}) => {
  const port = await freePorts(2);
  const [adminAddress, address] = [`127.0.0.1:${port}`, `127.0.0.1:${port + 1}`];
  const service = await Service.start(checkout, {
    ...alone(join(project, 'node')),
    adminAddress,
    clients: { address },
    secret: SECRET,
    timeoutMs: 60_000,
    tuning: EAGER_CLEANING,
    machines: releaseIn(project, edition),
    ...more,
  });
  return Object.assign(service, {
    adminAddress,
    address,
    diary: (name: string, argument?: unknown) => callAt(address, DIARY, name, argument),
    givenUp: async () => (await service.call('status')).groups[0].givenUp ?? [],
  });
};

export type Diaries = Awaited<ReturnType<typeof startDiaries>>;

export const importRows = (checkout: string, project: string, { address }: Diaries) =>
  gaios(checkout, 'import', `${DIARY}`, 'add', join(project, 'rows.csv'), '--clients', address);

/** Runs `gaios dev` on the project's folder `copy`. */
export const startCopy = async (checkout: string, project: string, ...flags: string[]) => {
  const module = join(project, 'server.mjs');
  writeFileSync(module, "export const machines = new URL('diaries-2.release', import.meta.url);");
  const command = [
    join(checkout, 'packages/cli/dist/main.js'),
    'dev',
    module,
    '--port',
    `${await freeDevPort()}`,
    ...flags,
  ];
  const dev = new ServerProcess([process.execPath, ...command, '--data-dir', join(project, 'copy')]);
  await dev.prints('GAIOS_SECRET_FILE');
  const address = /ws:..(\S+)/.exec(dev.out)![1];
  return Object.assign(dev, {
    diary: (name: string, argument?: unknown) =>
      callAt(address, DIARY, name, argument, devAuthorization(dev)),
  });
};
