/** The writes that entries leave to their commit. Each overwrites one row, so only the last of its kind counts. */

import type Database from 'better-sqlite3';

import { keepingChanges } from '../sql/determinism.ts';

/** Returns the parameters of a write. Most writes are replaced before anybody needs them. */
export type LateParameters = () => readonly unknown[];

export class LateWrites {
  /** By their SQL. The object is replaced at each change, so a failed batch can put the earlier one back. */
  pending: Readonly<Record<string, LateParameters | undefined>> = {};
  readonly #raw: Database.Database;
  readonly #statements: Record<string, Database.Statement> = {};

  constructor(raw: Database.Database) {
    this.#raw = raw;
  }

  /** Pass undefined if the entry makes this write itself. */
  set(sql: string, parameters: LateParameters | undefined): void {
    const pending = { ...this.pending };
    pending[sql] = parameters;
    this.pending = pending;
  }

  run(writes: LateWrites['pending'] = this.pending): void {
    for (const [sql, parameters] of Object.entries(writes))
      if (parameters !== undefined) (this.#statements[sql] ??= this.#raw.prepare(sql)).run(...parameters());
  }

  /** A replica that has just committed has nothing to write, so a handler must not see that this one had. */
  runUnnoticed(): void {
    if (Object.values(this.pending).some(Boolean)) keepingChanges(this.#raw, () => this.run());
  }
}
