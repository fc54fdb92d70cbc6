import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from '@jest/globals';
import { nodeLoader } from '../../plugin/src/release-loader.ts';
import { API_LEVEL, describeRelease, ownRelease, packRelease, warningsOf } from '../src/internal.ts';
import { unpackRelease } from '../src/pack.ts';
import { build, load, machine, probe, project, type Files } from './project.ts';

const openIn = (folder: string) => ownRelease(join(folder, 'machines.ts'), nodeLoader());
const open = (files: Files, libraries?: string[]) => openIn(project(files, libraries));

describe('a hook', () => {
  test.each([
    'export const authorize = () => false;',
    'export default { authorize: () => false };',
    'export default { default: { authenticate() {} } };',
    'export default new (class { authorize() {} })();',
    'export default function authorize() {}',
    'export const clients = { authorize() {} };',
    'export const authorise = () => false;',
    'export default { start() {} };',
    'export default { performers: [] };',
  ])('is refused, but loads from a log: %s', async (line) => {
    const bytes = await build({ 'machines.ts': machine(line) });
    const old = packRelease({ ...unpackRelease(bytes), level: 1 });
    for (const each of [bytes, old])
      await expect(ownRelease(each, nodeLoader())).rejects.toThrow(/^machines\.ts.*`\w+`.*gaios serve/);
    expect(probe(load(old))).toBe(0);
  });

  test('is not confused with data', async () => {
    expect(probe(await open({ 'machines.ts': machine('export default { start: 1 };') }))).toBe(0);
  });
});

test.each([
  ['#next = 1; #take = () => this.#next++;', 'private field #next'],
  ['static next = 1; #take() { return Orders.next++; }', 'static field next'],
])('a module with %s is refused, but its built release opens', async (members, field) => {
  const files = {
    'machines.ts': `import { StrictMachine } from 'gaios';
      export class Orders extends StrictMachine {
        static smId = 1; state = {}; ${members} place = this.command(() => this.#take());
      }`,
  };
  await expect(open(files)).rejects.toThrow(`machines.ts: a handler of Orders changes the ${field}`);
  expect((await ownRelease(await build(files), nodeLoader())).classes.size).toBe(1);
});

describe('a module', () => {
  const { toFixed } = Object.getOwnPropertyDescriptors(Number.prototype);
  afterEach(() => {
    Reflect.deleteProperty(BigInt.prototype, 'toJSON');
    Reflect.deleteProperty(Array.prototype, 'last');
    Reflect.deleteProperty(Reflect, 'metadata');
    Reflect.defineProperty(Number.prototype, 'toFixed', toFixed);
  });

  test.each([
    ['BigInt.prototype.toJSON ??= () => 1;', 'changes BigInt.prototype.toJSON. '],
    ['Number.prototype.toFixed = () => 1;', 'changes Number.prototype.toFixed. '],
    ['Array.prototype.last = () => 1;', 'changes Array.prototype.last. '],
    [`import { readdirSync } from 'fs';\nreaddirSync('.');`, 'machines.ts:2: the release reads "."'],
  ])(
    'is refused, also the second time, but a release that was built before loads: %s',
    async (head, message) => {
      const files = { 'machines.ts': machine(head) };
      const refusal = { code: 'INVALID_RELEASE', message: expect.stringContaining(message) };
      for (const _ of [1, 2]) await expect(open(files)).rejects.toMatchObject(refusal);
      expect(probe(await ownRelease(await build(files), nodeLoader()))).toBe(0);
    },
  );

  test('may have a polyfill', async () => {
    const head = `Reflect.metadata = () => 1;
      Object.defineProperty(Array.prototype, 'last', { value: () => 1, configurable: true });`;
    expect(probe(await open({ 'machines.ts': machine(head) }))).toBe(0);
  });
});

describe('a warning', () => {
  afterEach(() => {
    Reflect.deleteProperty(BigInt.prototype, 'toJSON');
    Reflect.deleteProperty(globalThis, 'config');
  });

  test('is not given for ordinary libraries, or an import of fs', async () => {
    const head = `import { z } from 'zod'; import _ from 'lodash'; import fs from 'node:fs';`;
    expect(warningsOf(await open({ 'machines.ts': machine(head, '[z, _, fs]') }, ['zod', 'lodash']))).toEqual(
      [],
    );
  });

  test('names a built-in that other code of the process has changed', async () => {
    Reflect.set(BigInt.prototype, 'toJSON', () => 1);
    const release = await open({ 'machines.ts': machine() });
    expect(warningsOf(release)).toEqual([expect.stringContaining('changes BigInt.prototype.toJSON. ')]);
  });

  test.each([`fs.existsSync('.')`, `fs.readdirSync('/proc/')`, `fs.readFileSync('missing')`])(
    'names a look at the disk that gets no file of the project: %s',
    async (look) => {
      const release = await open({
        'machines.ts': machine(`import fs from 'fs';\ntry { ${look}; } catch {}`),
      });
      expect(warningsOf(release)).toEqual([expect.stringMatching(/^machines\.ts:2: the release reads/)]);
    },
  );

  const withLibrary = (text: string) =>
    open({
      'machines.ts': machine(`import count from 'tokens';`, 'count()'),
      'node_modules/tokens/index.js': text,
    });

  test('names a library that looks for its own files', async () => {
    const release = await withLibrary(`module.exports = () => __dirname + '/core.wasm';`);
    expect(warningsOf(release)).toEqual([
      expect.stringMatching(/^machines\.ts:1: tokens looks for its own files/),
    ]);
    expect(() => probe(release)).toThrow(/^__dirname/);
    await expect(withLibrary('export default import.meta.url;')).rejects.toThrow(
      /^[^$]*tokens looks for[^$]*$/,
    );
  });

  test.each([
    ['', 'config.fee'],
    ['', 'globalThis.config?.fee ?? 0'],
    ['', `global['config'].fee`],
    ['const all = globalThis as any;', 'all.config.fee'],
    ['const { Map: _, config: given } = globalThis;', 'given?.fee'],
  ])('names a variable of the process that only a handler needs: %s %s', async (head, value) => {
    const files = { 'machines.ts': machine(head, value) };
    const builtElsewhere = await open(files);
    expect(warningsOf(builtElsewhere)).toEqual([expect.stringContaining('global variable `config`')]);
    Reflect.set(globalThis, 'config', { fee: 2 });
    const release = await open(files);
    expect([probe(release), release.level, builtElsewhere.level]).toEqual([2, API_LEVEL, API_LEVEL]);
    expect(release.hash).not.toBe(builtElsewhere.hash);
    expect(warningsOf(release)).toEqual([expect.stringContaining('config would be undefined')]);
  });

  test.each([
    ['globalThis.config = 1;', 'config'],
    ['', `[(config) => config, 'globalThis.config', this.config, typeof window, process.version]`],
    [`import read from 'settings';`, 'read().config'],
  ])('is not given for other uses of such a name: %s %s', async (head, value) => {
    Reflect.set(globalThis, 'config', {});
    const release = await open({
      'machines.ts': machine(head, value),
      'node_modules/settings/index.js': 'module.exports = () => globalThis.config ?? {};',
    });
    expect([release.level, warningsOf(release)]).toEqual([API_LEVEL, []]);
  });

  test('is given if the module loads only with the globals of the process', async () => {
    Reflect.set(globalThis, 'config', { fee: 2 });
    const release = await open({ 'machines.ts': machine('const { fee } = config;', 'fee') });
    expect([probe(release), describeRelease(release.bytes).level]).toEqual([2, API_LEVEL]);
    expect(warningsOf(release)).toEqual([expect.stringMatching(/needs global variables.*machines\.ts:1/)]);
    const inConstructor = await open({ 'machines.ts': machine().replace('count: 0', 'count: config.fee') });
    expect(warningsOf(inConstructor)).toEqual([expect.stringContaining('needs global variables')]);
  });
});

test.each([
  ['export class Files { load(name) { return import(\nname); } }', 'computed name'],
  [`import addon from './a.node'; export const Files = () => addon;`, 'native addon'],
])('a part of a library is refused only if it is used: %s', async (text, message) => {
  const using = (name: string) =>
    open({
      'machines.ts': machine(`import { ${name} } from 'builder';`, name),
      'node_modules/builder/package.json': '{ "type": "module", "sideEffects": false }',
      'node_modules/builder/index.js': `export const one = 1; export * from './files.js'; export const unused = (a) => import(a);`,
      'node_modules/builder/files.js': text,
      'node_modules/builder/a.node': '',
    });
  expect(probe(await using('one'))).toBe(1);
  await expect(using('Files')).rejects.toThrow(message);
});

test('a .sql file is the same text, however it was saved', async () => {
  const folder = project({ 'machines.ts': machine(`import first from './1.sql';`, 'first') });
  const saved = (contents: string | Uint8Array) => {
    writeFileSync(join(folder, '1.sql'), contents);
    return openIn(folder);
  };
  const text = "-- Café\nSELECT '`${a}\\';\n";
  const first = await saved(text);
  expect(probe(first)).toBe(text);
  const onWindows = `\uFEFF${text.replaceAll('\n', '\r\n')}`;
  for (const each of [onWindows, Buffer.from(onWindows, 'utf16le')])
    expect((await saved(each)).hash).toBe(first.hash);
  expect((await saved(`${text};`)).hash).not.toBe(first.hash);
  await expect(saved(Buffer.from(text, 'latin1'))).rejects.toThrow(/machines\.ts:1: .*1\.sql .*UTF-8/);
});
