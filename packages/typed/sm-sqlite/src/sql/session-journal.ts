/**
 * The recent changes of sessions and their replies (packages/sm-sqlite-base/README.md, "The session journal"): records that are
 * only appended, and what they add up to. Most replies are confirmed within moments, so they never reach their table.
 *
 * The stored form has `JOURNAL_BYTES`: a CRC-32 of the rest, each record after its length in two bytes, and then zeros.
 */

import zlib from 'node:zlib';
import { decodeState } from '@gaios/codec';
import { encodeOwn } from '@gaios/codec/internal';
import type { StoredSession } from '@gaios/machine';
import type { Reply, ReplyStatus } from '@gaios/handles/internal';
import { GaiosError } from '@gaios/sm-base';

/** A rule of execution. It holds several hundred commands, whose sessions take a few milliseconds to write to the tables. */
export const JOURNAL_BYTES = 32 * 1024;
const CRC_BYTES = 4;
const LENGTH_BYTES = 2;

/** The kinds of records. Sessions are numbered in the order of their `NAME` records. */
const NAME = 0;
const SESSION = 1;
const REPLY = 2;
const CONFIRMED = 3;

type JournalRecord =
  | readonly [typeof NAME, id: string]
  | readonly [
      typeof SESSION,
      index: number,
      floor: number,
      last: number,
      usedMs: number,
      bytes: number,
      owner: string | undefined,
    ]
  | readonly [typeof REPLY, index: number, number: number, status: ReplyStatus, value: Uint8Array]
  | readonly [typeof CONFIRMED, index: number, below: number];

/** What the tables lack of one session. */
export interface SessionChanges {
  readonly id: string;
  readonly index: number;
  /** Undefined only during the entry that first changes the session's replies. */
  session: StoredSession | undefined;
  /** The place of its last `SESSION` record, which gives the order of use. */
  used: number;
  /** The replies with lower numbers are deleted. */
  confirmedBelow: number;
  /** The table has no reply from this number on. */
  journaledFrom: number;
  /** In the order of their numbers. */
  readonly replies: (Reply & { readonly number: number })[];
}

export class SessionJournal {
  /** Whether the database has the journal's table. */
  hasTable: boolean;
  readonly #byIndex: SessionChanges[] = [];
  readonly #byId = new Map<string, SessionChanges>();
  #bytes: Buffer | undefined;
  #length = CRC_BYTES;

  constructor(hasTable: boolean) {
    this.hasTable = hasTable;
  }

  /** @throws GaiosError STORAGE_DAMAGED */
  static decode(stored: unknown): SessionJournal {
    if (!isSoundJournal(stored)) throw new GaiosError('STORAGE_DAMAGED', DAMAGED_JOURNAL);
    const journal = new SessionJournal(true);
    journal.#bytes = stored;
    while (journal.#length + LENGTH_BYTES < JOURNAL_BYTES && stored.readUInt16BE(journal.#length) > 0) {
      const from = journal.#length + LENGTH_BYTES;
      journal.#length = from + stored.readUInt16BE(journal.#length);
      journal.#apply(decodeState(stored.subarray(from, journal.#length)) as JournalRecord);
    }
    return journal;
  }

  get isEmpty(): boolean {
    return this.#byIndex.length === 0;
  }

  /** Whether the records no longer fit the stored form. */
  get isFull(): boolean {
    return this.#length > JOURNAL_BYTES;
  }

  of(id: string): Readonly<SessionChanges> | undefined {
    return this.#byId.get(id);
  }

  inOrderOfUse(): readonly Readonly<SessionChanges>[] {
    return this.#byIndex.toSorted((a, b) => a.used - b.used);
  }

  putSession({ id, floor, last, usedMs, bytes, owner }: StoredSession): void {
    this.#append([SESSION, this.#indexOf(id), floor, last, usedMs, bytes, owner]);
  }

  putReply(id: string, number: number, { status, value }: Reply): void {
    this.#append([REPLY, this.#indexOf(id), number, status, value]);
  }

  deleteRepliesBelow(id: string, number: number): void {
    this.#append([CONFIRMED, this.#indexOf(id), number]);
  }

  /** Returns a function that makes the stored form of the journal as it is now, whatever is appended meanwhile. */
  snapshot(): () => Buffer {
    const length = this.#length;
    return () => {
      const stored = Buffer.alloc(JOURNAL_BYTES);
      this.#bytes?.copy(stored, 0, 0, length);
      stored.writeUInt32BE(zlib.crc32(stored.subarray(CRC_BYTES)));
      return stored;
    };
  }

  #indexOf(id: string): number {
    const known = this.#byId.get(id);
    if (known === undefined) this.#append([NAME, id]);
    return known?.index ?? this.#byIndex.length - 1;
  }

  #append(record: JournalRecord): void {
    const encoded = encodeOwn(record, 0);
    const at = this.#length;
    this.#length += LENGTH_BYTES + encoded.length;
    this.#apply(record);
    if (this.isFull) return;
    const bytes = (this.#bytes ??= Buffer.alloc(JOURNAL_BYTES));
    bytes.set(encoded, bytes.writeUInt16BE(encoded.length, at));
  }

  #apply(record: JournalRecord): void {
    if (record[0] === NAME) return this.#name(record[1]);
    const changes = this.#byIndex[record[1]] as SessionChanges;
    if (record[0] === SESSION) {
      const [, , floor, last, usedMs, bytes, owner] = record;
      changes.session = { id: changes.id, owner, floor, last, usedMs, bytes };
      changes.used = this.#length;
    } else if (record[0] === REPLY) {
      const [, , number, status, value] = record;
      changes.replies.push({ number, status, value });
      changes.journaledFrom = Math.min(changes.journaledFrom, number);
    } else {
      changes.confirmedBelow = record[2];
      const { replies } = changes;
      while (replies.length > 0 && replies[0]!.number < changes.confirmedBelow) replies.shift();
    }
  }

  #name(id: string): void {
    const index = this.#byIndex.length;
    const changes = {
      id,
      index,
      session: undefined,
      used: 0,
      confirmedBelow: 0,
      journaledFrom: Infinity,
      replies: [],
    };
    this.#byIndex.push(changes);
    this.#byId.set(id, changes);
  }
}

export const DAMAGED_JOURNAL = 'the row of gaios_journal does not match its checksum';

export const isSoundJournal = (stored: unknown): stored is Buffer =>
  Buffer.isBuffer(stored) &&
  stored.length === JOURNAL_BYTES &&
  stored.readUInt32BE() === zlib.crc32(stored.subarray(CRC_BYTES));
