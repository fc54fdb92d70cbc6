/** Runs the machine of docs/stores.md as docs/threads.md says, and ends its thread while LMDB is open. */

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

test('the machine of the guide counts words on a thread, also after that thread has ended', async () => {
  const guide = readFileSync(new URL('../../../docs/stores.md', import.meta.url), 'utf8');
  const [, words] = /```js\n([^]*?)```/.exec(guide)!;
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
  symlinkSync(fileURLToPath(new URL('../node_modules', import.meta.url)), join(folder, 'node_modules'));
  writeFileSync(join(folder, 'words.mjs'), words + withExit);
  writeFileSync(join(folder, 'main.mjs'), main);
  const { stdout } = await promisify(execFile)(process.execPath, ['main.mjs'], {
    cwd: folder,
    timeout: 100_000,
  });
  expect(stdout).toBe('1 invalid\n2\nUNAVAILABLE\n2 3\n');
}, 120_000);
