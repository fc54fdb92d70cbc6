/** The report in `api/` shows what changes for users, and nothing else. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { run, thisCheckout } from './processes.ts';

const original = {
  'index.d.ts': `export { Box } from './box.js';`,
  'box.d.ts': `import { Base as Parent } from './base.js';
    /** A box. */
    export declare class Box extends Parent<string> {
      #private;
      private constructor();
      static open(/** How. */ mode: import('./base.js').Mode): Box;
      protected inner(): void;
    }`,
  'base.d.ts': `export type Mode = 'read' | 'write' | { size: number; name?: string; };
    export declare abstract class Base<T> { private cache; get(): T; }`,
};

const reorganised = {
  'index.d.ts': `export declare class Box { get(): string; static open(mode: Mode): Box; private constructor(); }
    type Mode = { name?: string; size: number; } | "write" | "read";
    export {};`,
};

const edited = (file, from, to) => ({ ...original, [file]: original[file].replace(from, to) });

const changed = {
  'an inherited member': edited('base.d.ts', 'get(): T;', ''),
  'the type argument of a base': edited('box.d.ts', '<string>', '<number>'),
  'a type that is not exported': edited('base.d.ts', 'name?', 'name'),
  'a class that is only a type': edited('index.d.ts', 'export', 'export type'),
  'the name of an export': edited('index.d.ts', 'Box', 'Box as Crate'),
};

/** One process for all, since the compiler takes long to load. Each variant is a program of its own. */
let reports;
beforeAll(async () => {
  const scratch = mkdtempSync(join(tmpdir(), 'gaios-api-'));
  const variants = Object.entries({ original, reorganised, ...changed }).map(([name, files], index) => {
    const folder = join(scratch, String(index));
    mkdirSync(folder);
    for (const [file, text] of Object.entries(files)) writeFileSync(join(folder, file), text);
    return [name, join(folder, 'index.d.ts')];
  });
  const script = `import { apiReports } from './scripts/api-report.mjs';
    const reportOf = (path) => apiReports(new Map([['box', path]])).get('box');
    console.log(JSON.stringify(${JSON.stringify(variants)}.map(([name, path]) => [name, reportOf(path)])));`;
  try {
    const { stdout } = await run(process.execPath, ['--input-type=module', '--eval', script], {
      cwd: thisCheckout,
    });
    reports = Object.fromEntries(JSON.parse(stdout));
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}, 120_000);

test('files, base classes, order, comments and private members do not show', () => {
  expect(reports.original).toContain('get(): string;');
  expect(reports.reorganised).toBe(reports.original);
});

test.each(Object.keys(changed))('a change of %s shows', (name) => {
  expect(reports[name]).not.toBe(reports.original);
});
