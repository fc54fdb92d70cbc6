/**
 * Puts the session journal in front of the tables of sessions and replies. Only the log decides when the journal is moved
 * into the tables, and its row is overwritten in place. So the journal leaves the same bytes in the file of every replica.
 */

import type { StoredSession } from '@gaios/machine';
import type { Reply } from '@gaios/handles/internal';

import { JOURNAL_BYTES, SessionJournal } from '../sql/session-journal.ts';
import { SqliteStore } from './sqlite-store.ts';

/** It has row ids, since SQLite would otherwise treat the whole blob as a key. Its id of 0 leaves `last_insert_rowid()` as it begins. */
const TABLE = `
CREATE TABLE gaios_journal (id INTEGER PRIMARY KEY, records BLOB NOT NULL) STRICT;
INSERT INTO gaios_journal VALUES (0, zeroblob(${JOURNAL_BYTES}))`;
const WRITE = 'UPDATE gaios_journal SET records = ? WHERE id = 0';

export class JournaledStore extends SqliteStore {
  /** Whether changes go to the journal. Otherwise the first change empties it. */
  protected usesJournal = false;
  #loaded: SessionJournal | undefined;
  #hasChanged = false;

  override session(id: string): StoredSession | undefined {
    const session = this.#journal().of(id)?.session;
    return session === undefined ? super.session(id) : { ...session };
  }

  /** The sessions in the journal were used after all others, whatever their rows say. */
  override oldestSession(owner?: string): StoredSession | undefined {
    const journal = this.#journal();
    const first = super.oldestSession(owner);
    if (first !== undefined && journal.of(first.id)?.session === undefined) return first;
    const recent = journal.inOrderOfUse().flatMap(({ session }) => session ?? []);
    const older =
      first &&
      this.oldestSessionExcept(
        recent.map(({ id }) => id),
        owner,
      );
    const oldest =
      older ?? recent.find((each) => owner === undefined || (owner !== '' && each.owner === owner));
    return oldest && { ...oldest };
  }

  override putSession(session: StoredSession): void {
    if (this.#changing()) this.#journal().putSession(session);
    else super.putSession(session);
  }

  override deleteSession(id: string): void {
    if (this.#journal().of(id) !== undefined) this.#moveToTables();
    super.deleteSession(id);
  }

  override reply(id: string, number: number): Reply | undefined {
    const changes = this.#journal().of(id);
    if (number < (changes?.confirmedBelow ?? 0)) return undefined;
    const reply = changes?.replies.find((each) => each.number === number);
    return reply === undefined ? super.reply(id, number) : { status: reply.status, value: reply.value };
  }

  override putReply(id: string, number: number, reply: Reply): void {
    if (this.#changing()) this.#journal().putReply(id, number, reply);
    else super.putReply(id, number, reply);
  }

  override deleteRepliesBelow(id: string, number: number, bytes?: number): number {
    if (!this.#changing()) return super.deleteRepliesBelow(id, number, bytes);
    bytes ??= this.#bytesOfRepliesBelow(id, number);
    this.#journal().deleteRepliesBelow(id, number);
    return bytes;
  }

  /** Call this at the end of an entry. */
  end(): void {
    if (!this.#hasChanged) return;
    if (this.#journal().isFull) this.#moveToTables();
    const journal = this.#journal();
    if (!journal.hasTable) this.database.exec(TABLE);
    journal.hasTable = true;
    const snapshot = journal.snapshot();
    if (this.cache?.defersJournal(journal, WRITE, () => [snapshot()]) !== true)
      this.database.run(WRITE, snapshot());
  }

  #bytesOfRepliesBelow(id: string, below: number): number {
    const { confirmedBelow = 0, journaledFrom = Infinity, replies = [] } = this.#journal().of(id) ?? {};
    let bytes = confirmedBelow < journaledFrom ? this.bytesOfReplies(id, confirmedBelow, below) : 0;
    for (const { number, value } of replies) if (number < below) bytes += value.length;
    return bytes;
  }

  /** Call this before each change. Returns whether the change goes to the journal. */
  #changing(): boolean {
    if (this.usesJournal) this.#hasChanged = true;
    else if (!this.#journal().isEmpty) this.#moveToTables();
    return this.usesJournal;
  }

  #moveToTables(): void {
    const journal = this.#journal();
    for (const { id, confirmedBelow, replies, session } of journal.inOrderOfUse()) {
      if (confirmedBelow > 0) super.deleteRepliesBelow(id, confirmedBelow, 0);
      for (const reply of replies) super.putReply(id, reply.number, reply);
      if (session !== undefined) super.putSession(session);
    }
    this.#loaded = new SessionJournal(journal.hasTable);
    this.#hasChanged = true;
  }

  #journal(): SessionJournal {
    return (this.#loaded ??= this.cache?.journal(() => this.#storedJournal()) ?? this.#storedJournal());
  }

  #storedJournal(): SessionJournal {
    const hasTable =
      this.database.value("SELECT 1 FROM sqlite_schema WHERE name = 'gaios_journal'") !== undefined;
    if (!hasTable) return new SessionJournal(false);
    return SessionJournal.decode(this.database.value('SELECT records FROM gaios_journal'));
  }
}
