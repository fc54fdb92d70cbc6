/** What the readers of all formats make of a file. */

export interface Row {
  readonly format: 'csv' | 'json' | 'sqlite';
  /** The line where it begins. The rows of a database or a JSON array count from 1 instead. */
  readonly line: number;
  /** The line where a row of a JSON array begins. */
  readonly lineOfElement?: number;
  readonly names: readonly string[];
  /**
   * JSON texts, except in CSV. There, undefined is an empty cell without quotes, and null is the text of `--null`. In a
   * database, undefined is text with invalid bytes.
   */
  readonly cells: readonly (string | null | undefined)[];
  /** The delimiter between the cells, if the file is CSV. */
  readonly delimiter?: string;
}

/** More than any argument may have. It bounds the memory if a quote or a line never ends. */
export const ROW_LENGTH_MAX = 4 * 1024 * 1024;
