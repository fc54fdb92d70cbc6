/** What assembling must preserve: types, doc comments, the lines in stack traces, and the hashes of releases. Needs a build. */

import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import ts from 'typescript6';
import { subpathEntries } from '../../scripts/assemble.mjs';
import { declarationFiles } from '../../scripts/workspace.mjs';
import { buildRelease, COMMITS } from '../compatibility/release.ts';
import { needs } from '../support/needs.ts';
import { codeBlocks, Project, root, typeCheck } from './project.ts';

const LONG_MS = 600_000;
/** Each name that users import, with the entry of the workspace that it stands for. */
const ENTRIES: [string, string][] = [
  ['gaios', 'gaios'],
  ...subpathEntries().map(([subpath, entry]: string[]) => [`gaios/${subpath}`, entry]),
];

let scratch: string;
let project: Project;

/** A project that has the package of a built checkout, and the libraries of this one. */
const projectWith = async (checkout: string, name: string): Promise<Project> => {
  // The types of a release that was built below node_modules name paths that cannot be joined.
  const assemble = checkout === root ? 'assemble' : 'assembleCode';
  const made = new Project(join(scratch, name));
  const gaios = join(made.folder, 'node_modules/gaios');
  mkdirSync(gaios, { recursive: true });
  made.write('package.json', '{ "type": "module" }');
  symlinkSync(join(checkout, 'node_modules'), join(gaios, 'node_modules'));
  symlinkSync(join(root, 'node_modules/drizzle-orm'), join(gaios, '../drizzle-orm'));
  symlinkSync(join(root, 'packages/node/node_modules/zod'), join(gaios, '../zod'));
  await made.run(`cp ${checkout}/package.json ${gaios}
    node -e "import('${checkout}/scripts/assemble.mjs').then((it) => it.${assemble}('${gaios}/dist'))"`);
  return made;
};

beforeAll(async () => {
  scratch = realpathSync(mkdtempSync(join(tmpdir(), 'gaios-package-')));
  project = await projectWith(root, 'now');
}, LONG_MS);
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

const importing = (names: readonly string[]): string =>
  names.map((name, at) => `export * as entry${at} from '${name}';\n`).join('');

interface Export {
  readonly isValue: boolean;
  /** The doc comments of the declaration and of all that is in it, each after the name that it describes. */
  readonly comments: readonly string[];
  readonly symbol: ts.Symbol;
}

const commentsIn = (node: ts.Node): string[] => {
  // Joining numbers the names that would clash.
  const name = ts
    .getNameOfDeclaration(node as ts.Declaration)
    ?.getText()
    .replace(/\$\d+$/, '');
  const comments = (name === undefined ? [] : ts.getJSDocCommentsAndTags(node))
    .filter(ts.isJSDoc)
    .map((each) => `${name}: ${each.getText().replaceAll(/^ +/gm, '')}`);
  node.forEachChild((child) => void comments.push(...commentsIn(child)));
  return comments;
};

/** What the compiler sees in these modules, as an editor would. */
const exportsOf = (modules: readonly string[]): Map<string, Export>[] => {
  project.write('all.ts', importing(modules));
  const file = join(project.folder, 'all.ts');
  const program = ts.createProgram([file], { module: ts.ModuleKind.NodeNext, noLib: true, types: [] });
  const checker = program.getTypeChecker();
  return program.getSourceFile(file)!.statements.map((statement) => {
    const module = checker.getSymbolAtLocation((statement as ts.ExportDeclaration).moduleSpecifier!)!;
    const values = checker.getPropertiesOfType(checker.getTypeOfSymbol(module)).map(({ name }) => name);
    return new Map(
      checker.getExportsOfModule(module).map((each) => {
        const symbol = each.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(each) : each;
        const comments = symbol.declarations!.flatMap(commentsIn);
        return [each.name, { isValue: values.includes(each.name), comments, symbol }];
      }),
    );
  });
};

let seen: Map<string, Export>[] | undefined;
const joined = (): Map<string, Export>[] => (seen ??= exportsOf(ENTRIES.map(([name]) => name)));

/** An export that several entries share is known by the first place at which it occurs. */
const described = (entries: readonly Map<string, Export>[]): Record<string, unknown> => {
  const all = entries.flatMap((exports, at) =>
    [...exports.keys()].toSorted().map((name) => [`${ENTRIES[at][0]} ${name}`, exports.get(name)!] as const),
  );
  const firstPlaces = new Map(all.toReversed().map(([place, { symbol }]) => [symbol, place]));
  return Object.fromEntries(
    all.map(([place, { symbol, ...rest }]) => [place, { ...rest, isSameAs: firstPlaces.get(symbol) }]),
  );
};

test(
  'each export has the doc comments of its source, and is declared once for all entries',
  () => {
    const separate = exportsOf(
      ENTRIES.map(([, entry]) =>
        declarationFiles()
          .get(entry)
          .replace(/d\.ts$/, 'js'),
      ),
    );
    expect(described(joined())).toEqual(described(separate));
    expect(described(joined())['gaios/engine GaiosError']).toEqual({
      isValue: true,
      comments: expect.arrayContaining([expect.stringMatching(/^GaiosError: \/\*\*/)]),
      isSameAs: 'gaios GaiosError',
    });
  },
  LONG_MS,
);

test('each entry exports the values that its types promise', async () => {
  project.write('all.mjs', importing(ENTRIES.map(([name]) => name)));
  const printed = await project.run(
    `node -e "import('./all.mjs').then((all) => console.log(JSON.stringify(Object.entries(all).map(([key, entry]) => [key, Object.keys(entry)]))))"`,
  );
  const promised = joined().map((exports, at) => [
    `entry${at}`,
    [...exports.keys()].filter((name) => exports.get(name)!.isValue).toSorted(),
  ]);
  expect(Object.fromEntries(JSON.parse(printed))).toEqual(Object.fromEntries(promised));
});

test('the types of all entries compile for a strict user', async () => {
  // The types of Drizzle itself need `skipLibCheck`. The test of the SQLite template compiles that entry.
  project.write(
    'strict.ts',
    importing(ENTRIES.map(([name]) => name).filter((name) => name !== 'gaios/drizzle')),
  );
  expect(await project.run(typeCheck('strict.ts'))).toBe('');
});

test('a stack trace names the line of the source', async () => {
  project.write(
    'fail.mjs',
    `import { Node } from 'gaios'; await Node.run({}).catch((error) => console.log(error.stack));`,
  );
  const stack = await project.run('node --enable-source-maps fail.mjs');
  const frame = / at .*\/node_modules\/gaios\/dist\/(packages\/[\w-]+\/src\/[\w/-]+\.ts):(\d+):(\d+)/;
  const [, file, line, column] = frame.exec(stack)!;
  const source = readFileSync(join(root, file), 'utf8').split('\n');
  expect(source[Number(line) - 1].slice(Number(column) - 1)).toMatch(/^new GaiosError\(/);
});

needs('git')(
  'unchanged machines build to the release that the package of 0.12.0 gave, unless it has the adapter for Drizzle',
  async () => {
    const [, schema, notes] = codeBlocks('docs/typed/drizzle.md', 'ts');
    const hashesIn = async (each: Project): Promise<string[]> => {
      each.write('seats.mjs', codeBlocks('README.md', 'js')[1]);
      each.write('schema.ts', schema);
      each.write('notes.ts', notes);
      const journal = { entries: [{ idx: 0, when: 0, tag: 'first', breakpoints: true }] };
      const migrations = { m0000: 'CREATE TABLE notes (id INTEGER PRIMARY KEY, text TEXT)' };
      each
        .within('drizzle')
        .write('migrations.js', `export default ${JSON.stringify({ journal, migrations })}`);
      const printed = await each.run(
        'for each in seats.mjs notes.ts; do node node_modules/gaios/dist/bin.js build $each --json; done',
      );
      return [...printed.matchAll(/"hash": ?"(\w+)"/g)].map(([, hash]) => hash);
    };
    const before = await hashesIn(await projectWith(await buildRelease(COMMITS['0.12.0']), 'was'));
    expect(new Set(before).size).toBe(2);
    // A release has its own copy of the adapter, which now keeps the digits of large integers in relations.
    expect((await hashesIn(project)).map((hash, at) => hash === before[at])).toEqual([true, false]);
  },
  LONG_MS,
);
