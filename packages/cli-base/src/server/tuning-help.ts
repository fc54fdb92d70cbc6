/** The help for the `--tuning-…` flags: first the few that an operator may need, and on request the others. */

import { Help } from 'commander';
import { optionRows, type OptionRow } from 'gaios/engine';
import { settingRows } from '@gaios/operations/internal';

const WIDTH = 100;
const INDENT = '      ';

const SCALES: Partial<Record<OptionRow['unit'], Readonly<Record<string, number>>>> = {
  bytes: { GiB: 2 ** 30, MiB: 2 ** 20, KiB: 2 ** 10 },
  ms: { h: 3_600_000, m: 60_000, s: 1000, ms: 1 },
};

/** A number as a flag or a file takes it: `5s`, `64MiB`, `10_000`. */
export const amountOf = (value: number, unit: OptionRow['unit']): string => {
  const scales = value === 0 ? [] : Object.entries(SCALES[unit] ?? {});
  const [name, size] = scales.find(([, each]) => value % each === 0) ?? ['', 1];
  return (value / size).toLocaleString('en-US').replaceAll(',', '_') + name;
};

const helpOf = (isWanted: (row: OptionRow) => boolean): string =>
  Object.entries<OptionRow>(optionRows)
    .filter(([, row]) => isWanted(row))
    .flatMap(([name, { unit, default: usual, reason, whenToChange = '' }]) => {
      // `timeoutMs` has no flag here, since it is an ordinary option, too.
      const setting = settingRows.find(({ key }) => key === `tuning.${name}`);
      if (setting === undefined) return [];
      const text = new Help().boxWrap(`${reason} ${whenToChange}`.trim(), WIDTH - INDENT.length);
      return `  ${setting.flag} (default: ${amountOf(usual, unit)})\n${text.replaceAll(/^/gm, INDENT)}\n`;
    })
    .join('');

const common = (): string =>
  `Tuning that you may need:\n${helpOf(({ whenToChange }) => whenToChange !== undefined)}`;

export const commonTuningHelp = (): string =>
  `${common()}\nYou should not need the other tuning options. --help-tuning lists them.`;

export const allTuningHelp = (): string =>
  `${common()}\nTuning that you should not need:\n${helpOf(({ whenToChange }) => whenToChange === undefined)}`;
