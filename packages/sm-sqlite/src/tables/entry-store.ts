/**
 * The store on which one entry is executed. It reads and writes a session once for all its commands in a row.
 *
 * It holds nothing back beyond its entry, because the bytes of the file must not depend on how a replica has batched the
 * entries. Under revision 1 it holds nothing back at all, so that those bytes are the same as with Gaios 0.3.0.
 */

import type { Header, StoredSession } from '@gaios/machine';
import { featuresOf, kindOf, revisionOf } from '@gaios/machine/internal';

import type { MachineDatabase } from '../base/machine-database.ts';
import { JournaledStore } from './journaled-store.ts';

export class EntryStore extends JournaledStore {
  readonly #isPurge: boolean;
  #holdsBack = false;
  /** The session that was put last, if its row is out of date. */
  #held: StoredSession | undefined;

  constructor(database: MachineDatabase, entry: Uint8Array) {
    super(database);
    this.#isPurge = kindOf(entry) === 'purge';
  }

  override readHeader(): Header {
    const header = super.readHeader();
    const { batchedSessionRows, sessionJournal } = featuresOf(revisionOf(header));
    this.#holdsBack = batchedSessionRows;
    // The journal still has the replies that were deleted, so a purge empties it.
    this.usesJournal = sessionJournal && !this.#isPurge;
    return header;
  }

  override session(id: string): StoredSession | undefined {
    return this.#held?.id === id ? this.#held : super.session(id);
  }

  override oldestSession(owner?: string): StoredSession | undefined {
    this.#flush();
    return super.oldestSession(owner);
  }

  override putSession(session: StoredSession): void {
    if (this.#held?.id !== session.id) this.#flush();
    this.#held = session;
    if (!this.#holdsBack) this.#flush();
  }

  override deleteSession(id: string): void {
    this.#flush();
    super.deleteSession(id);
  }

  override end(): void {
    this.#flush();
    super.end();
  }

  #flush(): void {
    if (this.#held !== undefined) super.putSession(this.#held);
    this.#held = undefined;
  }
}
