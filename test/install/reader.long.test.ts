/** A reader is a program of its own, which a node must find in the assembled package, too. */

import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { assembleCode } from '../../scripts/assemble.mjs';
import { root } from '../../scripts/workspace.mjs';
import { freePort } from '../support/ports.ts';

const folder = mkdtempSync(join(tmpdir(), 'gaios-reader-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const MACHINES = `
import { StrictSqliteMachine } from 'gaios/sqlite';
export class Pids extends StrictSqliteMachine {
  static smId = 1;
  migrations = [];
  parent = this.view(() => process.ppid, { reader: true });
}`;

const SERVER = `
import { Node } from 'gaios';
import { Pids } from './machines.mjs';
const nodes = [{ nodeId: 1, address: '127.0.0.1:' + process.argv[2] }];
const machines = new URL('machines.mjs', import.meta.url);
const node = await Node.run({ nodeId: 1, nodes, machines, dataDir: 'data', timeoutMs: 60_000 });
console.log((await node.machine(Pids).parent()) === process.pid ? 'in a reader' : 'on the node');
await node.close();`;

test('a view runs in a reader, and the program ends by itself', async () => {
  const gaios = join(folder, 'node_modules/gaios');
  await assembleCode(join(gaios, 'dist'));
  cpSync(join(root, 'package.json'), join(gaios, 'package.json'));
  symlinkSync(join(root, 'node_modules'), join(gaios, 'node_modules'));
  writeFileSync(join(folder, 'machines.mjs'), MACHINES);
  writeFileSync(join(folder, 'server.mjs'), SERVER);
  const options = { cwd: folder, encoding: 'utf8', timeout: 50_000 } as const;
  expect(execFileSync(process.execPath, ['server.mjs', `${await freePort()}`], options)).toBe(
    'in a reader\n',
  );
}, 120_000);
