import { settingRows } from '../../src/base/settings.ts';

/** For `each`: the defaults, and every option alone, far from its default. */
export const eachOption: (readonly [string, object])[] = [
  ['the defaults', {}],
  ['safeIntegers', { safeIntegers: true }],
  ['databaseBytesMax', { databaseBytesMax: 2 ** 26 }],
  ...Object.entries(settingRows).map(([name, { min }]) => [name, { [name]: min }] as const),
];

/** With these, a machine has bigints, the smallest cache and a limit of size. */
export const OTHER_OPTIONS = {
  safeIntegers: true,
  databaseBytesMax: 2 ** 28,
  cacheBytes: settingRows.cacheBytes.min,
};
