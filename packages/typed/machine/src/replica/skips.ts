/**
 * How a replica executes an entry of which an operator has skipped a handler (docs/internals/machines.md, "Skips"). A skip
 * is no entry of the log. The replica gets it from its source, and records in its state that it has applied it.
 */

import type { GaiosError } from '@gaios/sm-base';
import { nonceOf } from '../protocol/entry.ts';
import type { Reply, Skip } from '@gaios/handles/internal';
import { strictOf, type Header, type Store, type Table } from './store.ts';

/** The place of an entry in the log of its group. */
export interface Position {
  readonly instanceId: number;
  readonly batchIndex: number;
}

/** A handler that has run out of stack or memory. */
export interface Overflow {
  readonly handler: number;
  readonly kind: 'command' | 'internal command' | 'timer' | 'continuation';
  readonly name: string;
  readonly error: GaiosError;
}

export interface SkipSource {
  /** The skips of the entry that is next. Throws if the entry must wait. */
  admit(entry: Uint8Array, instanceId: number, batchIndex: number): readonly Skip[];
  /**
   * Hears of the overflows in that entry, which has `handlers` handlers, and returns the error of the stall. Without this
   * method, an overflow ends the entry at once.
   */
  overflowed?(entry: Uint8Array, overflows: readonly Overflow[], handlers: number, header: Header): Error;
}

/** An entry that has run to its end as if the handlers that overflowed were skipped. */
interface Held {
  readonly reply: Reply;
  readonly error: Error;
}

/**
 * The handlers of each part of a `shared` entry are numbered from a multiple of this. So a number tells its caller, however
 * many timers and repeats came before it. This is a rule of execution, since the numbers also select the random streams.
 */
export const HANDLERS_PER_PART = 1_000_000;

export const NO_SKIPS: readonly Skip[] = [];
const NO_NAMES: readonly string[] = [];

export const comparePositions = (a: Position, b: Position): number =>
  a.instanceId - b.instanceId || a.batchIndex - b.batchIndex;

const applied = (store: Store): Table<number> => store.table('skips');
const keyOf = ({ nonce, handler }: Skip): string => `${nonce}/${handler}`;

/** Whether the state has executed the entry with this skip. */
export const hasApplied = (store: Store, skip: Skip): boolean =>
  store.readHeader().strict !== undefined && applied(store).get(keyOf(skip)) !== undefined;

/** The members whose calls fail without running. A new version or release ends that. */
export const refusedNames = (header: Header): readonly string[] => {
  const { refused, version } = strictOf(header);
  return refused?.version === version ? refused.names : NO_NAMES;
};

/** Executes an `allow` entry. Returns the members that were refused. */
export const allowAll = (header: Header): readonly string[] => {
  const names = refusedNames(header);
  delete header.strict?.refused;
  return names;
};

export const skipsOf = <S extends Skip>(entry: Uint8Array, skips: readonly S[]): readonly S[] => {
  const nonce = skips.length === 0 ? '' : nonceOf(entry);
  return skips.filter((skip) => skip.nonce === nonce);
};

/** For a replay without a node. */
export const recordedSkips = (skips: readonly Skip[]): SkipSource => ({
  admit: (entry) => skipsOf(entry, skips),
});

export class SkipState {
  source: SkipSource | undefined;
  /** Whether an error undoes the whole entry, as in a database. */
  readonly #undoes: boolean;
  readonly #next = { instanceId: 0, batchIndex: 0 };
  readonly #finished = { instanceId: 0, batchIndex: 0 };
  #stall: unknown;
  #held: Held | undefined;
  // Of the entry that is being executed, or is held.
  #skips = NO_SKIPS;
  #handlers = 0;
  #overflows: Overflow[] | undefined;
  /** The names of the handlers that were skipped or have overflowed, by number. */
  #names: Map<number, string> | undefined;

  constructor(undoes: boolean) {
    this.#undoes = undoes;
  }

  /** Set while the state contains an entry that nobody may see, because its skips are not decided. */
  get heldBy(): Error | undefined {
    return this.#held?.error;
  }

  /** Whether an operator has skipped a handler of the present entry. */
  get hasSkips(): boolean {
    return this.#skips.length > 0;
  }

  get hasOverflows(): boolean {
    return this.#overflows !== undefined;
  }

  /** Whether the entry can be tried again after this error. */
  isStall(error: unknown): boolean {
    return error !== undefined && error === this.#stall;
  }

  /** Whether this object has executed the entry at this position, or a later one. */
  hasPassed(position: Position): boolean {
    return comparePositions(this.#finished, position) >= 0;
  }

  /** The state was replaced. */
  reset(): void {
    this.#held = undefined;
  }

  /** Returns a reply if the entry was held, and is now complete. Throws if the entry must wait. */
  begin(store: Store, entry: Uint8Array, instanceId: number, batchIndex: number): Reply | undefined {
    const skips = this.#admit(entry, instanceId, batchIndex);
    const held = this.#held;
    if (held !== undefined && !this.#ranAsWith(skips)) throw (this.#stall = held.error);
    this.#next.instanceId = instanceId;
    this.#next.batchIndex = batchIndex;
    this.#skips = skips;
    this.#overflows = this.#held = undefined;
    if (held !== undefined) return this.end(store, entry, held.reply);
    this.#names = undefined;
    this.#handlers = 0;
    return undefined;
  }

  /** Why a handler fails without running; undefined if it runs. Call it for each handler, in order. */
  withholds(header: Header, name: string, handler: number): string | undefined {
    this.#handlers = handler + 1;
    if (this.#skips.length === 0 && header.strict?.refused === undefined) return undefined;
    if (this.#skips.some((skip) => skip.handler === handler)) {
      (this.#names ??= new Map()).set(handler, name);
      return 'could not finish, and an operator has skipped it';
    }
    const refuses = (skip: Skip): boolean =>
      handler >= (skip.refusesFrom ?? Infinity) && this.#names?.get(skip.handler) === name;
    return refusedNames(header).includes(name) || this.#skips.some(refuses)
      ? 'was not run, because an operator has refused its calls. Deploy a correction, or run `gaios machine allow`'
      : undefined;
  }

  /**
   * Returns whether the entry goes on as if the handler were skipped. A state in memory cannot go back to the start of an
   * entry. So it runs to the end, and holds the outcome until a skip says the same.
   */
  overflowed(overflow: Overflow): boolean {
    if (this.source?.overflowed === undefined) return false;
    (this.#overflows ??= []).push(overflow);
    (this.#names ??= new Map()).set(overflow.handler, overflow.name);
    return true;
  }

  /** Throws if a handler has overflowed. */
  end(store: Store, entry: Uint8Array, reply: Reply): Reply {
    if (this.#overflows !== undefined) {
      const source = this.source as Required<SkipSource>;
      const error = source.overflowed(entry, this.#overflows, this.#handlers, store.readHeader());
      if (!this.#undoes) this.#held = { reply, error };
      throw (this.#stall = error);
    }
    if (this.#skips.length > 0) this.#record(store);
    this.#finished.instanceId = this.#next.instanceId;
    this.#finished.batchIndex = this.#next.batchIndex;
    return reply;
  }

  #admit(entry: Uint8Array, instanceId: number, batchIndex: number): readonly Skip[] {
    try {
      return this.source?.admit(entry, instanceId, batchIndex) ?? NO_SKIPS;
    } catch (error) {
      throw (this.#stall = error);
    }
  }

  /** Whether the held entry would have run in the same way with these skips. */
  #ranAsWith(skips: readonly Skip[]): boolean {
    const added = skips.filter(({ handler }) => !this.#skips.some((skip) => skip.handler === handler));
    const overflows = this.#overflows ?? [];
    const fits = ({ handler, refusesFrom = Infinity }: Skip): boolean =>
      refusesFrom >= this.#handlers && overflows.some((overflow) => overflow.handler === handler);
    return added.length === overflows.length && added.every(fits);
  }

  #record(store: Store): void {
    const header = store.readHeader();
    const { strict } = header;
    if (strict === undefined) return;
    for (const skip of this.#skips.toSorted((a, b) => a.handler - b.handler)) {
      applied(store).put(keyOf(skip), this.#next.instanceId);
      const name = skip.refusesFrom === undefined ? undefined : this.#names?.get(skip.handler);
      if (name === undefined) continue;
      strict.refused = { version: strict.version, names: [...new Set([...refusedNames(header), name])] };
    }
    store.writeHeader(header);
  }
}
