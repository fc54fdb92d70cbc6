import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { directory } from '@gaios/test-harness/temporary-folder';
import { ProgressFile } from './progress.ts';

const using = <T>(act: (file: ProgressFile) => T): T => {
  const file = new ProgressFile(join(directory, 'progress'));
  try {
    return act(file);
  } finally {
    file.close();
  }
};

test.each([
  [
    'a flipped number',
    (bytes) => bytes.fill('5', bytes.indexOf('"rows":4') + 7, bytes.indexOf('"rows":4') + 8),
  ],
  ['a flipped brace', (bytes) => bytes.fill('z', bytes.indexOf('{"rows"'), bytes.indexOf('{"rows"') + 1)],
  ['a zeroed block', (bytes) => bytes.fill(0, 4096)],
  ['a cut', (bytes) => bytes.subarray(0, 4096)],
])('a progress file with %s is refused, with a remedy', (_what, damage) => {
  const progress = { rows: 4, hash: 'abc' };
  using((file) => file.write(progress));
  expect(using((file) => file.read())).toEqual(progress);
  const path = join(directory, 'progress');
  writeFileSync(path, damage(readFileSync(path)));
  expect(() => using((file) => file.read())).toThrow(/progress is damaged.*--from-line/);
});
