/**
 * Begins and commits the transactions of a database (docs/internals/machines.md, "Commits on SQLite"). The group's log is
 * the durable record, so a batch may wait for the commit of later ones.
 *
 * A batch that fails rolls the whole transaction back, and after some errors SQLite does that by itself. The waiting
 * batches have been answered by then. So their statements run again before anybody uses the database. No handler does.
 *
 * Every batch changes the position, the header and the session journal. Their rows are written once for each commit, and before SQL reads them.
 */

import type Database from 'better-sqlite3';

import { LateWrites } from './late-writes.ts';
import { PositionRow, type Position } from './position.ts';
import { RedoLog, type Redo } from './redo-log.ts';

export class Transactions {
  /** Wraps each commit. */
  aroundCommit = (commit: () => void): void => commit();
  /** The statements of the waiting batches, and of the one that runs. */
  readonly redo: RedoLog = new RedoLog();
  readonly late: LateWrites;
  readonly #raw: Database.Database;
  readonly #row: PositionRow;
  readonly #begin: Database.Statement;
  readonly #commit: Database.Statement;
  /** Undefined after a failure, until it is read again. */
  #position: Position | undefined;
  /** The batches that have ended without a commit lead from one position to another. */
  #waiting: { readonly from: Position; readonly to: Position } | undefined;
  #isInBatch = false;
  /** Holds until the next commit. Meanwhile nothing is added to the redo log. */
  #mustCommit = false;
  /** Set from a failure until `restore` has succeeded, since even a rollback can fail. */
  #hasFailed = false;

  constructor(raw: Database.Database) {
    this.#raw = raw;
    this.late = new LateWrites(raw);
    this.#row = new PositionRow(raw);
    this.#begin = raw.prepare('BEGIN IMMEDIATE');
    this.#commit = raw.prepare('COMMIT');
  }

  /** That of the last batch, whether it waits or not. */
  get position(): Position {
    if (this.#position === undefined) this.restore();
    return (this.#position ??= this.#waiting?.to ?? this.#row.read());
  }

  get isWaiting(): boolean {
    return this.#waiting !== undefined;
  }

  /** Whether all that a read would see now is going to last. */
  get isSettled(): boolean {
    return !this.#isInBatch && (this.isWaiting || !this.#raw.inTransaction);
  }

  /** Runs a batch that leads to `next`, completely or not at all. It waits only if `mayWait` holds before and after it. */
  run(next: Position, body: () => void, mayWait: () => boolean): void {
    // After a failed commit, no batch may succeed until a commit does. And a stalled batch must not cause a redo each time.
    if (this.#mustCommit) this.commit();
    this.restore();
    const from = this.#waiting?.from ?? this.position;
    const earlierStatements = this.redo.length;
    const earlierWrites = this.late.pending;
    if (!mayWait()) this.requireCommit();
    this.#isInBatch = true;
    try {
      if (!this.isWaiting) this.#begin.run();
      body();
      this.#position = next;
      if (this.#mustCommit || !mayWait()) return this.#commitNow(next);
      this.#waiting = { from, to: next };
    } catch (error) {
      this.redo.truncate(earlierStatements);
      this.late.pending = this.isWaiting ? earlierWrites : {};
      this.#fail();
      throw error;
    } finally {
      this.#isInBatch = false;
    }
  }

  /** Call this after each statement that may have changed the database or the connection. */
  record<S>(redo: Redo<S>, statement: S, parameters: readonly unknown[]): void {
    if (this.#isInBatch && !this.#mustCommit) this.#mustCommit = !this.redo.add(redo, statement, parameters);
  }

  /** Writes the rows that wait for the commit. The commit writes them again, so a rollback may undo this. */
  flush(): void {
    // The position is only for views and queries.
    if (this.#waiting !== undefined && !this.#isInBatch) this.#row.write(this.#waiting.to);
    this.late.runUnnoticed();
  }

  /** The batch that runs, or else the next one, ends with a commit. */
  requireCommit(): void {
    this.#mustCommit = true;
  }

  /** Commits the waiting batches. Call this before anything needs them in the file, or needs no open transaction. */
  commit(): void {
    if (!this.isWaiting || this.#isInBatch) return;
    try {
      this.restore();
      if (this.#waiting !== undefined) this.#commitNow(this.#waiting.to);
    } catch (error) {
      this.#fail();
      throw error;
    }
  }

  /** Redoes the waiting batches if they were rolled back. Call this before each read. */
  restore(): void {
    const waiting = this.#waiting;
    if (waiting === undefined || this.#isInBatch || (this.#raw.inTransaction && !this.#hasFailed)) return;
    this.#rollBack();
    // A commit that has reported an error may have taken effect.
    if (!isSame(this.#row.read(), waiting.from)) return this.#committed();
    try {
      this.#begin.run();
      this.redo.replay();
      this.#hasFailed = false;
    } catch (error) {
      this.#fail();
      throw error;
    }
  }

  #commitNow(position: Position): void {
    this.late.run();
    this.#row.write(position);
    this.aroundCommit(() => {
      this.#commit.run();
      this.#committed();
    });
  }

  #committed(): void {
    this.redo.clear();
    this.late.pending = {};
    this.#waiting = undefined;
    this.#mustCommit = this.#hasFailed = false;
  }

  #fail(): void {
    this.#position = undefined;
    this.#mustCommit = this.#hasFailed = true;
    this.#rollBack();
  }

  #rollBack(): void {
    if (this.#raw.inTransaction) this.#raw.exec('ROLLBACK');
  }
}

const isSame = (a: Position, b: Position): boolean =>
  a.instanceId === b.instanceId && a.batchIndex === b.batchIndex && a.completeUpTo === b.completeUpTo;
