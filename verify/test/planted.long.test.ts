/** All planted bugs type-check. test/guards/planted-bugs.test.ts checks their quotes, and `pnpm planted` searches for them. */

import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { parseArguments, sampleNames } from '../runners/src/hunt/arguments.ts';
import { bugNames, bugOf } from '../runners/src/lists/bugs.ts';
import { mutatedTexts } from '../runners/src/hunt/bundle.ts';
import { plant, ROOT, type Mutation } from '../src/mutation/loader.ts';

/** Whether no two of the mutations touch the same text. */
const areApart = (mutations: readonly Mutation[]): boolean => {
  try {
    mutatedTexts(mutations.map((each) => ({ ...each, replace: '' })));
    mutatedTexts(mutations);
    return true;
  } catch {
    return false;
  }
};

/** What the compiler says about the changed files, with the lines that it means. */
const typeErrors = (mutations: readonly Mutation[]): string[] => {
  const planted = plant(mutations, [
    'packages/node',
    'packages/typed/sm-sqlite',
    'packages/typed/client',
    'packages/typed/recipes',
  ]);
  try {
    // The types of libraries are installed in the root, which is not copied.
    mkdirSync(join(planted.directory, 'node_modules'));
    symlinkSync(join(ROOT, 'node_modules/@types'), join(planted.directory, 'node_modules/@types'), 'dir');
    const compilerOptions = { composite: false, declarationMap: false, noEmit: true };
    const files = [...new Set(mutations.map(({ file }) => file))];
    const config = { extends: join(ROOT, 'tsconfig.base.json'), compilerOptions, files };
    writeFileSync(join(planted.directory, 'tsconfig.json'), JSON.stringify(config));
    const tsc = [join(ROOT, 'node_modules/typescript/bin/tsc'), '--pretty', 'false'];
    const { status, stdout, stderr } = spawnSync(process.execPath, tsc, {
      cwd: planted.directory,
      encoding: 'utf8',
    });
    if (status === 0) return [];
    return `${stdout}${stderr}`
      .trim()
      .split('\n')
      .map((error) => {
        const [, file, line] = /^(\S+\.ts)\((\d+),/.exec(error) ?? [];
        if (file === undefined) return error;
        return `${error} At: ${readFileSync(join(planted.directory, file), 'utf8').split('\n')[Number(line) - 1]?.trim()}`;
      });
  } finally {
    planted.remove();
  }
};

describe('the list', () => {
  // A replacement can still fit while the names and types that it uses have changed. To need few runs of the compiler,
  // all bugs that touch different text are planted together.
  test('the planted code type-checks', () => {
    const batches: Mutation[][] = [];
    for (const { change } of bugNames.map(bugOf)) {
      const files = new Set(change.map(({ file }) => file));
      const batch = batches.find((each) =>
        areApart([...each.filter(({ file }) => files.has(file)), ...change]),
      );
      if (batch === undefined) batches.push([...change]);
      else batch.push(...change);
    }
    expect(batches.flatMap(typeErrors)).toEqual([]);
  }, 120_000);
});

describe('the command line', () => {
  test('selects all bugs, the sample, or the given ones', () => {
    expect(parseArguments([]).names).toEqual(bugNames);
    expect(parseArguments(['--sample']).names).toEqual(sampleNames);
    expect(parseArguments(['--', '--only', 'quorum-too-small']).names).toEqual(['quorum-too-small']);
  });

  test('any N shares in a row have each bug once', () => {
    const shares = [1234, 1235, 1236].map((first) => parseArguments(['--share', `${first}/3`]).names);
    expect(shares.flat().toSorted()).toEqual(bugNames.toSorted());
    expect(parseArguments(['--share', '1/3']).names.slice(0, 2)).toEqual([bugNames[0], bugNames[3]]);
  });

  test.each([
    [['--share', '3'], /--share 3 is not K\/N/],
    [['--share', '1/0'], /is not K\/N/],
    [['--share', '1/2', '--only', 'quorum-too-small'], /with N from 1 to 1/],
    [['--only', 'none'], /there is no planted bug "none"/],
    [['--only', 'quorum-too-small', '--sample'], /say one of/],
    [['--jobs', '0'], /--jobs 0 is not a count/],
    [['--nonsense'], /nonsense/],
  ])('refuses %j', (args, sentence) => {
    expect(() => parseArguments(args)).toThrow(sentence);
  });
});
