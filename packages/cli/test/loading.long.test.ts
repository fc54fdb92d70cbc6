/** What the command and a node load. The processes need a build. */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from '@jest/globals';
import { Command } from 'commander';
import { buildSync } from 'esbuild';
import { LockMachine, MapMachine, QueueMachine } from '@gaios/recipes';
import { commandNames, loadCommands } from '../../cli-base/src/commands.ts';
import type { CliIo } from '../../cli-base/src/io.ts';
import { RECIPE_IDS } from '../../cli-base/src/machine/report.ts';
import { GAIOS } from '@gaios/test-harness/server-process';
import { gaios } from '@gaios/test-harness/command';

const CLI = fileURLToPath(new URL('..', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'gaios-loading-'));
afterAll(() => rmSync(folder, { recursive: true }));

const TRACE_FILE = join(folder, 'trace');

/** Writes the URL of each module that the process has loaded into a file. At the exit, a full pipe would lose lines. */
const TRACE = `import { writeFileSync } from 'node:fs';
  import { Session } from 'node:inspector';
  process.on('exit', () => {
    const [session, urls] = [new Session(), []];
    session.connect();
    session.on('Debugger.scriptParsed', ({ params }) => urls.push(params.url));
    session.post('Debugger.enable');
    writeFileSync(${JSON.stringify(TRACE_FILE)}, ['', ...urls, ''].join('\\n'));
  });`;

const traceOf = (args: string[]): string => {
  const flags = ['--import', `data:text/javascript,${encodeURIComponent(TRACE)}`];
  rmSync(TRACE_FILE, { force: true });
  execFileSync(process.execPath, [...flags, ...args], { cwd: CLI });
  return readFileSync(TRACE_FILE, 'utf8');
};

const packagesIn = (trace: string): string[] => {
  const names = trace.matchAll(/^file:.*\/(?:node_modules\/(?!\.)([^/]+)\/|([^/]+)\/dist\/)/gm);
  return [...new Set(Array.from(names, ([, library, own]) => library ?? own))].toSorted();
};

const packagesLoadedBy = (...args: string[]): string[] => packagesIn(traceOf([GAIOS[1], ...args]));

test.each(['status', 'ready', 'top', 'member', 'master', 'purge', 'call'])(
  'gaios %s loads neither the engine nor any machine',
  (name) =>
    expect(packagesLoadedBy(name, '--help')).toEqual([
      'backups',
      'cli',
      'cli-base',
      'commander',
      // Only the table of the typed commands.
      'commands',
      'operations',
      'sm-base',
      // Only its encryption with a secret. `ws` would be in this list.
      'transport-ws',
    ]),
);

test.each(['watch', 'map', 'queue', 'lock'])('gaios %s loads the client, and not the engine', (name) => {
  const loaded = packagesLoadedBy(name, '--help');
  expect([loaded.includes('client-base'), loaded.includes('engine')]).toEqual([true, false]);
});

test('gaios drain loads only the placement besides', () => {
  const trace = traceOf([GAIOS[1], 'drain', '--help']);
  expect(packagesIn(trace)).toEqual([
    'autopilot',
    'backups',
    'cli',
    'cli-base',
    'commander',
    'commands',
    'operations',
    'sm-base',
    'transport-ws',
  ]);
});

test.each(['serve', 'checkpoint'])('gaios %s does not load age until it is needed', (name) => {
  const loaded = packagesLoadedBy(name, '--help');
  expect([loaded.includes('backups'), loaded.includes('age-encryption')]).toEqual([true, false]);
});

test('a plain node loads no YAML, age, undici or web streams', () => {
  const program = `import { Node, StateMachine } from 'gaios/engine';
    class Idle extends StateMachine { smId = 1; execute() {} }
    const node = await Node.run({
      nodeId: 1,
      nodes: [{ nodeId: 1, address: '127.0.0.1:0' }],
      dataDir: ${JSON.stringify(join(folder, 'data'))},
      stateMachines: () => [new Idle()],
    });
    await node.close();`;
  const trace = traceOf(['--input-type=module', '--eval', program]);
  expect(packagesIn(trace)).toContain('ws');
  expect(trace).toContain('\nnode:http\n');
  expect(trace.match(/node_modules\/(yaml|age-encryption)\/|deps\/undici|webstreams\/readable/)).toBeNull();
});

test('gaios serve loads no YAML or undici', () => {
  expect(traceOf([GAIOS[1], 'serve', '--help']).match(/node_modules\/yaml\/|deps\/undici/)).toBeNull();
});

test('a bundle contains YAML, although that is loaded late', () => {
  const outfile = join(folder, 'bundle.cjs');
  const contents = `import { fileEntries } from '../operations/src/config/file.ts';
    console.log(fileEntries('gaios.yaml', console.log)[0].written);`;
  const stdin = { contents, resolveDir: CLI };
  buildSync({
    stdin,
    outfile,
    bundle: true,
    platform: 'node',
    conditions: ['@gaios/source'],
    logLevel: 'error',
  });
  writeFileSync(join(folder, 'gaios.yaml'), 'clusterName: shop');
  expect(execFileSync(process.execPath, [outfile], { encoding: 'utf8', cwd: folder, env: {} })).toBe(
    'shop\n',
  );
});

test('each row of the table declares the command of its name', async () => {
  for (const name of commandNames()) {
    const program = new Command();
    for (const register of await loadCommands([name])) register(program, { env: {} } as CliIo);
    expect(program.commands.map((each) => each.name())).toEqual([name]);
  }
});

test('the help and the suggestions know all commands', async () => {
  const { out } = await gaios(['--help']);
  for (const name of commandNames()) expect(out).toContain(`\n  ${name} `);
  expect(out).toMatch(/\nDevelop and run:\n {2}init .*\nWatch a cluster:\n {2}status .*\nHelp:\n {2}help /s);
  expect(out).not.toMatch(/^Commands:|this machine/m);
  expect((await gaios(['stats'])).err).toContain('Did you mean status?');
  expect((await gaios(['constructor'])).err).toContain("unknown command 'constructor'");
});

test('the command knows the ids of the recipes', () => {
  const classes = [LockMachine, MapMachine, QueueMachine];
  expect(RECIPE_IDS).toEqual(Object.fromEntries(classes.map(({ name, smId }) => [name, smId])));
});
