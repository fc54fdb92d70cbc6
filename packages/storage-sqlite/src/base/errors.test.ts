/** An addon that was never compiled, or for another Node.js, must not be reported as a failed disk. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { expect, test } from '@jest/globals';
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
  message: expect.stringContaining('npm rebuild better-sqlite3'),
};

test('an addon that was never compiled', () => {
  const ofSqlite = createRequire(createRequire(import.meta.url).resolve('better-sqlite3'));
  const bindings = ofSqlite('bindings') as (name: string) => unknown;
  expect(toStorageError(thrownBy(() => bindings('never_compiled.node')))).toMatchObject(notCompiled);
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
