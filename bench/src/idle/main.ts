/** Measures the CPU time, the wakings and the memory of three idle nodes with `discover`. */

import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { openVersion } from '../harness/builds.ts';
import { Child } from '../harness/child.ts';
import { freePorts, makeFolder } from '../harness/work-dir.ts';
import type { Use } from './node-child.ts';

const ASK_MS = 60_000;
/** By then, the votes are spread, and V8 has given back the memory of the start. */
const SETTLE_MS = 60_000;
const MEASURE_MS = 60_000;
const PROGRAM = new URL('./node-child.js', import.meta.url);

interface Side {
  readonly name: string;
  readonly program: URL;
  readonly tuning?: { readonly heartbeatIntervalMs: number; readonly electionTimeoutMs: number };
}

const measure = async ({ name, program, tuning }: Side, ports: readonly number[]): Promise<string[]> => {
  const discover = ports.map((port) => `127.0.0.1:${port}`);
  const nodes = discover.map((address) => new Child(program, address));
  await Promise.all(
    nodes.map((node) =>
      node.ask('start', { discover, address: node.title, dataDir: makeFolder(tmpdir()), tuning }, ASK_MS),
    ),
  );
  await sleep(SETTLE_MS);
  const lines = await Promise.all(
    nodes.map(async (node) => {
      const before = await node.ask<Use>('use', undefined, ASK_MS);
      await sleep(MEASURE_MS);
      const { cpuMs, wakings, residentBytes } = await node.ask<Use>('use', undefined, ASK_MS);
      const percent = ((100 * (cpuMs - before.cpuMs)) / MEASURE_MS).toFixed(2);
      const rate = Math.round((1_000 * (wakings - before.wakings)) / MEASURE_MS);
      return `${name}: ${percent} % of a core, ${rate} wakings a second, ${Math.round(residentBytes / 1e6)} MB`;
    }),
  );
  await Promise.all(nodes.map((node) => node.stop()));
  return lines;
};

const { values } = parseArgs({ options: { against: { type: 'string' }, heartbeat: { type: 'string' } } });
const sides: Side[] = [{ name: 'Gaios', program: PROGRAM }];
if (values.against !== undefined) {
  const { name, programOf } = await openVersion(values.against, tmpdir());
  sides.push({ name, program: programOf?.(PROGRAM) ?? PROGRAM });
}
if (values.heartbeat !== undefined) {
  const heartbeatIntervalMs = Number(values.heartbeat);
  const tuning = { heartbeatIntervalMs, electionTimeoutMs: 10 * heartbeatIntervalMs };
  sides.push({ name: `a heartbeat every ${heartbeatIntervalMs} ms`, program: PROGRAM, tuning });
}
const ports = await freePorts(3 * sides.length);
const lines = await Promise.all(sides.map((side) => measure(side, ports.splice(0, 3))));
console.log(lines.flat().join('\n'));
