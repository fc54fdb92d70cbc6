/**
 * The replicated state in SQLite: one state machine for all groups of a node, with a database for each group. The state
 * need not fit into memory, and a start need not execute again what is already in the database.
 */

import { SqliteStateMachine, type MachineDatabase, type ReadDatabase } from '@gaios/sm-sqlite-base';
import type { ExecuteContext, ExecutedBefore, QueryContext } from 'gaios/engine';

import { applyOperation, KV_SM_ID } from './kv-logic.ts';
import { answerQueries, type Answer } from './queries.ts';
import type { Reply } from '../resp/reply.ts';
import { ENTRIES_TABLE, ReadStoredEntries, StoredEntries } from './sqlite-entries.ts';

export class SqliteKvMachine extends SqliteStateMachine<Reply> {
  readonly smId = KV_SM_ID;
  readonly migrations = [ENTRIES_TABLE];
  /** Shared by the operations of one transaction, so that only the first one asks whether there are deadlines. */
  #entries: StoredEntries | undefined;
  /** Groups whose database is known to lack the tables for deadlines. They do not pay for asking. */
  readonly #withoutDeadlines = new Set<number>();

  override executeBatch(
    values: readonly Uint8Array[],
    contexts: readonly ExecuteContext[],
  ): (Reply | ExecutedBefore)[] {
    try {
      return super.executeBatch(values, contexts);
    } finally {
      this.#entries = undefined;
    }
  }

  protected override apply(
    database: MachineDatabase,
    value: Uint8Array,
    { groupIdx, nowMs }: ExecuteContext,
  ): Reply {
    this.#entries ??= new StoredEntries(database, this.#withoutDeadlines.has(groupIdx));
    const reply = applyOperation(this.#entries, value, nowMs);
    this.#note(groupIdx, this.#entries);
    return reply;
  }

  override async loadCheckpointState(
    groupIdx: number,
    directory: string,
    files: readonly string[],
    instanceId: number,
  ): Promise<void> {
    try {
      await super.loadCheckpointState(groupIdx, directory, files, instanceId);
    } finally {
      this.#withoutDeadlines.delete(groupIdx);
    }
  }

  override query(query: unknown, { groupIdx }: QueryContext): Answer[] {
    return this.read(groupIdx, (database) => answerQueries(this.#reading(groupIdx, database), query));
  }

  #reading(groupIdx: number, database: ReadDatabase): ReadStoredEntries {
    const entries = new ReadStoredEntries(database, this.#withoutDeadlines.has(groupIdx));
    this.#note(groupIdx, entries);
    return entries;
  }

  #note(groupIdx: number, { hasDeadlineTables }: ReadStoredEntries): void {
    if (hasDeadlineTables) this.#withoutDeadlines.delete(groupIdx);
    else this.#withoutDeadlines.add(groupIdx);
  }
}
