/** `pnpm soak`: keeps three nodes saturated. Exits with 1 if something keeps growing or is lost, and with 2 if it cannot tell. */

import { readdir, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { SPREAD } from '../cluster/placement.ts';
import { Child } from '../harness/child.ts';
import { freePorts, makeFolder } from '../harness/work-dir.ts';
import { merged, type Tallies } from './activities.ts';
import { startCustomers, STOCK } from './customers.ts';
import { figures, growthOf, type ProcessUse, type Use } from './growth.ts';
import { archiveIn, STORE_GROUP, writeProject } from './project.ts';

const USAGE = 'pnpm soak (--minutes M | --commands N) [--dir FOLDER]';
const NODE_IDS = [1, 2, 3];
/** This limit only detects hangs. */
const ASK_MS = 300_000;
/** A short run has large values, so that it shows if they are kept. Its few customers leave the cores to the store. */
const TIMED = { samples: 36, valueBytes: 16 * 1024, customers: 100 };
const COUNTED = { samples: 12, valueBytes: 64 * 1024, customers: 4 };
/** An activity that has failed this often, and never succeeded, is broken, however slow the machine is. */
const FAILURES_MAX = 5;

const print = (line: string): void => void process.stdout.write(`${line}\n`);
const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);
const askAll = <T>(nodes: readonly Child[], name: string, argument?: unknown): Promise<T[]> =>
  Promise.all(nodes.map((node) => node.ask<T>(name, argument, ASK_MS)));

/** Files come and go meanwhile. */
const filesIn = async (folder: string): Promise<{ size: number; mtimeMs: number }[]> => {
  const entries = await readdir(folder, { withFileTypes: true }).catch(() => []);
  const found = entries.map((entry) =>
    entry.isDirectory() ? filesIn(join(folder, entry.name)) : stat(join(folder, entry.name)).catch(() => []),
  );
  return (await Promise.all(found)).flat();
};

const dataIn = (folder: string, nodeId: number): string => join(folder, `node-${nodeId}`);

const startNodes = async (folder: string, ports: readonly number[]): Promise<Child[]> => {
  const nodes = NODE_IDS.map((nodeId, at) => ({ nodeId, address: `127.0.0.1:${ports[at]}` }));
  const start = async (nodeId: number, at: number): Promise<Child> => {
    const child = new Child(new URL('node-child.js', import.meta.url), `node ${nodeId}`, ['--expose-gc']);
    const own = { nodeId, dataDir: dataIn(folder, nodeId), port: ports[NODE_IDS.length + at] };
    await child.ask('start', { nodes, groups: STORE_GROUP + 1, leader: SPREAD, ...own }, ASK_MS);
    return child;
  };
  return Promise.all(NODE_IDS.map(start));
};

/** One node at a time, since a collection pauses it. */
const sample = async (nodes: readonly Child[], folder: string): Promise<Use[]> => {
  const archived = await filesIn(archiveIn(folder));
  const oldestMs = archived.reduce((oldest, { mtimeMs }) => Math.min(oldest, mtimeMs), Infinity);
  const archive = (await askAll<number[]>(nodes, 'backupsMs'))
    .flat()
    .filter((atMs) => atMs > oldestMs).length;
  const uses: Use[] = [];
  for (const [at, node] of nodes.entries()) {
    const disk = sum((await filesIn(dataIn(folder, NODE_IDS[at]!))).map(({ size }) => size)) / 2 ** 20;
    uses.push({ ...(await node.ask<ProcessUse>('use', undefined, ASK_MS)), disk, archive });
  }
  return uses;
};

/** Resolves with the samples of each node. */
const watch = async (
  nodes: readonly Child[],
  folder: string,
  minutes: number,
  commands: number,
): Promise<Use[][]> => {
  const count = (minutes > 0 ? TIMED : COUNTED).samples;
  const samples = nodes.map((): Use[] => []);
  const beganMs = performance.now();
  let last = { stored: 0, atMs: beganMs };
  const share = async (): Promise<number> => {
    const [stored, atMs] = [
      Math.min(...(await askAll<number>(nodes, 'pace', last.stored))),
      performance.now(),
    ];
    if (stored > last.stored) last = { stored, atMs };
    if (atMs - last.atMs > ASK_MS) throw new Error(`the store has executed nothing for ${ASK_MS / 1000} s`);
    return minutes > 0 ? (atMs - beganMs) / (60_000 * minutes) : stored / commands;
  };
  print(['second', 'commands', ...figures].join('\t'));
  for (let taken = 1; taken <= count; taken++) {
    while ((await share()) < taken / count) await sleep(100);
    const uses = await sample(nodes, folder);
    for (const [at, use] of uses.entries()) samples[at]!.push(use);
    const cells = figures.map((figure) => uses.map((use) => Math.round(use[figure])).join('/'));
    print([Math.round((performance.now() - beganMs) / 1000), last.stored, ...cells].join('\t'));
  }
  return samples;
};

const leaksOf = (samples: readonly (readonly Use[])[]): string[] =>
  samples.flatMap((own, at) =>
    growthOf(own)
      .filter(({ isLeak }) => isLeak)
      .map(
        ({ figure, from, to }) =>
          `node ${NODE_IDS[at]}: ${figure} has grown from ${Math.round(from)} to ${Math.round(to)}`,
      ),
  );

/** Each node must have executed every command that was acknowledged, and none that was not made. */
const lossesOf = async (nodes: readonly Child[], all: Tallies): Promise<string[]> => {
  const states = await askAll<{ stored: number; stock: number }>(nodes, 'state');
  return states.flatMap(({ stored, stock }, at) =>
    Object.entries({ store: stored, orders: STOCK - stock }).flatMap(([name, executed]) => {
      const { done = 0, unknown = 0 } = all[name] ?? {};
      if (executed >= done && executed <= done + unknown) return [];
      return `node ${NODE_IDS[at]} has ${executed} commands of "${name}", but ${done} were acknowledged, and ${unknown} are in doubt`;
    }),
  );
};

/** Resolves with what has gone wrong. */
const soak = async (folder: string, minutes: number, commands: number): Promise<string[]> => {
  writeProject(folder);
  const ports = await freePorts(2 * NODE_IDS.length);
  const nodes = await startNodes(folder, ports);
  const load = minutes > 0 ? TIMED : COUNTED;
  const addresses = ports.slice(NODE_IDS.length).map((port) => `127.0.0.1:${port}`);
  const customers = await startCustomers(addresses, load.customers);
  await askAll(nodes, 'begin', load.valueBytes);
  const samples = await watch(nodes, folder, minutes, commands);
  const [{ tallies, lostJobs }, ends] = await Promise.all([
    customers.stop(),
    askAll<{ tallies: Tallies; logged: Record<string, number> }>(nodes, 'end'),
  ]);
  const all = merged([tallies, ...ends.map((end) => end.tallies)]);
  const activities = Object.entries(all);
  for (const [name, { done, failed }] of activities)
    print(`${name}: ${done} done, failed: ${JSON.stringify(failed)}`);
  for (const [at, { logged }] of ends.entries())
    print(`node ${NODE_IDS[at]} has logged ${JSON.stringify(logged)}`);
  // What was acknowledged must also survive the death of all nodes.
  for (const node of nodes) node.kill();
  await Promise.all(nodes.map((node) => node.stop()));
  const restarted = await startNodes(folder, ports);
  const losses = await lossesOf(restarted, all);
  await Promise.all(restarted.map((node) => node.stop()));
  const idle = activities.filter(
    ([, { done, failed }]) => done === 0 && sum(Object.values(failed)) >= FAILURES_MAX,
  );
  return [
    ...leaksOf(samples),
    ...losses,
    ...(lostJobs > 0 ? [`${lostJobs} jobs were added, and never handled`] : []),
    ...Object.keys(all['backups']?.failed ?? {}).map((reason) => `a backup has failed: ${reason}`),
    ...idle.map(([name]) => `no step of "${name}" has succeeded`),
  ];
};

const main = async (): Promise<number> => {
  const { values } = parseArgs({
    args: process.argv.slice(2).filter((arg) => arg !== '--'),
    options: {
      minutes: { type: 'string', default: '0' },
      commands: { type: 'string', default: '0' },
      dir: { type: 'string', default: tmpdir() },
    },
  });
  const [minutes, commands] = [Number(values.minutes), Number(values.commands)];
  if (minutes > 0 === commands > 0) throw new RangeError(`name one positive length: ${USAGE}`);
  const problems = await soak(makeFolder(values.dir), minutes, commands);
  print(problems.length === 0 ? 'Nothing keeps growing, and nothing is lost.' : problems.join('\n'));
  return problems.length === 0 ? 0 : 1;
};

// Exit in an orderly way, because children are killed and folders are removed at the exit.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => process.exit(130));

try {
  process.exit(await main());
} catch (error) {
  process.stderr.write(`${(error as Error).stack ?? String(error)}\n`);
  process.exit(2);
}
