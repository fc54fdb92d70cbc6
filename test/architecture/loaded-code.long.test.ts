/** Which code a process loads that runs a node from `gaios/engine`, or with `gaios serve`. Needs a build. */

import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { expect, test } from '@jest/globals';
import { directory } from '@gaios/test-harness/temporary-folder';
import { freePorts } from '../support/ports.ts';
import { root } from './workspace.ts';

const urlOf = (path: string): string => JSON.stringify(pathToFileURL(join(root, 'packages', path)));

const IMPORTS = `import { Session } from 'node:inspector';
  import { Node, StateMachine } from ${urlOf('node/dist/engine.js')};`;

/** Prints `result`, and the URLs of all that the process has loaded. */
const REPORT = `const [session, urls] = [new Session(), []];
  session.connect();
  session.on('Debugger.scriptParsed', ({ params }) => urls.push(params.url));
  session.post('Debugger.enable');
  session.disconnect();
  console.log(JSON.stringify({ result, urls }));`;

interface Report {
  readonly result: unknown;
  readonly files: string[];
}

const reportOf = (args: readonly string[]): Report => {
  const printed = execFileSync(process.execPath, args, { encoding: 'utf8', timeout: 60_000 });
  const { result, urls } = JSON.parse(printed.split('\n').find((line) => line.includes('"urls":')));
  return { result, files: urls.filter((url) => url.startsWith('file:')).map((url) => fileURLToPath(url)) };
};

/** Runs `body`, which gets the `options` of a single node. Returns what it has returned, and the files that were loaded. */
const runProgram = async (body: string): Promise<Report> => {
  const port = await freePorts(2);
  const nodes = [{ nodeId: 1, address: `127.0.0.1:${port}` }];
  const clients = { address: `127.0.0.1:${port + 1}`, token: 'a token for the test of loaded code' };
  const program = `
    ${IMPORTS}
    const options = ${JSON.stringify({ nodeId: 1, nodes, dataDir: join(directory, 'data'), clients })};
    const importRecipes = () => import(${urlOf('typed/recipes/dist/index.js')});
    class Length extends StateMachine {
      smId = 1;
      execute(value) { return value.length; }
    }
    const result = await (async () => { ${body} })();
    ${REPORT}`;
  return reportOf(['--input-type=module', '--eval', program]);
};

/** Runs `gaios serve` on a module with `exports`, until `call` has resolved on its `node`. */
const serveModule = async (file: string, exports: string, call: string): Promise<Report> => {
  const module = join(directory, file);
  writeFileSync(
    module,
    `${IMPORTS}
    ${exports}
    export const start = async (node) => {
      const result = await ${call};
      ${REPORT}
      process.kill(process.pid, 'SIGTERM');
    };`,
  );
  const flags = ['--node-id', '1', '--nodes', `1=127.0.0.1:${await freePorts(1)}`];
  const command = join(root, 'packages/cli/dist/main.js');
  return reportOf([command, 'serve', module, ...flags, '--data-dir', join(directory, 'data')]);
};

const librariesIn = (files: readonly string[]): string[] => [
  ...new Set(
    files.flatMap(
      (file) => /\/node_modules\/(aws4fetch|croner|esbuild|modern-tar|yaml)\//.exec(file)?.[1] ?? [],
    ),
  ),
];

const TYPED = `${root}packages/typed/`;
const OF_MACHINES = /^(MachineReplica|Definition|\w+Machine|Locks|Queue|ReplicatedMap)$/;

const typedFilesIn = (files: readonly string[]): string[] => files.filter((file) => file.startsWith(TYPED));

const typedPackagesIn = (files: readonly string[]): string[] =>
  [...new Set(typedFilesIn(files).map((file) => file.slice(TYPED.length).split('/')[0]))].toSorted();

/** CI bundles the build, so the code says more than the names of the files. */
const typedCodeIn = (files: readonly string[]): string =>
  typedFilesIn(files)
    .map((file) => readFileSync(file, 'utf8'))
    .join('\n');

const typedClassesIn = (files: readonly string[]): string[] =>
  [...typedCodeIn(files).matchAll(/\bclass (?!extends)(\w+)|\b(\w+) = class\b/g)].map(
    ([, declared, assigned]) => declared ?? assigned,
  );

test('a node with only StateMachines loads of packages/typed just the handles, and no optional library', async () => {
  const { result, files } = await runProgram(`
    const node = await Node.run({ ...options, stateMachines: () => [new Length()] });
    return node.stateMachine(1).propose(new Uint8Array(3)).finally(() => node.close());`);
  expect(result).toBe(3);
  expect(librariesIn(files)).toEqual([]);
  expect(typedPackagesIn(files)).toEqual(['machine', 'recipes']);
  expect(typedClassesIn(files)).toContain('MachineHandles');
  expect(typedClassesIn(files).filter((name) => OF_MACHINES.test(name))).toEqual([]);
});

const LENGTH = `export class Length extends StateMachine {
  smId = 1;
  execute(value) { return value.length; }
}`;

test.each([
  ['plain.mjs', []],
  ['plain.mts', ['esbuild']],
])(
  'gaios serve of %s with only StateMachines loads no typed machine, and the libraries %j',
  async (file, libraries) => {
    const { result, files } = await serveModule(
      file,
      LENGTH,
      'node.stateMachine(1).propose(new Uint8Array(3))',
    );
    expect(result).toBe(3);
    expect(librariesIn(files)).toEqual(libraries);
    // It adds the table of the typed commands, the hooks for imports, and the note of the built-ins.
    expect(typedPackagesIn(files)).toEqual(['commands', 'machine', 'recipes', 'releases']);
    expect(typedClassesIn(files).filter((name) => OF_MACHINES.test(name))).toEqual([]);
    expect(typedCodeIn(files)).not.toMatch(/\b(buildRelease|releaseLoader|checkRelease) =/);
  },
);

test('gaios serve loads typed machines if the module exports one', async () => {
  const { result, files } = await serveModule(
    'typed.mjs',
    `import { ReplicatedMap } from ${urlOf('typed/recipes/dist/index.js')};
    export { MapMachine } from ${urlOf('typed/recipes/dist/index.js')};`,
    `new ReplicatedMap(node).set('color', 'red').then(() => new ReplicatedMap(node).get('color'))`,
  );
  expect(result).toMatchObject({ value: 'red' });
  expect(typedClassesIn(files)).toEqual(expect.arrayContaining(['MachineReplica', 'MapMachine']));
  expect(typedCodeIn(files)).toMatch(/\bbuildRelease =/);
});

test('gaios serve warns of a built-in that the module has changed before any typed machine was loaded', () => {
  const [machines, server] = [join(directory, 'machines.mjs'), join(directory, 'server.mjs')];
  writeFileSync(
    machines,
    `import { StrictMachine } from 'gaios';
    export class Empty extends StrictMachine { static smId = 1; state = {}; }`,
  );
  writeFileSync(
    server,
    `Object.defineProperty(Array.prototype, 'last', { value() {} });
    export const machines = new URL('./machines.mjs', import.meta.url);`,
  );
  const flags = ['--node-id', '1', '--nodes', '1=127.0.0.1:7100', '--data-dir', join(directory, 'data')];
  const args = [join(root, 'packages/cli/dist/main.js'), 'serve', server, ...flags, '--check'];
  expect(spawnSync(process.execPath, args, { encoding: 'utf8' }).stderr).toContain(
    'changes Array.prototype.last',
  );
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
  expect(result).toContain("Import its class, or 'gaios', at the top of your program or server module");
});
