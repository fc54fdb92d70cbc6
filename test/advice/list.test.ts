/** Keeps list.ts in step with the sources and with the tests. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { root } from '../architecture/workspace.ts';
import { ADVICE, ONLY_SHOW, PARTS, type Advice } from './list.ts';

const packages = join(root, 'packages');
const entries: [string, Advice][] = Object.entries(ADVICE);

const names = [
  ...readdirSync(packages),
  ...readdirSync(join(packages, 'typed')).map((name) => `typed/${name}`),
];

const filesIn = (folder: string): string[] =>
  names.flatMap((name) =>
    readdirSync(join(packages, name)).includes(folder)
      ? readdirSync(join(packages, name, folder), { recursive: true, encoding: 'utf8' })
          .filter((path) => path.endsWith('.ts'))
          .map((path) => `${name}/${folder}/${path}`)
      : [],
  );

const textOf = (file: string): string => readFileSync(join(packages, file), 'utf8');

/**
 * What a node runs, and what `gaios status` adds to it. The tables of options only describe, `releases` speaks to programmers, and
 * `restore` and the plan of a repair to those who run a command.
 */
const isOfNode = (file: string): boolean =>
  !/\.test\.ts$|\/gen\/|\/api\/|^(testkit|console|typed\/releases|backups\/src\/restore)\//.test(file) &&
  file !== 'operations/src/repair/plan.ts' &&
  (!/^(cli|cli-base|typed\/commands)\//.test(file) || file.startsWith('cli-base/src/machine/'));

const families = filesIn('src')
  .filter((file) => /^(cli-base|typed\/commands)\/src\/commands\//.test(file))
  .map(textOf)
  .flatMap((text) => [...text.matchAll(/\.command\('([a-z-]+)'/g)].map(([, name]) => name));

const advises = (line: string): boolean => {
  const text = line.replaceAll(/commandFor\('([a-z-]+)'/g, 'gaios machine $1');
  const commands = [...text.matchAll(/gaios ([a-z-]+)( [a-z-]+| \$\{verb\})?/g)].filter(
    ([all, family]) =>
      families.includes(family) &&
      !all.endsWith('{verb}') &&
      !ONLY_SHOW.some((each) => all.startsWith(`gaios ${each}`)),
  );
  return commands.length > 0 || PARTS.some((part) => new RegExp(`\\$\\{${part}\\b`).test(line));
};

/** The lines that advise a command. */
const found = filesIn('src')
  .filter(isOfNode)
  .flatMap((file) =>
    textOf(file)
      .replaceAll(/\/\*\*[^]*?\*\/|^\s*\/\/.*/gm, '')
      .replaceAll(new RegExp(`const (${PARTS.join('|')}) =[^]*?;\\n`, 'g'), '')
      .split('\n')
      .filter(advises)
      .map((line) => ({ file, line: line.trim() })),
  );

const isFor = ({ file, says }: Advice, each: (typeof found)[number]): boolean =>
  each.file === file && each.line.includes(says);

test('every message that advises a command is in test/advice/list.ts', () => {
  expect(found.filter((each) => !entries.some(([, advice]) => isFor(advice, each)))).toEqual([]);
});

test('every entry of the list is in the sources', () => {
  expect(entries.filter(([, advice]) => !found.some((each) => isFor(advice, each)))).toEqual([]);
});

test('a test follows every entry', () => {
  const tests = ['src', 'test']
    .flatMap(filesIn)
    .filter((file) => file.endsWith('.test.ts'))
    .map(textOf)
    .filter((text) => text.includes('advice/list.ts'))
    .join('\n');
  const isFollowed = (name: string): boolean => new RegExp(`advised\\(\\s*'${name}'`).test(tests);
  expect(entries.filter(([name]) => !isFollowed(name))).toEqual([]);
});
