/** Explains a key, flag or variable that is no setting, by the nearest one that is. */

import { optionOf, settingRows, type SettingRow } from './settings.ts';

/** Longer than every name. It bounds the work of comparing. */
const NAME_LENGTH_MAX = 64;

/** @param form how the source names a setting */
export const whyUnknown = (name: string, form: 'key' | 'flag' | 'variable'): string => {
  const wanted = letters(name.replace(/^GAIOS_/, '')).slice(0, NAME_LENGTH_MAX);
  const byFile = settingRows.find((row) => optionOf(row) !== row.key && letters(optionOf(row)) === wanted);
  if (byFile !== undefined) return `is unknown; secrets must be given in a file: use ${byFile[form]}`;
  const rows = settingRows.filter(({ key }) => form !== 'key' || key !== 'config');
  const distances = rows.map((row) => distanceTo(row, wanted, letters(name.split('.').at(-1) ?? '')));
  return `is unknown; the closest known name is ${rows[distances.indexOf(Math.min(...distances))]?.[form]}`;
};

const letters = (name: string): string => name.toLowerCase().replaceAll(/[^a-z0-9]/g, '');

/** A right name in the wrong section is near, and so is the beginning of a name, such as one without its unit. */
const distanceTo = ({ key }: SettingRow, wanted: string, wantedLast: string): number => {
  const [whole, last] = [letters(key), letters(key.split('.').at(-1) ?? '')];
  if (last === wantedLast) return 0;
  if (whole.startsWith(wanted)) return 1 + whole.length / NAME_LENGTH_MAX;
  return Math.min(editDistance(wanted, whole), editDistance(wanted, last) + 1);
};

/** Levenshtein's distance. */
const editDistance = (one: string, other: string): number => {
  let above = Array.from({ length: other.length + 1 }, (_, at) => at);
  for (let i = 1; i <= one.length; i++) {
    const line = [i];
    for (let j = 1; j <= other.length; j++) {
      const replaced = above[j - 1]! + (one[i - 1] === other[j - 1] ? 0 : 1);
      line.push(Math.min(replaced, above[j]! + 1, line[j - 1]! + 1));
    }
    above = line;
  }
  return above[other.length]!;
};
