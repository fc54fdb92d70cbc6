/**
 * The store on which one entry is executed. It reads and writes a session once for all its commands in a row.
 *
 * It holds nothing back beyond its entry, because the bytes of the file must not depend on how a replica has batched the
 * entries. Under revision 1 it holds nothing back at all, so that those bytes are the same as with Gaios 0.3.0.
 */

import type { Header, StoredSession } from '@gaios/machine';
import { featuresOf, revisionOf } from '@gaios/machine/internal';

import { SqliteStore } from './sqlite-store.ts';

export class EntryStore extends SqliteStore {
  #holdsBack = false;
  /** The session that was put last, if its row is out of date. */
  #held: StoredSession | undefined;

  override readHeader(): Header {
    const header = super.readHeader();
    this.#holdsBack = featuresOf(revisionOf(header)).batchedSessionRows;
    return header;
  }

  override session(id: string): StoredSession | undefined {
    return this.#held?.id === id ? this.#held : super.session(id);
  }

  override oldestSession(owner?: string): StoredSession | undefined {
    this.flush();
    return super.oldestSession(owner);
  }

  override putSession(session: StoredSession): void {
    if (this.#held?.id !== session.id) this.flush();
    this.#held = session;
    if (!this.#holdsBack) this.flush();
  }

  override deleteSession(id: string): void {
    this.flush();
    super.deleteSession(id);
  }

  /** Call this at the end of the entry. */
  flush(): void {
    if (this.#held !== undefined) super.putSession(this.#held);
    this.#held = undefined;
  }
}
