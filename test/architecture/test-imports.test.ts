/** The tests of a package take shared helpers from the harness, and not from the test folder of another package. */

import { expect, test } from '@jest/globals';
import { readdirSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { packageFolders, root } from './workspace.ts';

/** These helpers stay with their package, since they are about its own code, and few tests elsewhere use them. */
const EXCEPTIONS = [
  'packages/codec/test/support.ts',
  'packages/core/test/support.ts',
  'packages/typed/releases/test/project.ts',
  'packages/typed/serving/test/releases/fleet.ts',
  'packages/typed/sm-sqlite/test/support/released-log.ts',
  'packages/typed/sm-sqlite/test/support/strict-log.ts',
  'packages/sm-sqlite-base/test/support/each-option.ts',
  'packages/sm-sqlite-base/test/support/numbers.ts',
  'packages/transport-ws/test/support.ts',
];

const folders = packageFolders();

const filesOf = (folder: string): string[] =>
  readdirSync(root + folder)
    .filter((name) => name === 'src' || name === 'test')
    .flatMap((name) =>
      readdirSync(`${root}${folder}/${name}`, { recursive: true, encoding: 'utf8' }).map(
        (path) => `${folder}/${name}/${path}`,
      ),
    )
    .filter((path) => /\.m?[jt]s$/.test(path));

const importsOf = (file: string): string[] =>
  [...readFileSync(root + file, 'utf8').matchAll(/(?:from |import |import\()'(\.\.\/[^']+)'/g)].map(
    ([, specifier]) => posix.join(posix.dirname(file), specifier),
  );

const crossings = folders.flatMap((own) =>
  filesOf(own).flatMap((file) =>
    importsOf(file)
      .filter((target) => folders.some((other) => other !== own && target.startsWith(`${other}/test/`)))
      .map((target) => ({ file, target })),
  ),
);

test("no package imports from another's test folder; if one does, move the helper to test/harness", () => {
  expect(crossings.filter(({ target }) => !EXCEPTIONS.includes(target))).toEqual([]);
});

test('each exception is still needed', () => {
  expect(EXCEPTIONS.filter((each) => !crossings.some(({ target }) => target === each))).toEqual([]);
});
