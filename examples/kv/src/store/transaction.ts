/** Stands in for the store while EXEC runs its commands, and turns their reads and writes into one operation. */

import type { AgreedClock } from './agreed-clock.ts';
import { encodeOperation, OPERATIONS } from '../machine/operations.ts';
import { encodeQuery, type KvQuery } from '../machine/queries.ts';
import type { Reply } from '../resp/reply.ts';
import type { Asker, CommandStore } from './store.ts';

export class Transaction implements CommandStore {
  readonly groupCount: number;
  readonly clock: AgreedClock;
  readonly #store: CommandStore;
  readonly #askers: Asker[] = [];
  readonly #operations: Buffer[] = [];
  #groupIdx = 0;

  constructor(store: CommandStore) {
    this.#store = store;
    this.groupCount = store.groupCount;
    this.clock = store.clock;
  }

  /** The caller has made sure that all commands belong to one group. */
  write(asker: Asker, groupIdx: number, operation: Buffer): void {
    this.#groupIdx = groupIdx;
    this.#askers.push(asker);
    this.#operations.push(operation);
  }

  read(asker: Asker, groupIdx: number, query: KvQuery): void {
    this.write(asker, groupIdx, encodeQuery(query));
  }

  /** Answers each command. If the operation fails, only `exec` is told. */
  commit(exec: Asker): void {
    if (this.#operations.length === 0) return;
    const asker: Asker = {
      client: exec.client,
      arrivedAtMs: exec.arrivedAtMs,
      answer: (replies) => {
        for (const [at, each] of this.#askers.entries()) each.answer((replies as Reply[])[at] ?? null);
      },
      fail: (error) => exec.fail(error),
    };
    this.#store.write(asker, this.#groupIdx, encodeOperation(OPERATIONS.transaction, this.#operations));
  }

  groupOf(key: Buffer): number {
    return this.#store.groupOf(key);
  }

  gidOf(groupIdx: number): number {
    return this.#store.gidOf(groupIdx);
  }

  readLocal(groupIdx: number, query: KvQuery): Promise<Reply> {
    return this.#store.readLocal(groupIdx, query);
  }
}
