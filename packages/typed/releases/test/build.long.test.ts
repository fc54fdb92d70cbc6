import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, test } from '@jest/globals';
import { buildRelease, describeRelease } from '../src/internal.ts';
import { build, load, machine, probe, project, type Files } from './project.ts';

const hashOf = async (files: Files): Promise<string> => describeRelease(await build(files)).hash;

describe('the hash', () => {
  const source = machine('const text = `a\nb`;', 'text');

  test('follows the code, and not its folder, comments, layout or line endings', async () => {
    const hash = await hashOf({ 'machines.ts': source });
    const commented = `/*! A licence */\n${source.replace('static smId', '// Why.\n\n  /** @license x */ static  smId')}`;
    expect(await hashOf({ 'machines.ts': commented })).toBe(hash);
    expect(await hashOf({ 'machines.ts': source.replaceAll('\n', '\r\n') })).toBe(hash);
    expect(await hashOf({ 'machines.ts': source.replace('count: 0', 'count: 1') })).not.toBe(hash);
  });

  test('is the same with the layouts of npm and pnpm', async () => {
    const library = (folder: string): Files => ({
      'machines.ts': machine(`import one from 'one';`, 'one'),
      [`${folder}/one/index.js`]: `module.exports = require('./lazy.mjs').value + require('./data.json').value;`,
      [`${folder}/one/lazy.mjs`]: 'export const value = Number("1");',
      [`${folder}/one/data.json`]: '{ "value": 2 }',
    });
    const store = 'node_modules/.pnpm/one@1.0.0/node_modules';
    const linked = project(library(store));
    symlinkSync(join(linked, store, 'one'), join(linked, 'node_modules/one'));
    const bytes = await buildRelease(join(linked, 'machines.ts'));
    expect(describeRelease(bytes).hash).toBe(await hashOf(library('node_modules')));
    expect(probe(load(bytes))).toBe(3);
  });

  test('stays when a built file gets another label', async () => {
    const folder = project({ 'machines.ts': source });
    const bytes = await buildRelease(pathToFileURL(join(folder, 'machines.ts')), { label: 'one' });
    const file = join(folder, 'machines.release');
    writeFileSync(file, bytes);
    expect(await buildRelease(file)).toEqual(bytes);
    expect(describeRelease(await buildRelease(file, { label: 'two' }))).toEqual({
      ...describeRelease(bytes),
      label: 'two',
    });
    await expect(buildRelease(file, { label: 'a\nb' })).rejects.toMatchObject({ code: 'INVALID_RELEASE' });
  });
});

describe('the layout', () => {
  test('gives a function the text that it has in earlier releases, by which a migration is recognized', async () => {
    const step = '(db) => { if (db.done) return; db.run(0.5, new Date()); }';
    const text = probe(load(await build({ 'machines.ts': machine('', `String(${step})`) })));
    expect(text).toBe('db=>{if(db.done)return; db.run(.5,new Date)}');
  });

  test('leaves ordinary names to a migration beside gaios/drizzle, as earlier releases did', async () => {
    const step = '({ before, after, query, prepared, watch }) => before + after + query + prepared + watch';
    const source = machine(`import * as adapter from 'gaios/drizzle';`, `[String(${step}), adapter][0]`);
    expect(probe(load(await build({ 'machines.ts': source }, ['drizzle-orm'])))).toBe(
      step.replaceAll(' ', ''),
    );
  });

  test('changes no text', async () => {
    const lines = ['a;b 😀;c', '\u2028;d', ';e;\n;f;g'];
    const head = lines.map(
      (line, index) => `const t${index} = String.raw\`${line}\`; let u${index} = 'x;y';`,
    );
    const bytes = await build({
      'machines.ts': machine(head.join(' '), '[t0, t1, t2, u0 + u1 + u2, /;z/.source]'),
    });
    expect(probe(load(bytes))).toEqual([...lines, 'x;yx;yx;y', ';z']);
  });
});

describe('the names of functions', () => {
  const library = (source: string, uses: string): Files => ({
    'machines.ts': machine(`import * as library from 'library';`, uses),
    'node_modules/library/index.js': source,
  });

  test('stay when the bundler renames their variables', async () => {
    const source = `export function total() {} export const fee = () => {}; export class Order { static first = new Order(); }`;
    const bytes = await build({
      'one.ts': source,
      'two.ts': source,
      'machines.ts': machine(
        `import * as one from './one.ts'; import * as two from './two.ts';`,
        '[one, two].map((each) => Object.values(each).map(({ name }) => name).sort().join())',
      ),
    });
    expect(probe(load(bytes))).toEqual(['Order,fee,total', 'Order,fee,total']);
  });

  test('are set by a call in any function that may be a migration, as in earlier releases', async () => {
    const source = `export function step(run) { run = () => { return 1; }; return class { all = () => { return run; }; }; }`;
    expect(probe(load(await build(library(source, 'String(library.step)'))))).toBe(
      'function step(run){run=__name(()=>{return 1},"run"); return class{all=__name(()=>{return run},"all")}}',
    );
  });
});

describe('a release can use', () => {
  test('ordinary libraries', async () => {
    const head = `import { z } from 'zod'; import _ from 'lodash'; import { addDays } from 'date-fns';`;
    const uses = `[z.number().safeParse('a').success, _.sum([1, 2]), addDays(0, 1).getTime()]`;
    const bytes = await build({ 'machines.ts': machine(head, uses) }, ['zod', 'lodash', 'date-fns']);
    expect(probe(load(bytes))).toEqual([false, 3, 86_400_000]);
  });

  test('paths of tsconfig.json, JSON, CommonJS, modules of Node.js and recipes', async () => {
    const head = `import { fee } from '@/fee.js'; import rates from './rates.json' with { type: 'json' }; import old from './old.cjs'; import { MapMachine } from 'gaios/recipes';`;
    const bytes = await build({
      'machines.ts': machine(head, '[fee, rates.euro, old, typeof MapMachine, typeof process]'),
      'tsconfig.json': '{ "compilerOptions": { "paths": { "@/*": ["./lib/*"] } } }',
      'lib/fee.ts': 'export const fee: number = 1;',
      'rates.json': '{ "euro": 2 }',
      'old.cjs': `module.exports = require('node:path').basename('a/b');`,
    });
    expect(probe(load(bytes))).toEqual([1, 2, 'b', 'function', 'object']);
  });

  test('a library that reads environment variables, which finds none', async () => {
    const bytes = await build({
      'machines.ts': machine(`import read from 'reader';`, 'read()'),
      'node_modules/reader/index.js': `const root = globalThis; const early = root.process.env.PATH;
        module.exports = () => [early, process.env.NODE_ENV, globalThis.process.env.PATH, require('process').env.PATH];`,
    });
    expect(probe(load(bytes))).toEqual([undefined, undefined, undefined, undefined]);
    expect(process.env['PATH']).toBeDefined();
  });
});

test('classes keep their names, and earlier versions and bases are no machines', async () => {
  const { classes } = load(
    await build({
      'old.ts': machine('', 'Counter.smId'),
      'machines.ts': `import { StrictSqliteMachine } from 'gaios/sqlite';
        import { Counter as Old } from './old.ts';
        export { Old };
        export class Counter extends Old { static version = 2; static previous = Old; }
        export abstract class Base extends StrictSqliteMachine {}
        export default class Table extends Base { static smId = 2; }`,
    }),
  );
  expect([...classes].map(([smId, { name }]) => [smId, name])).toEqual([
    [1, 'Counter'],
    [2, 'Table'],
  ]);
  expect(Reflect.get(classes.get(1)!, 'previous').name).toBe('Counter');
});

test('a stack names the files and lines of the source', async () => {
  const release = load(
    await build({
      'machines.ts': machine(`import { fail } from './lib/fail.ts';`, 'fail()'),
      'lib/fail.ts': `// A comment.\nexport function fail(): Error {\n  return new Error('no');\n}`,
    }),
  );
  expect((probe(release) as Error).stack).toMatch(/fail \(lib\/fail\.ts:3:10\)\n.*\(machines\.ts:6:12\)/);
});

describe('a mistake is told with its file and line', () => {
  const expectRefusal = (files: Files, message: RegExp): Promise<void> =>
    expect(build(files).then(load)).rejects.toMatchObject({
      code: 'INVALID_RELEASE',
      message: expect.stringMatching(message),
    });

  test.each([
    ['const value = process.env.FEE;', 'no environment variables'],
    [`const value = process['env']['FEE'];`, 'no environment variables'],
    ['const value = process?.env?.FEE;', 'no environment variables'],
    ['const { env: value } = process;', 'no environment variables'],
    ['const value = globalThis.process.env.FEE;', 'no environment variables'],
    ['const value = (global as any).process?.env;', 'no environment variables'],
    ['const value = import.meta.env.FEE;', 'no environment variables'],
    [`import { env as value } from 'node:process';`, 'no environment variables'],
    [`const value = require('process').env;`, 'no environment variables'],
    ['const value = import.meta.url;', 'no file or folder'],
    ['const value = __dirname;', 'no file or folder'],
    ['const value = await 1;', '`await` at its top level'],
    ['const value = (name) => import(name);', 'is computed'],
    ['const value = (name) => require(name);', 'is computed'],
    [`import { connect as value } from 'gaios/client';`, 'cannot import gaios/client'],
    [`import { Node } from 'gaios'; const value = () => Node;`, 'cannot use `Node`'],
    [`import value from './missing.ts';`, 'Could not resolve'],
    ['const value = ;', 'Unexpected'],
  ])('%s', (line, text) =>
    expectRefusal(
      {
        'machines.ts': machine(`import { value } from './part.ts';`, 'value'),
        'part.ts': `\n${line}\nexport { value };`,
      },
      new RegExp(`^\\S*part\\.ts:2: .*${text}[^\n]*$`),
    ),
  );

  test.each([
    [{ 'index.js': `module.exports = require('./a.node');`, 'a.node': '' }, 'needs a native addon'],
    [{ 'index.js': 'module.exports = (a) => require(a);', 'binding.gyp': '' }, 'needs a native addon'],
    [{ 'index.js': 'module.exports = (a) => require(a);' }, 'loads a module by a computed name'],
  ])('a library with %j', (files, text) =>
    expectRefusal(
      {
        'machines.ts': machine(`\nimport outer from 'outer';`, 'outer'),
        'node_modules/outer/index.js': `module.exports = require('inner');`,
        ...Object.fromEntries(
          Object.entries(files).map(([name, each]) => [`node_modules/inner/${name}`, each]),
        ),
      },
      new RegExp(`^\\S*machines\\.ts:2: outer ${text}[^\n]*$`),
    ),
  );

  test.each([
    [`export { MapMachine } from 'gaios/recipes';`, 'is a recipe.*gaios serve'],
    [`export class Old extends Machine { static smId = 2; }`, 'Old extends a class of gaios/migrate'],
    [`export class Twin extends StrictMachine { static smId = 1; }`, 'have the same smId'],
    [`export class Nameless extends StrictMachine {}`, 'needs `static smId`'],
  ])('%s', (line, text) =>
    expectRefusal(
      { 'machines.ts': machine(`import { Machine } from 'gaios/migrate';\n${line}`) },
      new RegExp(`^machines\\.ts:2: .*${text}`),
    ),
  );

  test('the module of the server', () =>
    expectRefusal(
      { 'machines.ts': `\nexport const machines = new URL('./other.ts', import.meta.url);` },
      /machines\.ts:2: this is the module of the server/,
    ));

  test('no machine', () =>
    expectRefusal({ 'machines.ts': 'export const a = 1;' }, /^machines\.ts: it exports no/));

  test('code that throws when it is loaded', () =>
    expectRefusal({ 'machines.ts': machine(`\nthrow new Error('no');`) }, /Error: no at .*machines\.ts:2:7/));

  test('too much data', () =>
    expectRefusal(
      { 'machines.ts': machine('', `'${randomBytes(4_300_000).toString('base64')}'`) },
      /MiB after compression, and the limit is 4 MiB/,
    ));

  test('a path that is no file', async () => {
    const folder = project({});
    mkdirSync(join(folder, 'folder.ts'));
    await expect(buildRelease(join(folder, 'none.ts'))).rejects.toThrow(/none\.ts .* no such file/);
    await expect(buildRelease(join(folder, 'folder.ts'))).rejects.toThrow(/not a file/);
    await expect(buildRelease(new URL('data:,a'))).rejects.toMatchObject({ code: 'INVALID_RELEASE' });
  });
});
