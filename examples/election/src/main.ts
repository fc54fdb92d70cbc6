/**
 * `main.js <nodeId> [folder] [first port] [--discover]` runs one of the three nodes, and reads commands from stdin. At the end of
 * the input, the node hands its groups over and stops.
 */

import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { parseArgs } from 'node:util';

import { printable } from 'gaios/engine';

import { obey, startNode } from './election.ts';

const say = (line: string): void => {
  process.stdout.write(`${printable(line)}\n`);
};

const { values, positionals } = parseArgs({
  options: { discover: { type: 'boolean', default: false } },
  allowPositionals: true,
});
const nodeId = Number(positionals[0]);
const folder = positionals[1] ?? join(tmpdir(), 'gaios-election');
const firstPort = Number(positionals[2] ?? 7301);
const node = await startNode({
  nodeId,
  firstPort,
  dataDir: join(folder, `node-${nodeId}`),
  discovers: values.discover,
  say,
});
say(`node ${node.nodeId} is running`);
for await (const line of createInterface({ input: process.stdin })) await obey(node, line, say);
await node.close();
