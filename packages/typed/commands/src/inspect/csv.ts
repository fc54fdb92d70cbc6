/** Rows as CSV, quoted as in RFC 4180, for programs and for spreadsheets. */

import { printable } from '@gaios/sm-base';

export type CsvCell = string | number | bigint | null;

/** A spreadsheet would take such text for a formula, even in quotes. Some skip spaces, and accept the full-width signs. */
const FORMULA = /^(?:[\t\r\n]|\s*[=+\-@\uFF1D\uFF0B\uFF0D\uFF20])/;
/** The control characters other than tabs and line breaks. The output may end in a terminal, even through a pipe. */
const CONTROL = /[^\P{Cc}\t\r\n]/gu;

/** All text is in quotes, so NULL differs from an empty string, and a number from its digits. */
const fieldOf = (cell: CsvCell): string => {
  if (typeof cell !== 'string') return cell === null ? '' : String(cell);
  const text = cell.replace(CONTROL, printable).replaceAll('"', '""');
  return `"${FORMULA.test(cell) ? "'" : ''}${text}"`;
};

export const csv = (rows: readonly (readonly CsvCell[])[]): string =>
  rows.map((row) => `${row.map(fieldOf).join()}\n`).join('');
