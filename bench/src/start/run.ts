/** `bench start`: how long the installed package takes to start, in turns with the last release. */

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Plan } from '../harness/plan.ts';
import { buildRelease, LAST_RELEASE } from '../harness/release.ts';
import { noFigures, type Samples } from '../harness/samples.ts';
import { median } from '../harness/statistics.ts';
import { freePorts, makeFolder } from '../harness/work-dir.ts';
import { installGaios, INSTALLED_COMMAND as GAIOS, THIS_CHECKOUT } from './install.ts';

const COUNTER = `import { StrictMachine } from 'gaios';
  export class Counter extends StrictMachine {
    static smId = 1;
    state = { count: 0 };
    add = this.command(() => ++this.state.count);
  }`;

/** Returns a project that has the checkout as its package `gaios`. */
const projectOf = (checkout: string, parent: string): string => {
  const project = makeFolder(parent);
  installGaios(checkout, project);
  writeFileSync(join(project, 'counter.mjs'), COUNTER);
  writeFileSync(
    join(project, 'server.mjs'),
    "export const machines = new URL('counter.mjs', import.meta.url);",
  );
  return project;
};

const runMs = (cwd: string, ...args: string[]): number => {
  const startMs = performance.now();
  execFileSync(process.execPath, args, { cwd, env: {} });
  return performance.now() - startMs;
};

const importMs = (cwd: string): number => runMs(cwd, '-e', "import('gaios/engine')");

/** From the start of a single node without data until it is ready. */
const readyMs = async (cwd: string): Promise<number> => {
  const [peer, admin] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const env = {
    GAIOS_NODE_ID: '1',
    GAIOS_NODES: `1=${peer}`,
    GAIOS_ADMIN_ADDRESS: admin,
    GAIOS_DATA_DIR: mkdtempSync(join(cwd, 'data-')),
  };
  const startMs = performance.now();
  const node = spawn(process.execPath, [GAIOS, 'serve', 'server.mjs'], {
    cwd,
    env,
    stdio: 'ignore',
    timeout: 60_000,
  });
  while ((await fetch(`http://${admin}/ready`).catch(() => {}))?.ok !== true) {
    if (node.killed || node.exitCode !== null) throw new Error('the node has not become ready');
    await sleep(10);
  }
  const ms = performance.now() - startMs;
  node.kill('SIGKILL');
  await once(node, 'exit');
  return ms;
};

/** Each row measures this version, and then what it is compared with. */
const rows: Record<string, (own: string, last: string) => [number, number] | Promise<[number, number]>> = {
  'start/version': (own) => [runMs(own, GAIOS, '--version'), runMs(own, '-e', '0')],
  'start/import': (own, last) => [importMs(own), importMs(last)],
  'start/node': async (own, last) => [await readyMs(own), await readyMs(last)],
};

export const runStart = async (plan: Plan, samples: Samples): Promise<void> => {
  const wanted = Object.entries(rows).filter(([row]) => plan.wants(row));
  if (wanted.length === 0) return;
  const own = projectOf(THIS_CHECKOUT, plan.folder);
  const last = projectOf(await buildRelease(LAST_RELEASE), plan.folder);
  for (let round = 0; round < plan.rounds; round++)
    for (const [row, measure] of wanted) {
      const turns: [number, number][] = [];
      while (turns.length < plan.turns) turns.push(await measure(own, last));
      const value = median(turns.map(([ownMs, otherMs]) => ownMs / otherMs));
      samples.add({ ...noFigures, row, round, value, p50Ms: median(turns.map(([ownMs]) => ownMs)) });
    }
};
