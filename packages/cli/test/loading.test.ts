/** What the command loads. The processes need a build. */

import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { Command } from 'commander';
import { LockMachine, MapMachine, QueueMachine } from '@gaios/recipes';
import { commandNames, loadCommands } from '../src/commands.ts';
import type { CliIo } from '../src/io.ts';
import { RECIPE_IDS } from '../src/machine/report.ts';
import { GAIOS } from './server-process.ts';
import { gaios } from './support.ts';

/** Prints the URL of each module that the process has loaded. */
const TRACE = `import { Session } from 'node:inspector';
  process.on('exit', () => {
    const session = new Session();
    session.connect();
    session.on('Debugger.scriptParsed', ({ params }) => console.log(params.url));
    session.post('Debugger.enable');
  });`;

const packagesLoadedBy = (...args: string[]): string[] => {
  const [node, main] = GAIOS;
  const flags = ['--import', `data:text/javascript,${encodeURIComponent(TRACE)}`];
  const out = execFileSync(node, [...flags, main, ...args], { encoding: 'utf8' });
  const names = out.matchAll(/^file:.*\/(?:node_modules\/(?!\.)([^/]+)\/|([^/]+)\/dist\/)/gm);
  return [...new Set(Array.from(names, ([, library, own]) => library ?? own))].toSorted();
};

test.each(['status', 'ready', 'top', 'member', 'master', 'drain', 'purge', 'call'])(
  'gaios %s loads neither the engine nor any machine',
  (name) => expect(packagesLoadedBy(name, '--help')).toEqual(['cli', 'commander', 'operations', 'sm-base']),
);

test.each(['serve', 'checkpoint'])('gaios %s does not load age until it is needed', (name) => {
  const loaded = packagesLoadedBy(name, '--help');
  expect([loaded.includes('operations'), loaded.includes('age-encryption')]).toEqual([true, false]);
});

test('each row of the table declares the command of its name', async () => {
  for (const name of commandNames) {
    const program = new Command();
    for (const register of await loadCommands([name])) register(program, { env: {} } as CliIo);
    expect(program.commands.map((each) => each.name())).toEqual([name]);
  }
});

test('the help and the suggestions know all commands', async () => {
  const { out } = await gaios(['--help']);
  for (const name of commandNames) expect(out).toContain(`\n  ${name} `);
  expect(out).toMatch(/\nDevelop and run:\n {2}init .*\nWatch a cluster:\n {2}status .*\nHelp:\n {2}help /s);
  expect(out).not.toMatch(/^Commands:|this machine/m);
  expect((await gaios(['stats'])).err).toContain('Did you mean status?');
  expect((await gaios(['constructor'])).err).toContain("unknown command 'constructor'");
});

test('the command knows the ids of the recipes', () => {
  const classes = [LockMachine, MapMachine, QueueMachine];
  expect(RECIPE_IDS).toEqual(Object.fromEntries(classes.map(({ name, smId }) => [name, smId])));
});
