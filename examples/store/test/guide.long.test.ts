/** Runs the classes of the manual: in the testkit, and on a thread that ends while LMDB is open. */

import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, expect, test } from '@jest/globals';
import { freePorts } from '../../../test/support/ports.ts';

const folder = mkdtempSync(join(tmpdir(), 'gaios-store-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
symlinkSync(fileURLToPath(new URL('../node_modules', import.meta.url)), join(folder, 'node_modules'));

const guide = ['state-machines.md', 'reference/state-machines.md']
  .map((page) => readFileSync(new URL(`../../../docs/${page}`, import.meta.url), 'utf8'))
  .join('');
const codeOf = (file: string): string => new RegExp(`\`\`\`js\n(// ${file}\n[^]*?)\`\`\``).exec(guide)![1];
const testkit = (file: string): URL =>
  new URL(`../../../packages/typed/testkit/dist/${file}`, import.meta.url);

test.each([
  ['Lines', 'lines.mjs'],
  ['Words', 'words.mjs'],
  ['Total', 'total.mjs'],
])(
  '%s of the guide conforms, and loads checkpoints under faults',
  async (name, file) => {
    const check = `
    import assert from 'node:assert/strict';
    import { mkdtempSync } from 'node:fs';
    import { describe, it } from 'node:test';
    import { stateMachineConformance } from '${testkit('index.js').href}';
    import { simulate } from '${testkit('sim/index.js').href}';
    import { ${name} as Class } from './${file}';
    const make = () => new Class({ directory: mkdtempSync('store-') });
    const operations = ['tree', 'no word', 'leaf', '', 'tree', 'grüß\\ndich'].map((text) => Buffer.from(text));
    stateMachineConformance('${name}', { describe, it }, { make, operations, queries: ['tree'] });
    it('agrees under faults', async () => {
      const { smId } = make();
      const { failure } = await simulate({
        seed: 1, mix: 'checkpoints', nodes: 3, groups: 1, simulatedMs: 3_000, operationsPerSecond: 30,
        stateMachine: (groupIdx, nodeId, disk) => new Class({ directory: ['${name}', groupIdx, nodeId, disk].join('-') }),
        workload: { operation: (index) => ({ kind: 'propose', smId, values: ['a', 'b'].map((each) => Buffer.from(each + index)) }) },
      });
      assert.equal(failure, undefined, failure?.message);
    });`;
    writeFileSync(join(folder, file), codeOf(file));
    writeFileSync(join(folder, 'check.mjs'), check);
    const { stdout } = await promisify(execFile)(process.execPath, ['--test-reporter=tap', 'check.mjs'], {
      cwd: folder,
      timeout: 100_000,
    }).catch((error: { stdout: string }) => error);
    expect(stdout).toMatch(/# pass (?:[7-9]|1\d)\n# fail 0\n# cancelled 0\n/);
  },
  120_000,
);

test('the machine of the guide counts words on a thread, also after that thread has ended', async () => {
  const withExit =
    "const { query } = Words.prototype; Words.prototype.query = function (word) { return word === 'exit' ? process.exit(1) : query.call(this, word); };";
  const main = `
    import { Node } from 'gaios/engine';
    const nodes = [{ nodeId: 1, address: '127.0.0.1:${await freePorts(1)}' }];
    const threads = { module: new URL('./words.mjs', import.meta.url), count: 1 };
    const node = await Node.run({ nodeId: 1, nodes, dataDir: 'data', groupCount: 2, timeoutMs: 60_000, threads });
    const count = async (word) => (await node.propose(1, Buffer.from(word), 1)).result;
    console.log(await count('tree'), await count('no word'));
    await node.checkpoint(1);
    console.log(await count('tree'));
    console.log(await node.read(0, 1, 'exit').catch(({ code }) => code));
    let counted;
    while (counted === undefined) counted = await node.read(1, 1, 'tree').catch(() => new Promise((resolve) => setTimeout(resolve, 50)));
    console.log(counted.result, await count('tree'));
    await node.close();`;
  writeFileSync(join(folder, 'words.mjs'), codeOf('words.mjs') + withExit);
  writeFileSync(join(folder, 'main.mjs'), main);
  const { stdout } = await promisify(execFile)(process.execPath, ['main.mjs'], {
    cwd: folder,
    timeout: 100_000,
  });
  expect(stdout).toBe('1 invalid\n2\nUNAVAILABLE\n2 3\n');
}, 120_000);

test('the class of "Growing a service" takes over the rows of its first version, and moves them', async () => {
  // Only the published package has the entry `gaios/sqlite`.
  const sqlite = new URL('../../../packages/typed/sm-sqlite/dist/index.js', import.meta.url).href;
  const page = readFileSync(new URL('../../../docs/growing.md', import.meta.url), 'utf8');
  const main = `
    import { TestCluster } from '${testkit('cluster.js').href}';
    import { slotOfKey } from 'gaios/engine';
    import { SqliteStateMachine } from '${sqlite}';
    import { Words } from './growing.mjs';
    class First extends SqliteStateMachine {
      static groups = 4;
      smId = 1;
      migrations = ['CREATE TABLE words (word TEXT PRIMARY KEY, count INTEGER NOT NULL) STRICT'];
      apply(db, value) {
        db.run('INSERT INTO words (word, count) VALUES (?, 1) ON CONFLICT DO UPDATE SET count = count + 1', Buffer.from(value).toString());
      }
    }
    let Class = First;
    const made = [];
    const stateMachines = (groupIdx, nodeId) => (made.push(new Class({ directory: 'growing-' + groupIdx })), made.slice(-1));
    const cluster = await TestCluster.start({ voters: 1, groupCount: 5, stateMachines });
    const words = [''];
    for (let at = 0; words.length < 600; at++) if (slotOfKey('ü' + at, 4) === slotOfKey('', 4)) words.push('ü' + at);
    const all = (call) => cluster.complete(Promise.all(words.map((key) => call(cluster.node(1).stateMachine(1, { key }), key))));
    const count = () => all((handle, word) => handle.propose(Buffer.from(word)));
    await count();
    await cluster.stop(1);
    for (const machine of made.splice(0)) machine.close();
    Class = Words;
    await cluster.restart(1);
    await cluster.advance(10_000);
    await cluster.complete(cluster.node(1).moveSlot(1, slotOfKey('', 4), 4));
    console.log(new Set(await count()), new Set(await all((handle, word) => handle.read(word))));
    await cluster.close();`;
  writeFileSync(
    join(folder, 'growing.mjs'),
    /```js\n(\/\/ words.mjs\n[^]*?)```/.exec(page)![1].replace('gaios/sqlite', sqlite),
  );
  writeFileSync(join(folder, 'grow.mjs'), main);
  const { stdout } = await promisify(execFile)(process.execPath, ['grow.mjs'], {
    cwd: folder,
    timeout: 100_000,
  });
  expect(stdout).toBe('Set(1) { 2 } Set(1) { 2 }\n');
}, 120_000);
