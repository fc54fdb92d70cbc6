/** Runs the built example as processes, and kills them at random moments, during a copy, and during a load. */

import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { randomBytes, randomInt } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, watch } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from '@jest/globals';
import { freePorts } from '../../../test/support/ports.ts';
import { share } from '../../../test/support/share.ts';
import { groupOf, GROUPS } from '../src/operations.ts';

const MAIN = fileURLToPath(new URL('../dist/main.js', import.meta.url));
const root = mkdtempSync(join(tmpdir(), 'gaios-store-'));
const basePort = await freePorts(5);

interface Answer {
  readonly error?: string;
  readonly version?: number;
  readonly value?: string;
}

class StoreNode {
  stderr = '';
  readonly nodeId: number;
  #child!: ChildProcessWithoutNullStreams;
  #waiting: ((answer: Answer) => void)[] = [];
  #closed!: Promise<unknown>;

  constructor(nodeId: number) {
    this.nodeId = nodeId;
    this.start();
  }

  start() {
    const child = spawn(process.execPath, [
      MAIN,
      `${this.nodeId}`,
      join(root, `${this.nodeId}`),
      `${basePort}`,
    ]);
    const waiting: ((answer: Answer) => void)[] = [];
    [this.#child, this.#waiting, this.#closed] = [child, waiting, once(child, 'close')];
    child.stdin.on('error', () => {});
    child.stderr.on('data', (text) => (this.stderr += text));
    createInterface({ input: child.stdout }).on('line', (line) => waiting.shift()?.(JSON.parse(line)));
  }

  ask(line: string): Promise<Answer> {
    this.#child.stdin.write(`${line}\n`);
    const answered = new Promise<Answer>((resolve) => this.#waiting.push(resolve));
    return Promise.race([answered, this.#closed.then(() => ({ error: 'the process has ended' }))]);
  }

  async insist(line: string): Promise<Answer> {
    for (let attempt = 1; ; attempt++) {
      const answer = await this.ask(line);
      if (answer.error === undefined) return answer;
      if (attempt === 20)
        throw new Error(`node ${this.nodeId}, ${line.slice(0, 40)}: ${answer.error}\n${this.stderr}`);
      await sleep(500);
    }
  }

  async kill() {
    this.#child.kill('SIGKILL');
    await this.#closed;
  }

  /** Kills the process as soon as this folder appears beside a store. Returns whether the folder was still there then. */
  async killAt(name: 'copy' | 'incoming', cause: () => unknown): Promise<boolean> {
    const folders = Array.from({ length: GROUPS }, (_, groupIdx) =>
      join(root, `${this.nodeId}`, 'machines', `${groupIdx}-0`, `group-${groupIdx}-sm-1`),
    );
    while (!folders.every((folder) => existsSync(folder))) await sleep(20);
    const isThere = () => folders.some((folder) => existsSync(join(folder, name)));
    const watchers = folders.map((folder) => watch(folder, () => isThere() && this.#child.kill('SIGKILL')));
    cause();
    await this.#closed;
    for (const watcher of watchers) watcher.close();
    return isThere();
  }

  async stop() {
    this.#child.stdin.end();
    await this.#closed;
    return this.#child.exitCode;
  }
}

const nodes: StoreNode[] = [];
afterAll(async () => {
  await Promise.all(nodes.map((node) => node.kill()));
  rmSync(root, { recursive: true, force: true });
});

test('every write is applied once, through kills and a join by checkpoint', async () => {
  nodes.push(...[1, 2, 3].map((nodeId) => new StoreNode(nodeId)));
  const [first, second] = nodes as [StoreNode, StoreNode];
  const keys = Array.from({ length: 48 }, (_, number) => `key-${number}`);
  expect(new Set(keys.map(groupOf)).size).toBe(GROUPS);
  for (const key of keys) await first.insist(`get ${key}`);
  expect(await first.ask('put color red')).toEqual({ status: 'ok', version: 1 });
  expect(await second.insist('put color blue 0')).toEqual({ status: 'conflict', version: 1 });

  // A version counts the writes to its key, so a write that is lost or repeated shows in it.
  const counts = new Map(keys.map((key) => [key, { acknowledged: 0, sent: 0 }]));
  const put = async (node: StoreNode, key: string) => {
    const count = counts.get(key)!;
    count.sent++;
    const { error } = await node.ask(`put ${key} ${randomBytes(30_000).toString('hex')}`);
    if (error === undefined) count.acknowledged++;
    else await sleep(200);
  };
  for (const key of keys) await put(first, key);
  const writing = new AbortController();
  const writers = nodes.map(async (node) => {
    while (!writing.signal.aborted) await put(node, keys[randomInt(keys.length)]).then(() => sleep(20));
  });
  const restart = async (node: StoreNode) => {
    node.start();
    await node.insist('get color');
  };

  for (let round = 0; round < share(2, 10); round++) {
    await sleep(randomInt(700));
    const node = nodes[randomInt(3)];
    await node.kill();
    await restart(node);
  }
  for (let wasCopying = false; !wasCopying;) {
    wasCopying = await second.killAt('copy', () => first.insist('checkpoint').catch(() => {}));
    await restart(second);
  }
  writing.abort();
  await Promise.all(writers);

  await first.insist('checkpoint');
  await sleep(2_000);
  const fourth = new StoreNode(4);
  nodes.push(fourth);
  // The folder `incoming` shows that the node joins by checkpoint. Its output need not say so: the next process may
  // finish the loads before `Node.run` resolves, and so before the example listens for events.
  let added: Promise<Answer> | undefined;
  for (let wasLoading = false; !wasLoading;) {
    wasLoading = await fourth.killAt('incoming', () => (added ??= first.insist('add 4')));
    fourth.start();
  }
  await added;
  await first.insist('checkpoint');

  for (const [key, { acknowledged, sent }] of counts) {
    const [one, ...others] = await Promise.all(nodes.map((node) => node.insist(`get ${key}`)));
    expect(one.version).toBeGreaterThanOrEqual(acknowledged);
    expect(one.version).toBeLessThanOrEqual(sent);
    for (const other of others) expect(other).toEqual(one);
  }
  expect(first.stderr).toMatch(/group 7: master \d[^]*group 7: 4 members/);
  for (const node of nodes) expect(node.stderr).not.toMatch(/differ/);
  expect(await Promise.all(nodes.map((node) => node.stop()))).toEqual([0, 0, 0, 0]);
}, 300_000);
