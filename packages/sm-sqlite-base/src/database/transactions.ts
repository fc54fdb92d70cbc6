/**
 * Begins and commits the transactions of a database (packages/sm-sqlite-base/README.md, "Commits on SQLite"). The group's log is
 * the durable record, so a batch may wait for the commit of later ones.
 *
 * A batch that fails rolls the whole transaction back, and after some errors SQLite does that by itself. The waiting
 * batches have been answered by then. So their statements run again before anybody uses the database. No handler does.
 * If the disk had no room for all of them at once, each gets a commit of its own, after which SQLite can reuse its room.
 *
 * Every batch changes the position, the header and the session journal. Their rows are written once for each commit, and before SQL reads them.
 */

import type Database from 'better-sqlite3';

import { isLackOfRoom } from '../base/errors.ts';
import { LateWrites } from './late-writes.ts';
import { contains, PositionRow, type Position } from './position.ts';
import { RedoLog, type Redo } from './redo-log.ts';

/** A batch that has ended without a commit. */
interface Batch {
  readonly to: Position;
  /** Where its statements begin and end in the redo log. */
  readonly start: number;
  readonly end: number;
  /** The late writes of this batch and the earlier ones. */
  readonly writes: LateWrites['pending'];
}

export class Transactions {
  /** Wraps each commit. */
  aroundCommit = (commit: () => void): void => commit();
  /** Asked after a batch that could wait otherwise. */
  isSmall = (): boolean => true;
  /** The statements of the waiting batches, and of the one that runs. */
  readonly redo: RedoLog = new RedoLog();
  readonly late: LateWrites;
  readonly #raw: Database.Database;
  readonly #row: PositionRow;
  readonly #begin: Database.Statement;
  readonly #commit: Database.Statement;
  /** Undefined after a failure, until it is read again. */
  #position: Position | undefined;
  /** Oldest first. */
  readonly #waiting: Batch[] = [];
  #isInBatch = false;
  /** Holds until the next commit. Meanwhile nothing is added to the redo log. */
  #mustCommit = false;
  /** Set from a failure until `restore` has succeeded, since even a rollback can fail. */
  #hasFailed = false;
  /** Holds until all waiting batches are committed. */
  #lackedRoom = false;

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
    return (this.#position ??= this.#waiting.at(-1)?.to ?? this.#row.read());
  }

  get isWaiting(): boolean {
    return this.#waiting.length > 0;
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
    const start = this.redo.length;
    const earlierWrites = this.late.pending;
    if (!mayWait()) this.requireCommit();
    this.#isInBatch = true;
    try {
      if (!this.isWaiting) this.#begin.run();
      body();
      this.#position = next;
      if (this.#mustCommit || !mayWait() || !this.isSmall()) return this.#commitNow(next);
      this.#waiting.push({ to: next, start, end: this.redo.length, writes: this.late.pending });
    } catch (error) {
      this.redo.truncate(start);
      this.late.pending = this.isWaiting ? earlierWrites : {};
      this.#fail(error);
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
    if (this.isWaiting && !this.#isInBatch) this.#row.write(this.#waiting.at(-1)!.to);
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
      if (this.#lackedRoom) return this.#commitEach();
      this.restore();
      if (this.isWaiting) this.#commitNow(this.#waiting.at(-1)!.to);
    } catch (error) {
      this.#fail(error);
      throw error;
    }
  }

  /** Redoes the waiting batches if they were rolled back. Call this before each read. */
  restore(): void {
    if (!this.isWaiting || this.#isInBatch || (this.#raw.inTransaction && !this.#hasFailed)) return;
    this.#rewind();
    if (!this.isWaiting) return;
    try {
      this.#begin.run();
      this.redo.replay(this.#waiting[0]!.start);
      this.#hasFailed = false;
    } catch (error) {
      this.#fail(error);
      throw error;
    }
  }

  /** Goes back to the last commit. A commit that has reported an error may have taken effect. */
  #rewind(): void {
    this.#rollBack();
    const stored = this.#row.read();
    this.#committed(this.#waiting.findLastIndex(({ to }) => contains(stored, to)) + 1);
  }

  #commitEach(): void {
    this.#rewind();
    while (this.isWaiting) {
      const { to, start, end, writes } = this.#waiting[0]!;
      this.#begin.run();
      this.redo.replay(start, end);
      this.#commitNow(to, writes, 1);
    }
  }

  /** Commits the open transaction, which has the first `count` of the waiting batches. */
  #commitNow(position: Position, writes = this.late.pending, count = this.#waiting.length): void {
    this.late.run(writes);
    this.#row.write(position);
    this.aroundCommit(() => {
      this.#commit.run();
      this.#committed(count);
    });
  }

  #committed(count: number): void {
    this.#waiting.splice(0, count);
    if (this.isWaiting) return;
    this.redo.clear();
    this.late.pending = {};
    this.#mustCommit = this.#hasFailed = this.#lackedRoom = false;
  }

  #fail(error: unknown): void {
    this.#position = undefined;
    this.#mustCommit = this.#hasFailed = true;
    this.#lackedRoom ||= isLackOfRoom(error);
    this.#rollBack();
  }

  #rollBack(): void {
    if (this.#raw.inTransaction) this.#raw.exec('ROLLBACK');
  }
}
