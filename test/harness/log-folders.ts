/** Data folders for the tests of `gaios log`, written by real nodes. */

import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll } from '@jest/globals';
import { Node, type NodeOptions } from 'gaios';
import { localAddresses } from './socket-nodes.ts';
import { gaios } from './command.ts';
import { Ledger } from './modules/log/ledger.ts';

export const CALL = { timeoutMs: 30_000 };

const directory = mkdtempSync(join(tmpdir(), 'gaios-debugging-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

export const newFolder = (): string => mkdtempSync(join(directory, 'data-'));
export const moduleOf = (name: string): string =>
  fileURLToPath(new URL(`modules/log/${name}.ts`, import.meta.url));

export const withNode = async <T>(
  dataDir: string,
  act: (node: Node) => Promise<T>,
  more: Partial<NodeOptions> = {},
): Promise<T> => {
  const nodes = await localAddresses([1]);
  const node = await Node.run({
    nodeId: 1,
    nodes,
    dataDir,
    synchronous: 'off',
    stateMachines: () => [new Ledger()],
    ...more,
  });
  try {
    await node.readBarrier(0, CALL);
    return await act(node);
  } finally {
    await node.close();
  }
};

/** Returns the instance of each text. */
export const write = async (node: Node, texts: readonly string[], smId = 1, group = 0): Promise<number[]> => {
  const instances: number[] = [];
  for (const text of texts)
    instances.push((await node.propose(group, Buffer.from(text), smId, CALL)).instanceId);
  return instances;
};

/** Runs `gaios log` with `--json`. */
export const logJson = async (...args: (string | number)[]) => {
  const { code, out, err } = await gaios(['log', ...args, '--json']);
  const lines = out
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line));
  return { code, err, lines, json: lines[0] };
};

/** Changes if anything in the folder is written, or is created and removed again. */
export const fingerprint = (folder: string) =>
  ['.', ...readdirSync(folder, { recursive: true, encoding: 'utf8' }).toSorted()].map((name) => {
    const stats = statSync(join(folder, name), { bigint: true });
    const hash =
      stats.isFile() &&
      createHash('sha256')
        .update(readFileSync(join(folder, name)))
        .digest('hex');
    return `${name} ${stats.mtimeNs} ${stats.ctimeNs} ${hash}`;
  });
