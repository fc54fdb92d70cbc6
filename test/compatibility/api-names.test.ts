/** What the last release's manual shows is still exported, or is listed as removed. `npm test` checks elsewhere that `api/` is up to date. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { needs } from '../support/needs.ts';
import { addedExports, brokenPromises, droppedNames } from './api-names.ts';
import { run, thisCheckout } from './processes.ts';
import { COMMITS } from './release.ts';

const folder = join(thisCheckout, 'api');
const present = new Map(readdirSync(folder).map((file) => [file, readFileSync(join(folder, file), 'utf8')]));

const git = async (...args) => (await run('git', args, { cwd: thisCheckout, maxBuffer: Infinity })).stdout;
const [release, commit] = Object.entries(COMMITS).at(-1);
const releasedReports = async () => {
  const files = (await git('ls-tree', '--name-only', `${commit}:api`)).trim().split('\n');
  return new Map(
    await Promise.all(files.map(async (file) => [file, await git('show', `${commit}:api/${file}`)])),
  );
};

needs('git', 'history')(
  `what the manual of ${release} shows is still there; if users gain by a removal, list it in CHANGELOG.md under "### Removed"`,
  async () => {
    const released = await releasedReports();
    expect(released.get('gaios.txt')).toContain('\nexport class Node ');
    const manual = await git('grep', '-hI', '', commit, '--', 'README.md', 'docs', ':!docs/internals');
    const changelog = readFileSync(join(thisCheckout, 'CHANGELOG.md'), 'utf8');
    expect(brokenPromises(['gaios.txt: Node.propose'], { manual, changelog: '' })).toHaveLength(1);
    expect(brokenPromises(droppedNames(released, present), { manual, changelog })).toEqual([]);
  },
  60_000,
);

needs('git', 'history')(
  'each export since the last release is in the reference; wiring belongs in an internal entry',
  async () => {
    const pages = join(thisCheckout, 'docs');
    const reference = readdirSync(pages, { recursive: true, encoding: 'utf8' })
      .filter((page) => /reference.*\.md$/.test(page))
      .map((page) => readFileSync(join(pages, page), 'utf8'))
      .join('');
    const added = addedExports(await releasedReports(), present);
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

const MANUAL =
  "Import `Box` from '@gaios/box', and call `Box.open('write')` and `box.read({ offset, size })`.";
const CHANGELOG = `## 2.0.0

### Changed

- \`Box\`: it is faster.

### Removed

- \`read.offset\`, \`Box.size\` and \`other\`: use \`open\`.

## 1.0.0

### Removed

- \`read\`: it has come back since.
`;

test.each([
  ['@gaios.box.txt: Box', true],
  ['@gaios.box.txt: Box.(its value)', true],
  ['@gaios.box.txt: Box.static open', true],
  ['@gaios.box.txt: Box.read', true],
  ['@gaios.box.txt: Box.open."write"', true],
  ['@gaios.box.txt: the whole entry', true],
  ['@gaios.box.txt: Box.read.offset', false],
  ['@gaios.box.txt: Box.size', false],
  ['@gaios.box.txt: Box.read.size', true],
  ['@gaios.box.txt: Box.inner', false],
  ['@gaios.box.txt: Crate.read', false],
  ['@gaios.crate.txt: Box', false],
])('the loss of "%s" breaks a promise: %s', (name, isBroken) => {
  expect(brokenPromises([name], { manual: MANUAL, changelog: CHANGELOG })).toEqual(isBroken ? [name] : []);
});
