import { settingRows } from '../../../../sm-sqlite-base/src/base/settings.ts';

/** For `each`: the defaults, and every option alone, far from its default. */
export const eachOption: (readonly [string, object])[] = [
  ['the defaults', {}],
  ['safeIntegers', { safeIntegers: true }],
  ['databaseBytesMax', { databaseBytesMax: 2 ** 26 }],
  ...Object.entries(settingRows).map(([name, { min }]) => [name, { [name]: min }] as const),
];
