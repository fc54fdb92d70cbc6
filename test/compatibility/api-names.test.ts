/** Nothing that a release has exported is gone. `npm test` checks elsewhere that `api/` is up to date. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { needs } from '../support/needs.ts';
import { addedExports, droppedNames } from './api-names.ts';
import { run, thisCheckout } from './processes.ts';
import { COMMITS } from './release.ts';

const folder = join(thisCheckout, 'api');
const present = new Map(readdirSync(folder).map((file) => [file, readFileSync(join(folder, file), 'utf8')]));

const git = async (...args) => (await run('git', args, { cwd: thisCheckout })).stdout;
const reportsOf = async (commit) => {
  const files = (await git('ls-tree', '--name-only', `${commit}:api`)).trim().split('\n');
  return new Map(
    await Promise.all(files.map(async (file) => [file, await git('show', `${commit}:api/${file}`)])),
  );
};

// 0.1.0 has no report, and 0.2.0 has all that it exports.
for (const [release, commit] of Object.entries(COMMITS).slice(1)) {
  needs('git', 'history')(
    `every entry, export and member of ${release} is still there`,
    async () => {
      const released = await reportsOf(commit);
      expect(released.get('gaios.txt')).toContain('\nexport class Node ');
      expect(droppedNames(released, present)).toEqual([]);
    },
    60_000,
  );
}

needs('git', 'history')(
  'each export since the last release is in the reference; wiring belongs in an internal entry',
  async () => {
    const pages = join(thisCheckout, 'docs/reference');
    const reference = readdirSync(pages)
      .map((page) => readFileSync(join(pages, page), 'utf8'))
      .join('');
    const added = addedExports(await reportsOf(Object.values(COMMITS).at(-1)), present);
    expect(added.filter((name) => !reference.includes(`\n### ${name}\n`))).toEqual([]);
  },
  60_000,
);

const BOX = `export class Box {
  static open(mode: Mode): Box;
  protected inner(): void;
  read(options?: {
    readonly offset?: number | undefined;
  }): string;
  get size(): number;
}

export type Mode = "read" | "write";

export type Options = Limits & {
  readonly name: string;
};

export const codes: {
  readonly FULL: "the box is full";
};

// Not exported, but part of the types above.

interface Limits {
  readonly bytesMax: number;
}
`;

const droppedBy = (edit, file = 'box.txt') =>
  droppedNames(new Map([[file, BOX]]), new Map([[file, edit(BOX)]]));

test.each([
  ['Box', 'export class Box', 'export class Crate'],
  ['Box', 'export class Box', 'export (as Crate) class Box'],
  ['Box', 'export class Box', 'class Box'],
  ['Box.(its value)', 'export class Box', 'export (type only) class Box'],
  ['Box.static open', 'static open', 'open'],
  ['Box.inner', '  protected inner(): void;\n', ''],
  ['Box.size', '  get size(): number;\n', ''],
  ['Box.read.offset', 'offset', 'position'],
  ['Mode."write"', '"write"', '"append"'],
  ['Options.name', 'name', 'title'],
  ['Options.bytesMax', 'bytesMax', 'sizeMax'],
  ['codes.FULL', 'FULL', 'FILLED'],
])('the comparison reports %s if "%s" becomes "%s"', (name, from, to) => {
  expect(droppedBy((text) => text.replace(from, to))).toEqual([`box.txt: ${name}`]);
});

test.each([
  ['a new member', (text) => text.replace('  protected', '  close(): void;\n  protected')],
  ['another name of a parameter', (text) => text.replace('mode:', 'how:')],
  ['another name of a type that is not exported', (text) => text.replaceAll('Limits', 'Bounds')],
  ['another wording of a text', (text) => text.replace('is full', 'has no room')],
  [
    'a name for an inline type',
    (text) =>
      `${text.replace(/\{\n.*offset.*\n {2}\}/, 'Where')}\ninterface Where {\n  readonly offset?: number;\n}\n`,
  ],
])('the comparison accepts %s', (_, edit) => {
  expect(edit(BOX)).not.toBe(BOX);
  expect(droppedBy(edit)).toEqual([]);
});

test('the end of a word is not the name of a type', () => {
  const kinds = 'export type Kind = "slowSender" | "crash";\n';
  const released = `${kinds}\ninterface Sender {\n  readonly disk: number;\n}\n`;
  expect(droppedNames(new Map([['box.txt', released]]), new Map([['box.txt', kinds]]))).toEqual([]);
});

test('a new export counts, unless its entry is internal', () => {
  const addedTo = (file) =>
    addedExports(new Map([['box.txt', BOX]]), new Map([[file, `export const LID: number;\n${BOX}`]]));
  expect(['box.txt', 'new.txt', 'box.internal.txt'].map(addedTo)).toEqual([['LID'], ['LID'], []]);
});

test('only an internal entry may go, or lose its exports', () => {
  const released = new Map(['box.txt', 'box.internal.txt'].map((file) => [file, BOX]));
  expect(droppedNames(released, new Map())).toEqual(['box.txt: the whole entry']);
  expect(droppedBy(() => '', 'box.internal.txt')).toEqual([]);
});
