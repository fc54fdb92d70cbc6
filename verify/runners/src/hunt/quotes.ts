/** Checks that planted bugs still fit the sources that they quote, and says where a quote has moved. It runs no bug. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, type Mutation } from '@gaios/verify/mutation/loader';
import { bugOf, withoutAssertions, type BugName } from '../lists/bugs.ts';

/** Returns the text of a file of the repository, or nothing if the file is gone. */
const read = (file: string): string | undefined =>
  existsSync(join(ROOT, file)) ? readFileSync(join(ROOT, file), 'utf8') : undefined;

const foldersIn = (parent: string): string[] =>
  readdirSync(join(ROOT, parent)).map((name) => `${parent}/${name}`);

const sourceFiles = (): string[] =>
  ['proto', ...foldersIn('packages'), ...foldersIn('packages/typed')]
    .filter((folder) => folder !== 'packages/typed/verify' && existsSync(join(ROOT, folder, 'src')))
    .flatMap((folder) =>
      readdirSync(join(ROOT, folder, 'src'), { recursive: true, encoding: 'utf8' })
        .filter((file) => file.endsWith('.ts') && !file.endsWith('.test.ts'))
        .map((file) => `${folder}/src/${file}`),
    );

/** Code that moves is often indented anew, so the search ignores white space. */
const squeezed = (text: string): string => text.replaceAll(/\s+/g, '');

const whereNow = (find: string): string => {
  const files = sourceFiles().filter((file) => squeezed(read(file) ?? '').includes(squeezed(find)));
  return files.length === 0 ? 'No source has it.' : `Apart from white space, it is in ${files.join(', ')}.`;
};

/** Applies the mutations in turn, in memory. Returns one message for each that does not apply. */
export const misquotes = (mutations: readonly Mutation[]): string[] => {
  const texts = new Map<string, string>();
  return mutations.flatMap(({ file, find, replace }) => {
    const parts = (texts.get(file) ?? read(file))?.split(find);
    const quote = JSON.stringify(find);
    if (parts === undefined) return `${file} is gone, and had ${quote}. ${whereNow(find)}`;
    if (parts.length === 1) return `${file} no longer has ${quote}. ${whereNow(find)}`;
    if (parts.length > 2) return `${file} has ${quote} ${parts.length - 1} times. Quote more of it.`;
    if (replace === find) return `${quote} is replaced by itself.`;
    texts.set(file, parts.join(replace));
    return [];
  });
};

/** Returns one message for each quote or transcript of these bugs that no longer fits. */
export const outdated = (names: readonly BugName[]): string[] =>
  names.flatMap((name) => {
    const { change, detectors } = bugOf(name);
    const transcripts = detectors
      .flatMap((each) => (each.by === 'transcript' ? `verify/scenarios/${each.name}.txt` : []))
      .filter((file) => read(file) === undefined)
      .map((file) => `${file} is gone. Name another detector.`);
    return [...misquotes([...change, ...withoutAssertions]), ...transcripts].map(
      (text) => `${name}: ${text}`,
    );
  });

export const OUTDATED_ADVICE =
  'Search verify/src/planted and packages/typed/verify/src/planted for each name, and update its "file", "find" and "replace". Then run: npm run planted -- --only NAME';
