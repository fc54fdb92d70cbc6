import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, expect, test } from '@jest/globals';
import { packTar } from 'modern-tar';
import { readTar } from '../../src/backups/tar.ts';

const root = mkdtempSync(join(tmpdir(), 'gaios-sparse-'));
afterAll(() => rmSync(root, { recursive: true }));

/** Unpacks an archive with one entry as bsdtar writes it, and returns the file. */
const unpack = async (regions: number[][], data: string, size: number, pax = {}): Promise<string> => {
  const map = `${[regions.length, ...regions.flat()].join('\n')}\n`;
  const body = map.padEnd(512 * Math.ceil(map.length / 512), '\0') + data;
  const header = {
    name: 'backup/GNUSparseFile.0/state.db',
    size: body.length,
    pax: {
      'GNU.sparse.major': '1',
      'GNU.sparse.minor': '0',
      'GNU.sparse.name': 'backup/state.db',
      'GNU.sparse.realsize': `${size}`,
      ...pax,
    },
  };
  const archive = Readable.from([await packTar([{ header, body }])]);
  const folder = await readTar(archive, join(root, crypto.randomUUID()));
  return readFileSync(join(folder, 'state.db'), 'latin1');
};

test('a sparse entry gets its real name, and zeros in its holes', async () => {
  const regions = [
    [2, 3],
    [100_000, 1],
    [100_003, 0],
  ];
  expect(await unpack(regions, 'abcd', 100_003)).toBe(`\0\0abc${'\0'.repeat(99_995)}d\0\0`);
  expect(await unpack([], '', 3)).toBe('\0\0\0');
});

test('a map may take several blocks', async () => {
  const regions = Array.from({ length: 300 }, (_, at) => [2 * at, 1]);
  expect(await unpack(regions, 'x'.repeat(300), 600)).toBe('x\0'.repeat(300));
});

test.each([
  [
    'overlap',
    [
      [0, 2],
      [1, 1],
    ],
    'abc',
  ],
  ['end behind the file', [[8, 3]], 'abc'],
  ['lack data', [[0, 4]], 'abc'],
  ['leave data over', [[0, 2]], 'abc'],
  ['have a negative offset', [[-1, 3]], 'abc'],
])('an entry whose regions %s is damaged', async (_, regions, data) => {
  await expect(unpack(regions, data, 10)).rejects.toMatchObject({
    code: 'CHECKPOINT_DAMAGED',
    message: expect.stringContaining('the map of a sparse file'),
  });
});

test('the real name is checked like any other', async () => {
  await expect(unpack([], '', 1, { 'GNU.sparse.name': '../state.db' })).rejects.toMatchObject({
    code: 'CHECKPOINT_BAD_NAME',
  });
});
