/** Which code a process loads that runs a node from `gaios/engine`. Needs a build. */

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { expect, test } from '@jest/globals';
import { directory } from '@gaios/test-harness/temporary-folder';
import { freePorts } from '../support/ports.ts';
import { root } from './workspace.ts';

const urlOf = (path: string): string => JSON.stringify(pathToFileURL(join(root, 'packages', path)));

/** Runs `body`, which gets the `options` of a single node. Returns what it has returned, and the files that were loaded. */
const runProgram = async (body: string): Promise<{ result: unknown; files: string[] }> => {
  const port = await freePorts(2);
  const nodes = [{ nodeId: 1, address: `127.0.0.1:${port}` }];
  const clients = { address: `127.0.0.1:${port + 1}`, token: 'a token for the test of loaded code' };
  const program = `
    import { Session } from 'node:inspector';
    import { Node, StateMachine } from ${urlOf('node/dist/engine.js')};
    const options = ${JSON.stringify({ nodeId: 1, nodes, dataDir: join(directory, 'data'), clients })};
    const importRecipes = () => import(${urlOf('typed/recipes/dist/index.js')});
    class Length extends StateMachine {
      smId = 1;
      execute(value) { return value.length; }
    }
    const result = await (async () => { ${body} })();
    const [session, urls] = [new Session(), []];
    session.connect();
    session.on('Debugger.scriptParsed', ({ params }) => urls.push(params.url));
    session.post('Debugger.enable');
    session.disconnect();
    console.log(JSON.stringify({ result, urls }));`;
  const args = ['--input-type=module', '--eval', program];
  const { result, urls } = JSON.parse(
    execFileSync(process.execPath, args, { encoding: 'utf8', timeout: 60_000 }),
  );
  return { result, files: urls.filter((url) => url.startsWith('file:')).map((url) => fileURLToPath(url)) };
};

const librariesIn = (files: readonly string[]): string[] => [
  ...new Set(
    files.flatMap(
      (file) => /\/node_modules\/(aws4fetch|croner|esbuild|modern-tar|yaml)\//.exec(file)?.[1] ?? [],
    ),
  ),
];

test('a node with only StateMachines loads of packages/typed just the handles, and no optional library', async () => {
  const { result, files } = await runProgram(`
    const node = await Node.run({ ...options, stateMachines: () => [new Length()] });
    return node.stateMachine(1).propose(new Uint8Array(3)).finally(() => node.close());`);
  expect(result).toBe(3);
  expect(librariesIn(files)).toEqual([]);
  const typed = files.filter((file) => file.startsWith(`${root}packages/typed/`));
  expect(typed.filter((file) => !/\/typed\/(machine|recipes)\//.test(file))).toEqual([]);
  // CI bundles the build, so the classes say more than the names of the files.
  const code = typed.map((file) => readFileSync(file, 'utf8')).join('\n');
  const classes = [...code.matchAll(/\bclass (?!extends)(\w+)|\b(\w+) = class\b/g)].map(
    ([, declared, assigned]) => declared ?? assigned,
  );
  expect(classes).toContain('MachineHandles');
  const ofMachines = /^(MachineReplica|Definition|\w+Machine|Locks|Queue|ReplicatedMap)$/;
  expect(classes.filter((name) => ofMachines.test(name))).toEqual([]);
});

test('a node with the option `backups` loads the libraries for S3 and tar at its start', async () => {
  const { files } = await runProgram(`
    const backups = { to: ${JSON.stringify(join(directory, 'backups'))} };
    const node = await Node.run({ ...options, backups, stateMachines: () => [new Length()] });
    await node.close();`);
  expect(librariesIn(files).toSorted()).toEqual(['aws4fetch', 'modern-tar']);
});

test('a node runs a typed machine whose class was imported before its start', async () => {
  const { result } = await runProgram(`
    const { MapMachine, ReplicatedMap } = await importRecipes();
    const node = await Node.run({ ...options, stateMachines: () => [new MapMachine()] });
    const map = new ReplicatedMap(node);
    await map.set('color', 'red');
    return map.get('color').finally(() => node.close());`);
  expect(result).toMatchObject({ value: 'red' });
});

test('a node refuses a typed machine if no typed class was loaded at its start, and says what to do', async () => {
  const { result } = await runProgram(`
    const node = await Node.run({ ...options, stateMachines: () => [new Length()] });
    const { MapMachine } = await importRecipes();
    try {
      node.addStateMachine(0, new MapMachine());
    } catch (error) {
      return error.message;
    } finally {
      await node.close();
    }`);
  expect(result).toContain("Import its class, or 'gaios', before you call Node.run");
});
