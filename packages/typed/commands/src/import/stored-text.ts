/**
 * SQLite stores any bytes as text, and its driver replaces the invalid ones with U+FFFD. A text may also really have that
 * character. Only the stored bytes tell, so the first U+FFFD starts a second reading of the same rows, as bytes.
 */

import type Database from 'better-sqlite3';

export class StoredText {
  readonly #statement: Database.Statement;
  #rows: IterableIterator<(Buffer | null)[]> | undefined;
  #row: readonly (Buffer | null)[] | undefined;
  #number = 0;
  #encoding = '';

  /** The statement must be running, so that both readings have one snapshot. */
  constructor(statement: Database.Statement) {
    this.#statement = statement;
  }

  /** Whether `text` differs from what is stored. Rows count from 1, and must be asked for in order. */
  wasReplaced(text: string, row: number, column: number): boolean {
    if (!text.includes('\uFFFD')) return false;
    try {
      this.#rows ??= this.#begin();
      for (; this.#number < row; this.#number++) this.#row = this.#rows.next().value as (Buffer | null)[];
      const decoder = new TextDecoder(this.#encoding, { fatal: true, ignoreBOM: true });
      return decoder.decode(this.#row?.[column] ?? undefined) !== text;
    } catch {
      // Invalid bytes, or a statement that cannot be a subquery.
      return true;
    }
  }

  close(): void {
    this.#rows?.return?.();
  }

  #begin(): IterableIterator<(Buffer | null)[]> {
    const { database, source } = this.#statement;
    this.#encoding = database.prepare('SELECT * FROM pragma_encoding').pluck().get() as string;
    const names = this.#statement.columns().map((_, at) => `c${at}`);
    const sql = `WITH gaios_rows (${names.join()}) AS (${source.replace(/;[\s;]*$/, '')}
      ) SELECT ${names.map((name) => `CAST(${name} AS BLOB)`).join()} FROM gaios_rows`;
    return database.prepare<[], (Buffer | null)[]>(sql).raw().iterate();
  }
}
