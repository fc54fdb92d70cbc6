/** An addon that was never compiled, or for another Node.js, must not be reported as a failed disk. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { expect, test } from '@jest/globals';
import { needsCompiler, sqlite12 } from '../../../../scripts/workspace.mjs';
import { toStorageError } from './errors.ts';

const thrownBy = (act: () => unknown): unknown => {
  try {
    return act();
  } catch (error) {
    return error;
  }
};
const notCompiled = {
  code: 'STORAGE_NOT_COMPILED',
  message: expect.stringContaining(
    needsCompiler ? 'npm rebuild better-sqlite3' : 'npm install better-sqlite3@13',
  ),
};

test('an addon that was never compiled', () => {
  const ofSqlite = createRequire(join(sqlite12(), 'package.json'));
  const bindings = ofSqlite('bindings') as (name: string) => unknown;
  expect(toStorageError(thrownBy(() => bindings('never_compiled.node')))).toMatchObject(notCompiled);
});

test('a system for which version 13 has no binary', () => {
  const nativeBinding = join(tmpdir(), 'absent/better-sqlite3/build/Release/better_sqlite3.node');
  expect(toStorageError(thrownBy(() => new Database(':memory:', { nativeBinding })))).toMatchObject(
    notCompiled,
  );
});

test('an addon that this Node.js cannot load', () => {
  const folder = mkdtempSync(join(tmpdir(), 'gaios-addon-'));
  const nativeBinding = join(folder, 'other.node');
  try {
    writeFileSync(nativeBinding, 'of another machine');
    const error = thrownBy(() => new Database(':memory:', { nativeBinding }));
    expect(toStorageError(error)).toMatchObject(notCompiled);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
