/**
 * The tables as the engine uses them: transactions, and a copy in memory of the rows in `store`, `journal`, `groups`
 * and `segments`. Anything newer is in the memtable (engine/memtable.ts).
 */

import type { StoredGroup } from '@gaios/sm-base';
import type Database from 'better-sqlite3';
import { damaged } from '../base/errors.ts';
import { Extents } from './extents.ts';
import { putJournalStatement, putNodeStatement, putStoreStatement } from './open-database.ts';
import {
  groupCells,
  groupChecksum,
  journalCells,
  nodeCells,
  nodeChecksum,
  parseGroup,
  parseJournal,
  parseNode,
  parseSegment,
  parseStore,
  segmentCells,
  segmentChecksum,
  storeCells,
  storeChecksum,
} from './rows.ts';
import type { GroupRow, JournalRow, NodeRow, SegmentRow, StoreRow } from './schema.ts';
import type { Segments } from '../journal/segments.ts';

const noGroup = { meta: undefined, extentCount: 0, extentsSum: 0, nextExtent: 1, lastCommit: 0 } as const;

export class Tables {
  readonly extents: Extents;
  readonly #database: Database.Database;
  readonly #begin: Database.Statement;
  readonly #commit: Database.Statement;
  readonly #putStore: Database.Statement;
  readonly #putGroup: Database.Statement;
  readonly #putSegment: Database.Statement;
  readonly #deleteSegment: Database.Statement;
  readonly #putNode: Database.Statement;
  readonly #putJournal: Database.Statement;
  #store: StoreRow;
  #journal: JournalRow;
  readonly #groups: Map<number, GroupRow>;
  #segments: ReadonlyMap<number, SegmentRow>;
  /** Changes of the present transaction. */
  readonly #stagedGroups = new Map<number, GroupRow>();
  readonly #stagedSegments = new Map<number, SegmentRow>();

  /** Reads and verifies all rows except the extents. */
  constructor(database: Database.Database, segments: Segments) {
    this.#database = database;
    this.extents = new Extents(database, segments, (segment, extents, neededBytes) => {
      const row = this.segment(segment);
      this.#stagedSegments.set(segment, {
        ...row,
        extentCount: row.extentCount + extents,
        neededBytes: row.neededBytes + neededBytes,
      });
    });
    this.#begin = database.prepare('BEGIN IMMEDIATE');
    this.#commit = database.prepare('COMMIT');
    this.#putStore = putStoreStatement(database);
    this.#putGroup = database.prepare(`INSERT OR REPLACE INTO groups VALUES (${'?, '.repeat(12)}?)`);
    this.#putSegment = database.prepare('INSERT OR REPLACE INTO segments VALUES (?, ?, ?, ?, ?)');
    this.#deleteSegment = database.prepare('DELETE FROM segments WHERE segment = ?');
    this.#putNode = putNodeStatement(database);
    this.#putJournal = putJournalStatement(database);
    this.#store = parseStore(this.#row('store'));
    this.#journal = parseJournal(this.#row('journal'));
    this.#groups = this.#loadGroups();
    this.#segments = this.#loadSegments();
  }

  get store(): StoreRow {
    return this.#store;
  }

  /** The highest commit of which something is in the tables. */
  get lastCommit(): number {
    let lastCommit = Math.max(this.#store.lastCommit, this.node().lastCommit, this.#journal.foldedCommit);
    for (const row of this.#groups.values()) lastCommit = Math.max(lastCommit, row.lastCommit);
    return lastCommit;
  }

  /** Commits everything or nothing. If `body` throws, the copy in memory is restored too. */
  transaction<T>(body: () => T): T {
    const [store, journal] = [this.#store, this.#journal];
    this.#begin.run();
    try {
      const result = body();
      const segments = this.#writeSegments();
      this.putJournal({ segmentCount: segments.size, segmentsSum: sumOf(segments) });
      this.#putJournal.run(...journalCells(this.#journal));
      this.#commit.run();
      for (const row of this.#stagedGroups.values()) this.#groups.set(row.groupIdx, row);
      this.#segments = segments;
      return result;
    } catch (error) {
      this.#store = store;
      this.#journal = journal;
      this.extents.forget();
      rollback(this.#database);
      throw error;
    } finally {
      this.#stagedGroups.clear();
      this.#stagedSegments.clear();
    }
  }

  group(groupIdx: number): GroupRow {
    return this.#stagedGroups.get(groupIdx) ?? this.#groups.get(groupIdx) ?? { groupIdx, ...noGroup };
  }

  /** The rows of all groups, from memory. */
  groupRows(): Iterable<GroupRow> {
    return this.#groups.values();
  }

  /** The groups as they are on disk, read and verified again. */
  groups(): StoredGroup[] {
    const rows = this.#loadGroups();
    return [...rows.values()].flatMap(({ groupIdx, meta }) => (meta ? [{ groupIdx, meta }] : []));
  }

  segment(segment: number): SegmentRow {
    const known = this.#stagedSegments.get(segment) ?? this.#segments.get(segment);
    return known ?? { segment, bytes: 0, extentCount: 0, neededBytes: 0 };
  }

  hasSegment(segment: number): boolean {
    return this.#segments.has(segment);
  }

  /** Ordered by number, as of the last transaction. */
  segmentRows(): SegmentRow[] {
    return [...this.#segments.values()].toSorted((a, b) => a.segment - b.segment);
  }

  node(): NodeRow {
    return parseNode(this.#row('node'));
  }

  get journal(): JournalRow {
    return this.#journal;
  }

  putGroup(row: GroupRow): void {
    const before = this.#stagedGroups.get(row.groupIdx) ?? this.#groups.get(row.groupIdx);
    this.#replaced(before === undefined ? 0 : groupChecksum(before), groupChecksum(row));
    this.#stagedGroups.set(row.groupIdx, row);
    this.#putGroup.run(...groupCells(row));
    if (before === undefined) this.putStore({ groupCount: this.#store.groupCount + 1 });
  }

  putStore(change: Partial<StoreRow>): void {
    const before = this.#store;
    this.#store = { ...before, ...change };
    this.#replaced(storeChecksum(before), storeChecksum(this.#store));
    this.#putStore.run(...storeCells(this.#store));
  }

  /** Records that the segment is written up to `bytes`. */
  putSegment(segment: number, bytes: number): void {
    this.#stagedSegments.set(segment, { ...this.segment(segment), bytes });
  }

  putNode(row: NodeRow): void {
    this.#replaced(nodeChecksum(this.node()), nodeChecksum(row));
    this.#putNode.run(...nodeCells(row));
  }

  /** The row is written at the end of the transaction. */
  putJournal(change: Partial<JournalRow>): void {
    this.#journal = { ...this.#journal, ...change };
  }

  #replaced(before: number, now: number): void {
    this.putJournal({ rowsSum: (this.#journal.rowsSum ^ before ^ now) >>> 0 });
  }

  /** Writes the changed rows. Deletes segments without extents, except the last one, which is still being written. */
  #writeSegments(): ReadonlyMap<number, SegmentRow> {
    if (this.#stagedSegments.size === 0) return this.#segments;
    const segments = new Map([...this.#segments, ...this.#stagedSegments]);
    const last = Math.max(...segments.keys());
    for (const [segment, { extentCount }] of segments) {
      if (extentCount > 0 || segment === last) continue;
      segments.delete(segment);
      this.#deleteSegment.run(segment);
    }
    for (const row of this.#stagedSegments.values())
      if (segments.has(row.segment)) this.#putSegment.run(...segmentCells(row));
    return segments;
  }

  #row(table: string): unknown[] {
    const cells: unknown = this.#database.prepare(`SELECT * FROM ${table}`).raw().get();
    return Array.isArray(cells) ? cells.slice(1) : [];
  }

  #loadGroups(): Map<number, GroupRow> {
    const rows = new Map<number, GroupRow>();
    let sum = storeChecksum(this.#store) ^ nodeChecksum(this.node());
    for (const cells of this.#rows('groups ORDER BY groupIdx')) {
      const row = parseGroup(cells);
      rows.set(row.groupIdx, row);
      sum ^= groupChecksum(row);
    }
    const expected = this.#store.groupCount;
    if (rows.size !== expected) throw damaged('group rows are missing', { found: rows.size, expected });
    if (sum >>> 0 !== this.#journal.rowsSum) throw damaged('some rows are older than others');
    return rows;
  }

  #loadSegments(): Map<number, SegmentRow> {
    const rows = new Map(this.#rows('segments').map((cells) => [Number(cells[0]), parseSegment(cells)]));
    const { segmentCount: expected, segmentsSum } = this.#journal;
    if (rows.size === expected && sumOf(rows) === segmentsSum) return rows;
    throw damaged('segment rows are missing', { found: rows.size, expected });
  }

  #rows(from: string): (readonly unknown[])[] {
    const rows = this.#database.prepare(`SELECT * FROM ${from}`).raw().all();
    return rows.map((cells) => (Array.isArray(cells) ? cells : []));
  }
}

function sumOf(segments: ReadonlyMap<number, SegmentRow>): number {
  let sum = 0;
  for (const row of segments.values()) sum ^= segmentChecksum(row);
  return sum >>> 0;
}

function rollback(database: Database.Database): void {
  try {
    if (database.inTransaction) database.exec('ROLLBACK');
  } catch {
    // The first error is the one to report. Nothing is committed either way.
  }
}
