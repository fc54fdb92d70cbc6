/** Folders for the data of a run, which are removed however the run ends, free ports, and the token of client ports. */

import { randomInt } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';

/** Benchmarks send a token, as programs must. Their nodes hold no real data. */
export const TOKEN = 'the-token-of-the-benchmarks';
export const AUTHORIZATION = `authorization: Bearer ${TOKEN}`;

const WHOLE = { recursive: true, force: true, maxRetries: 3 };

const folders = new Set<string>();
process.on('exit', () => {
  for (const folder of folders) rmSync(folder, WHOLE);
});

export const makeFolder = (parent: string): string => {
  const folder = mkdtempSync(join(parent, 'gaios-bench-'));
  folders.add(folder);
  return folder;
};

/** Does not block: deleting gigabytes takes seconds, which would count as a standstill (disturbance.ts). */
export const removeFolder = async (folder: string): Promise<void> => {
  await rm(folder, WHOLE);
  folders.delete(folder);
};

/**
 * Above the ports that tests reserve, and below those of outgoing connections: a node that dials could take the port of
 * one that has not started yet.
 */
const PORT_MIN = 24_000;
const PORT_MAX = 32_000;

const isFree = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });

/** Different ports that were free on 127.0.0.1 a moment ago. */
export const freePorts = async (count: number): Promise<number[]> => {
  const ports = new Set<number>();
  for (let attempts = 100 * count; attempts > 0 && ports.size < count; attempts--) {
    const port = randomInt(PORT_MIN, PORT_MAX);
    if (await isFree(port)) ports.add(port);
  }
  if (ports.size < count) throw new Error(`no ${count} free ports on 127.0.0.1`);
  return [...ports];
};
