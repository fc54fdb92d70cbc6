/** Builds and starts images with the commands of the manual. */

import { join } from 'node:path';
import { expect } from '@jest/globals';
import { needsCompiler } from '../../scripts/workspace.mjs';
import { oldAndNewNode } from '../support/other-node.ts';
import { freePort } from '../support/ports.ts';
import { Images, type Container } from './images.ts';
import { command, lazy, scratch } from './installation.ts';
import type { Project } from './project.ts';

const DEPLOYING = 'docs/kubernetes.md';

/** The images have Node.js 26, whose npm obeys `allowScripts`. */
export const images = lazy(() =>
  Images.in(join(scratch, 'images'), needsCompiler ? oldAndNewNode()[1].path : process.execPath),
);
export const FOR_IMAGES = ['buildah', 'root', ...(needsCompiler ? (['other-node'] as const) : [])] as const;

/** Builds an image with the command of the manual, and gives a container the manual's options, and a port for clients. */
export const containerOf = async (building: string, context: Project): Promise<Container> => {
  const tag = await (await images()).build(command(DEPLOYING, building), context.folder);
  const line = command(DEPLOYING, 'docker run').replace(':7100', `:${await freePort()}`);
  const clients = `127.0.0.1:${await freePort()}`;
  return (await images()).container(tag, {
    ...Object.fromEntries([...line.matchAll(/-e (\w+)=(\S+)/g)].map((match) => match.slice(1))),
    GAIOS_CLIENTS_ADDRESS: clients,
    GAIOS_CLIENTS_ALLOW_ANONYMOUS: 'true',
    GAIOS_CLIENTS: clients,
  });
};

const outputOf = async (container: Container, line: string): Promise<string> => {
  const running = container.exec(['sh', '-ec', line]);
  if ((await running.exitCode) !== 0) throw new Error(`${line} failed:\n${running.stdout}${running.stderr}`);
  return running.stdout;
};

/** Expects that the image's own command serves as user 1000, stops at SIGTERM, and keeps its data in the volume. */
export const expectServes = async (
  container: Container,
  write: string,
  read: string,
  value: string,
): Promise<void> => {
  expect(await outputOf(container, 'id -u; test ! -w /app')).toBe('1000\n');
  for (const line of [`${write} >/dev/null; ${read}`, read]) {
    const server = container.start();
    await server.prints(/node runs/);
    expect(await outputOf(container, line)).toBe(`${value}\n`);
    await container.stop();
    expect(await server.exitCode).toBe(0);
  }
};

export const expectWallet = (container: Container): Promise<void> =>
  expectServes(
    container,
    `gaios call Wallet deposit '{"to": "ann", "cents": 7}'`,
    `gaios call Wallet balance '"ann"'`,
    '7',
  );
