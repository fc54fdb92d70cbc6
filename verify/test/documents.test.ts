/** Compares the tables of the manual with the code. */

import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { invariants, Replica } from '@gaios/core';
import { messageKinds } from '@gaios/proto';
import type { Consistency } from 'gaios';
import { commands } from '../src/transcript/commands.ts';
import { aspects } from '../src/transcript/state.ts';

const read = (name: string): string => readFileSync(new URL(`../../docs/${name}`, import.meta.url), 'utf8');

/** The first cells of the rows of the table under a heading. */
const firstCells = (document: string, heading: string): string[] => {
  const section = document.split(`\n## ${heading}\n`)[1]?.split('\n## ')[0] ?? '';
  const rows = section.split('\n').filter((line) => line.startsWith('|'));
  return rows.slice(2).flatMap((row) => row.split('|')[1]?.trim() ?? []);
};

const named = (cells: readonly string[]): string[] =>
  cells.flatMap((cell) => [...cell.matchAll(/`(\w+)`/g)].map((match) => match[1] ?? ''));

describe('docs/internals/protocol.md', () => {
  const protocol = read('internals/protocol.md');

  test('has a row for every message that a replica handles, and for no other', () => {
    expect(named(firstCells(protocol, 'Messages')).toSorted()).toEqual([...messageKinds].toSorted());
  });

  test('has a row for every input of a replica, and for no other', () => {
    const methods = Object.entries(Object.getOwnPropertyDescriptors(Replica.prototype))
      .filter(([name, { value }]) => name !== 'constructor' && typeof value === 'function')
      .map(([name]) => name);
    expect(named(firstCells(protocol, 'Inputs')).toSorted()).toEqual(methods.toSorted());
  });
});

describe('docs/requests.md', () => {
  test('has a row for every level of reads, and for no other', () => {
    type Level = Extract<Consistency, string> | Exclude<Consistency, string>['level'];
    const levels: Record<Level, true> = {
      linearizable: true,
      lease: true,
      bounded: true,
      session: true,
      local: true,
    };
    const cells = firstCells(read('requests.md'), 'What a read sees');
    expect(cells.map((cell) => /^`(\w+)/.exec(cell)?.[1])).toEqual(Object.keys(levels));
  });
});

describe('docs/internals/invariants.md', () => {
  test('has each local invariant with exactly its sentence', () => {
    const document = read('internals/invariants.md');
    const cells = new Set(document.split('|').map((cell) => cell.trim()));
    expect(firstCells(document, 'Local, after every turn')).toEqual(invariants.map(({ id }) => id));
    for (const { sentence } of invariants) expect(cells).toContain(sentence);
  });

  test('says for every checker of the simulator which invariant it checks', () => {
    const helpers = ['violation.ts', 'neighbours.ts', 'findings.ts'];
    const checkers = ['../src/sim/checkers', '../../packages/testkit/src/sim/checkers']
      .flatMap((folder) => readdirSync(new URL(folder, import.meta.url)))
      .filter((name) => !helpers.includes(name) && !name.endsWith('.test.ts'));
    const table = read('internals/invariants.md').split('\n## From outside\n')[1]?.split('\n## ')[0] ?? '';
    expect(checkers.filter((name) => !table.includes(`\`${name}\``))).toEqual([]);
  });
});

describe('the page of transcripts', () => {
  test('names every command of a transcript, and everything that `expect` may ask', () => {
    const table = read('../verify/scenarios/README.md').split('\n## Commands\n')[1]?.split('\n## ')[0] ?? '';
    const cells = table.split('\n').flatMap((row) => row.split('|')[1] ?? []);
    const mentioned = new Set(
      cells.flatMap((cell) => [...cell.matchAll(/`([a-z-]+)/g)].map(([, name]) => name)),
    );
    expect([...mentioned].toSorted()).toEqual(['nodes', ...Object.keys(commands)].toSorted());
    for (const name of Object.keys(aspects)) expect(table).toMatch(new RegExp(`[ \`]${name}[ \`]`));
  });
});
