/** Lets a handler change the state as if it were plain data, and then makes all of its changes or none. */

import { decodeState, encodeState } from '@gaios/codec';
import { InvariantViolation } from '@gaios/sm-base';
import type { WriteHash } from '../hashes/writes.ts';
import { REVISION } from '../protocol/revisions.ts';
import { Draft } from './draft.ts';
import { Drafts } from './drafts.ts';
import { KeyedDraft } from './keyed-draft.ts';

/** Shares no object with the state, and has nothing frozen. */
export const copyState = (state: unknown): unknown => decodeState(encodeState(state, { exact: true }));

/** Reads like the state. Each change throws `TRANSACTION_ENDED`, or reaches only a copy of bytes or of a date. */
export const readOnly = (state: unknown): unknown => {
  const drafts = new Drafts(REVISION);
  drafts.status = 'read-only';
  return drafts.show(state, undefined, undefined);
};

export class TooManyDrafts extends Error {}

/**
 * A transaction costs in proportion to what the handler touches; bytes count with their length. Until the commit, the
 * plain state is not written at all. Once the transaction has ended, each use of an object, array, map or set that the
 * handler has read throws `TRANSACTION_ENDED`.
 *
 * Native code that looks inside a map or a set, such as `v8.serialize` or `util.isDeepStrictEqual`, does not see
 * its entries. Such code needs a copy from `cloneDraft`.
 */
export class StateTransaction {
  /** What the handler sees as `this.state`. It may be assigned, and may be a primitive. */
  state: unknown;
  #drafts: Drafts;
  #plain: unknown;
  #before: unknown;
  #isCommitted = false;

  /**
   * `state` must come from a commit or from `decodeState`, since a commit writes to it. To check and copy any other, such
   * as the initial state of a class, begin with `undefined`, assign it to `state`, and commit.
   */
  constructor(state: unknown, revision = REVISION) {
    this.#drafts = new Drafts(revision);
    this.#plain = state;
    this.state = this.#before = this.#drafts.show(state, undefined, undefined);
  }

  /**
   * Calls `handler`. If its drafts meet an `Obstacle`, the transaction begins anew without that, and calls `handler`
   * again. So each call must read `state` afresh, and must undo whatever else the call before it did.
   * @throws TooManyDrafts beyond `draftsMax`. The transaction has ended then.
   */
  run<T>(handler: () => T, draftsMax = Infinity): T {
    for (;;) {
      const drafts = this.#drafts;
      drafts.canRestart = true;
      drafts.countMax = draftsMax;
      try {
        this.state = this.#before = drafts.show(this.#plain, undefined, undefined);
        const result = handler();
        if (drafts.obstacle === undefined) return result;
      } catch (error) {
        if (drafts.obstacle === undefined) throw error;
      }
      const { obstacle, revision, copiedBelow } = drafts;
      if (obstacle.kind === 'many') throw new TooManyDrafts();
      if (obstacle.kind === 'frozen') this.#plain = copyState(this.#plain);
      // The bound at least doubles, so many arrays cause only a few runs.
      this.#drafts = new Drafts(revision, obstacle.kind === 'slow' ? 2 * obstacle.length + 1 : copiedBelow);
    }
  }

  /**
   * Ends the transaction, and returns the plain state. If it throws, it has changed nothing.
   *
   * An object of the state that the handler has changed is checked even if the handler has also removed it: only a walk
   * through the whole state could tell that nothing else holds it.
   *
   * @throws GaiosError NOT_ENCODABLE or VALUE_TOO_LARGE, with `facts.path`; TRANSACTION_ENDED if the state holds
   * something that another handler has read
   */
  commit(writes?: WriteHash): unknown {
    const drafts = this.#drafts;
    if (drafts.status !== 'open') throw new InvariantViolation('only an open transaction is committed');
    drafts.status = 'read-only';
    try {
      const state = drafts.commit(this.state, this.#plain, writes);
      this.#isCommitted = true;
      return state;
    } finally {
      drafts.status = 'ended';
    }
  }

  /** Whether the handler has written anything, even the value that was there before. */
  get isChanged(): boolean {
    return !Object.is(this.state, this.#before) || this.#drafts.isChanged;
  }

  /** Also visits the last three keys on the way to each changed object, such as `id` in `users.get(id).cart.items`. */
  forEachWrittenKey(visit: (key: unknown) => void): void {
    for (const draft of this.#drafts.changes) {
      if (!(draft instanceof Draft)) continue;
      for (const node of [draft, draft.parent, draft.parent?.parent]) visit(node?.at);
      if (!(draft instanceof KeyedDraft)) continue;
      for (const entries of [draft.changed, draft.added]) entries?.forEach((_, key) => visit(key));
    }
  }

  /** Whether the commit would write to an object that a view has frozen or sealed. It never would after `run`. */
  get changesFrozen(): boolean {
    return this.#drafts.changesFrozen;
  }

  /** Throws what `commit` would, and changes nothing. Only `rollback` may follow. */
  check(): void {
    this.#drafts.status = 'read-only';
    this.#drafts.prepare(this.state);
  }

  /** Ends the transaction, also after a commit that has thrown. The state is exactly as the constructor got it. */
  rollback(): void {
    if (this.#isCommitted) throw new InvariantViolation('a committed transaction is not rolled back');
    this.#drafts.status = 'ended';
  }
}
