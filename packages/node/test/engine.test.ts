/** `gaios/engine` is a part of `gaios`, and docs/phxpaxos.md names only what it has. */

import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import * as gaios from 'gaios';
import * as engine from 'gaios/engine';

const read = (path) => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');

test('its exports are those of gaios, and no copies', () => {
  expect(Object.keys(engine)).toEqual(
    expect.arrayContaining(['Node', 'SMCtx', 'SMFac', 'StateMachine', 'groupOfKey', 'readOptions']),
  );
  expect(Object.entries(engine).filter(([name, value]) => value !== Reflect.get(gaios, name))).toEqual([]);
});

test('it has no machine class, and nothing that is deprecated', () => {
  expect(
    Object.keys(engine)
      .filter((name) => name.endsWith('Machine') && /^[A-Z]/.test(name))
      .toSorted(),
  ).toEqual(['FolderStateMachine', 'KeyedStateMachine', 'SnapshotStateMachine', 'StateMachine']);
});

/** `npm test` checks that this report of the exports is up to date. */
const report = read('api/gaios.engine.txt');
const declarationOf = (name) => new RegExp(`^export [\\w ]+ ${name}\\b[^]*?^}`, 'm').exec(report)[0];
const hasMember = (owner) => (name) => new RegExp(`^  (\\w+ )*${name}[?(:<]`, 'm').test(declarationOf(owner));

test.each([
  ['Classes', (name) => new RegExp(`^export (\\w+ )+${name}\\b`, 'm').test(report)],
  ['Options', hasMember('NodeOptions')],
  ['Methods of Node', hasMember('Node')],
  ['Methods of StateMachine', hasMember('StateMachine')],
  ['Return codes', (name) => name in engine.errorCodes],
])('the names under "%s" on the page about phxpaxos exist', (heading, exists) => {
  const table = read('docs/phxpaxos.md').split(`## ${heading}\n\n`)[1].split('\n\n')[0].trim();
  const names = table.split('\n').flatMap((row) => row.split('|')[2].match(/(?<=`)\w+(?=`)/g) ?? []);
  expect(names.length).toBeGreaterThan(5);
  expect(names.filter((name) => !exists(name))).toEqual([]);
});
