/** Measures the CPU time and the memory of three idle nodes with `discover`. */

import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { Child } from '../harness/child.ts';
import { freePorts, makeFolder } from '../harness/work-dir.ts';
import type { Use } from './node-child.ts';

const ASK_MS = 60_000;
/** By then, the votes are spread, and V8 has given back the memory of the start. */
const SETTLE_MS = 60_000;
const MEASURE_MS = 60_000;

const discover = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
const nodes = discover.map((address) => new Child(new URL('./node-child.js', import.meta.url), address));
await Promise.all(
  nodes.map((node) =>
    node.ask('start', { discover, address: node.title, dataDir: makeFolder(tmpdir()) }, ASK_MS),
  ),
);
await sleep(SETTLE_MS);
await Promise.all(
  nodes.map(async (node) => {
    const before = await node.ask<Use>('use', undefined, ASK_MS);
    await sleep(MEASURE_MS);
    const { cpuMs, residentBytes } = await node.ask<Use>('use', undefined, ASK_MS);
    const percent = (100 * (cpuMs - before.cpuMs)) / MEASURE_MS;
    console.log(`${node.title}: ${percent.toFixed(2)} % of a core, ${Math.round(residentBytes / 1e6)} MB`);
  }),
);
await Promise.all(nodes.map((node) => node.stop()));
