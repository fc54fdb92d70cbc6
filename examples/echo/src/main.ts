/** Reads lines from stdin, sends each one through the next node, and prints the result. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { parseArgs } from 'node:util';

import { printable } from 'gaios/engine';

import { echo, startNodes } from './echo.ts';

const say = (line: string): void => {
  process.stdout.write(`${printable(line)}\n`);
};

const { values, positionals } = parseArgs({
  options: { discover: { type: 'boolean', default: false } },
  allowPositionals: true,
});
const firstPort = Number(positionals[0] ?? 7201);
const dataDir = await mkdtemp(join(tmpdir(), 'gaios-echo-'));
const nodes = await startNodes({ firstPort, dataDir, discovers: values.discover, say });
say('Three nodes are ready. Type something; end with Ctrl-D.');
let turn = 0;
try {
  for await (const line of createInterface({ input: process.stdin })) {
    const node = nodes[turn++ % nodes.length];
    if (node === undefined || line === '') continue;
    const { ctx, result } = await echo(node, line);
    const tookMs = ((ctx.executedAtMs ?? Number.NaN) - ctx.askedAtMs).toFixed(2);
    say(`node ${nodes.indexOf(node) + 1} answers "${result}" after ${tookMs} ms`);
  }
} finally {
  await Promise.all(nodes.map((node) => node.close()));
  await rm(dataDir, { recursive: true, force: true });
}
