/** Measures the placement 'everywhere': what its learners cost the leader, and what a hand-over copies. Linux only. */

import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { Child } from '../harness/child.ts';
import { median } from '../harness/statistics.ts';
import { freePorts, makeFolder } from '../harness/work-dir.ts';

const LIMIT_MS = 600_000;
/** The votes are spread by then. */
const SETTLE_MS = 8_000;
const LOADS = [
  { callers: 1, count: 1_000 },
  { callers: 50, count: 20_000 },
];
/** The first two only warm the processes up. */
const ROUNDS = 5;
const STATE_MB = 1_000;

const ask = <T>(child: Child, name: string, argument?: unknown): Promise<T> =>
  child.ask(name, argument, LIMIT_MS);

/** The first node that gives this answer. */
const find = async (nodes: readonly Child[], name: string, answer = true): Promise<Child> => {
  for (const endMs = performance.now() + LIMIT_MS; performance.now() < endMs; await sleep(500))
    for (const node of nodes) if ((await ask(node, name)) === answer) return node;
  throw new Error(`no node answers "${name}" with ${answer}`);
};

const withCluster = async (
  size: number,
  measure: (nodes: readonly Child[]) => Promise<void>,
): Promise<void> => {
  const discover = (await freePorts(size)).map((port) => `127.0.0.1:${port}`);
  const nodes = discover.map((address) => new Child(new URL('./node-child.js', import.meta.url), address));
  await Promise.all(
    nodes.map((node) => ask(node, 'start', { discover, address: node.title, dataDir: makeFolder(tmpdir()) })),
  );
  await sleep(SETTLE_MS);
  await measure(nodes);
  await Promise.all(nodes.map((node) => node.stop()));
};

for (const size of [3, 5, 9])
  await withCluster(size, async (nodes) => {
    for (const load of LOADS) {
      const costs: number[] = [];
      while (costs.length < ROUNDS) costs.push(await ask(await find(nodes, 'isMaster'), 'propose', load));
      console.log(
        `${size} nodes, ${load.callers} callers: ${median(costs.slice(2)).toFixed(1)} µs of the leader's CPU for a proposal`,
      );
    }
  });

await withCluster(4, async (nodes) => {
  await ask(await find(nodes, 'isMaster'), 'fill', STATE_MB);
  for (const node of nodes) await ask(node, 'catchUp').then(() => find([node], 'isQuiet'));
  await sleep(SETTLE_MS);
  const [leader, learner] = [await find(nodes, 'isMaster'), await find(nodes, 'votes', false)];
  const [before, fromMs] = [await ask<number>(learner, 'bytesRead'), performance.now()];
  await ask(leader, 'close');
  const tookMs = Math.round(performance.now() - fromMs);
  const bytes = (await ask<number>(learner, 'bytesRead')) - before;
  if (!(await ask(learner, 'votes'))) throw new Error('the vote has not moved');
  console.log(
    `with ${STATE_MB} MB, the leader has closed after ${tookMs} ms, and the new voter has read ${bytes} bytes`,
  );
});
