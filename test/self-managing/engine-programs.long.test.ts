/** The programs on the engine run with `discover`: on five nodes, on three again, and after all disks were replaced. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, afterEach, expect, test } from '@jest/globals';
import { echo, startNode as startEcho } from '../../examples/echo/src/echo.ts';
import { obey, startNode as startElection } from '../../examples/election/src/election.ts';
import { RespClient } from '../../examples/kv/test/support/resp-client.ts';
import { codeBlocks, freePorts as manualPorts, root } from '../install/project.ts';
import { freePorts } from '../support/ports.ts';

const folder = mkdtempSync(join(tmpdir(), 'gaios-engine-programs-'));
const newFolder = () => mkdtempSync(join(folder, 'node-'));
const children = [];
afterEach(() => children.splice(0).forEach((child) => child.kill('SIGKILL')));
afterAll(() => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }));

/** Resolves at the program's first line of output. */
const run = async (...args) => {
  const child = spawn(process.execPath, args, { cwd: newFolder(), stdio: ['ignore', 'pipe', 'pipe'] });
  children.push(child);
  let errors = '';
  child.stderr.on('data', (text) => (errors += text));
  const ended = once(child, 'close');
  await Promise.race([
    once(createInterface({ input: child.stdout }), 'line'),
    ended.then(() => Promise.reject(new Error(errors))),
  ]);
  return { close: async () => expect(child.kill('SIGTERM') && (await ended)).toEqual([0, null]) };
};

/** `start` gets the numbers 0 to 4, and uses an empty folder each time. Returns what `call` gave on every node at each stage. */
const play = async (start, call) => {
  const nodes = await Promise.all([0, 1, 2].map(start));
  const results = [];
  const callAll = async () => {
    for (const [number, node] of nodes.entries()) results.push(await call(number, node));
  };
  await callAll();
  nodes.push(...(await Promise.all([3, 4].map(start))));
  await callAll();
  await Promise.all(nodes.splice(3).map((node) => node.close()));
  for (const number of [0, 1, 2]) {
    await nodes[number].close();
    nodes[number] = await start(number);
  }
  await callAll();
  await Promise.all(nodes.map((node) => node.close()));
  return results;
};

const COUNTS = Array.from({ length: 3 + 5 + 3 }, (_, at) => at + 1);

test('the replicas of the guide count, and push each change to the users of another one', async () => {
  const withPorts = await manualPorts();
  symlinkSync(join(root, 'examples/echo/node_modules'), join(folder, 'node_modules'));
  for (const block of codeBlocks('docs/engine.md', 'js'))
    writeFileSync(join(folder, /^\/\/ (\w+\.mjs)/.exec(block)[1]), withPorts(block));
  const ask = (number, init) => fetch(withPorts(`http://127.0.0.1:${7200 + number}/1`), init);
  const results = await play(
    (number) => run(join(folder, 'replica.mjs'), number),
    async (number) => {
      const { body } = await ask(number);
      const count = await (await ask((number + 1) % 3, { method: 'POST', body: '1' })).text();
      for await (const bytes of body) if (Buffer.from(bytes).toString().endsWith(count)) return Number(count);
      return undefined;
    },
  );
  expect(results).toEqual(COUNTS);
}, 300_000);

test('the key-value store keeps its keys', async () => {
  const port = await freePorts(15);
  const addressOf = (number) => `127.0.0.1:${port + number}`;
  const results = await play(
    (number) =>
      run(
        join(root, 'examples/kv/dist/main.js'),
        ...`serve --discover ${[0, 1, 2].map(addressOf).join()} --address ${addressOf(number)} --groups 4 --data-dir data`.split(
          ' ',
        ),
        ...`--resp-port ${port + 5 + number} --admin-port ${port + 10 + number} --timeout-ms 30000`.split(
          ' ',
        ),
      ),
    async (number) => (await (await RespClient.open(port + 5 + number)).send('INCR', 'visits')).value,
  );
  expect(results.map(Number)).toEqual(COUNTS);
}, 300_000);

test('echo answers through its SMCtx', async () => {
  const options = { firstPort: await freePorts(5), discovers: true, say: () => {} };
  const results = await play(
    (number) => startEcho(number + 1, { ...options, dataDir: newFolder() }),
    async (_, node) => (await echo(node, 'grüß dich')).result,
  );
  expect(results).toEqual(COUNTS.map(() => 'grüß dich'));
}, 300_000);

test('each node of the election knows the master of each group', async () => {
  const options = { firstPort: await freePorts(5), discovers: true, say: () => {} };
  const results = await play(
    (number) => startElection({ ...options, nodeId: number + 1, dataDir: newFolder() }),
    async (_, node) => {
      for (const groupIdx of [0, 1, 2]) await node.waitFor({ groupIdx, master: true }, { timeoutMs: 30_000 });
      return new Promise((resolve) => void obey(node, 'who', resolve));
    },
  );
  expect(results).toEqual(COUNTS.map(() => expect.stringMatching(/group 2: node \d/)));
}, 300_000);
