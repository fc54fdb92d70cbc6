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
import { childrenOf, endedChildrenCpuMs, usageOf } from '../harness/usage.ts';
import { freePorts } from '../harness/work-dir.ts';
import { INSTALLED_COMMAND as GAIOS, THIS_CHECKOUT } from './install.ts';
import { buildAsImage, makeProject } from './template.ts';

const COUNTER = `import { StrictMachine } from 'gaios';
  export class Counter extends StrictMachine {
    static smId = 1;
    state = { count: 0 };
    add = this.command(() => ++this.state.count);
  }`;

/** The SQLite template of one version, with a counter beside it. */
interface Project {
  readonly folder: string;
  /** The arguments of `gaios` in the image. */
  readonly command: readonly string[];
  /** The options of its single node, which keeps its data. */
  readonly env: Variables;
}

type Variables = Readonly<Record<string, string>>;

const variablesOf = async (folder: string): Promise<Variables> => {
  const [peer, admin, api] = await freePorts(3);
  return {
    NODE_ENV: 'production',
    API_PORT: String(api),
    GAIOS_NODE_ID: '1',
    GAIOS_NODES: `1=127.0.0.1:${peer}`,
    GAIOS_ADMIN_ADDRESS: `127.0.0.1:${admin}`,
    GAIOS_DATA_DIR: mkdtempSync(join(folder, 'data-')),
  };
};

const projectOf = async (root: string, parent: string): Promise<Project> => {
  // With the libraries of another checkout, `gaios/drizzle` would load a second Drizzle.
  const folder = makeProject({ name: root, root }, parent, root);
  writeFileSync(join(folder, 'counter.mjs'), COUNTER);
  writeFileSync(
    join(folder, 'server.mjs'),
    "export const machines = new URL('counter.mjs', import.meta.url);",
  );
  const project = { folder, command: buildAsImage(folder), env: await variablesOf(folder) };
  // This bootstraps the cluster, and fills the cache of tsx.
  await restartCpuMs(project);
  return project;
};

const runMs = (cwd: string, ...args: string[]): number => {
  const startMs = performance.now();
  execFileSync(process.execPath, args, { cwd, env: {} });
  return performance.now() - startMs;
};

const importMs = ({ folder }: Project): number => runMs(folder, '-e', "import('gaios/engine')");

/** Starts a node, measures when it is ready and `urls` answer, and stops it. Each question costs the node CPU time. */
const withNode = async (
  { folder, command, env }: Project,
  urls: readonly string[],
  measure: (pid: number) => number,
  askEveryMs = 100,
): Promise<number> => {
  const options = { cwd: folder, env, stdio: 'ignore', timeout: 300_000 } as const;
  const node = spawn(process.execPath, [GAIOS, ...command], options);
  const ended = once(node, 'exit');
  try {
    for (const url of [`http://${env['GAIOS_ADMIN_ADDRESS']}/ready`, ...urls])
      while ((await fetch(url).catch(() => {}))?.ok !== true) {
        if (node.killed || node.exitCode !== null) throw new Error(`the node has not answered ${url}`);
        await sleep(askEveryMs);
      }
    return measure(node.pid ?? 0);
  } finally {
    node.kill();
    await ended;
  }
};

/** From the start of a single node without data until it is ready. */
const readyMs = async ({ folder }: Project): Promise<number> => {
  const counter = { folder, command: ['serve', 'server.mjs'], env: await variablesOf(folder) };
  const startMs = performance.now();
  return withNode(counter, [], () => performance.now() - startMs, 10);
};

/** Until a route of the template has answered. The children are the processes of esbuild. */
const restartCpuMs = (project: Project): Promise<number> =>
  withNode(
    project,
    [`http://127.0.0.1:${project.env['API_PORT']}/products`],
    (pid) => usageOf([pid, ...childrenOf(pid)]).cpuMs,
  );

const statusCpuMs = (project: Project): Promise<number> =>
  withNode(project, [], () => {
    const beforeMs = endedChildrenCpuMs();
    runMs(project.folder, GAIOS, 'status', `--admin=${project.env['GAIOS_ADMIN_ADDRESS']}`);
    return endedChildrenCpuMs() - beforeMs;
  });

/** Each row measures this version, and then what it is compared with. */
const rows: Record<string, (own: Project, last: Project) => [number, number] | Promise<[number, number]>> = {
  'start/version': ({ folder }) => [runMs(folder, GAIOS, '--version'), runMs(folder, '-e', '0')],
  'start/import': (own, last) => [importMs(own), importMs(last)],
  'start/node': async (own, last) => [await readyMs(own), await readyMs(last)],
  'start/restart': async (own, last) => [await restartCpuMs(own), await restartCpuMs(last)],
  'start/status': async (own, last) => [await statusCpuMs(own), await statusCpuMs(last)],
};

export const runStart = async (plan: Plan, samples: Samples): Promise<void> => {
  const wanted = Object.entries(rows).filter(([row]) => plan.wants(row));
  if (wanted.length === 0) return;
  const own = await projectOf(THIS_CHECKOUT, plan.folder);
  const last = await projectOf(await buildRelease(LAST_RELEASE), plan.folder);
  for (let round = 0; round < plan.rounds; round++)
    for (const [row, measure] of wanted) {
      const turns: [number, number][] = [];
      while (turns.length < plan.turns) turns.push(await measure(own, last));
      const value = median(turns.map(([ownMs, otherMs]) => ownMs / otherMs));
      samples.add({ ...noFigures, row, round, value, p50Ms: median(turns.map(([ownMs]) => ownMs)) });
    }
};
