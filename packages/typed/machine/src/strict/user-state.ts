/** What the strict rules need of the place where the user's state is: an object's `state`, or a database. */

import type { Warning } from '@gaios/sm-base/internal';
import type { WriteHash } from '../hashes/writes.ts';
import { featuresOf } from '../protocol/features.ts';
import type { Definition } from '../replica/definition.ts';
import type { Observer } from '../replica/rules.ts';

export interface Transaction {
  /** Calls the handler. It may undo that call and make another, whose result counts. Absent if one call is always enough. */
  run?<T>(handler: () => T): T;
  /** @throws if the handler has left something that cannot be stored. Call `rollback` then. */
  commit(): void;
  /** @throws an error that this replica had during the transaction and others might not, even if the handler caught it */
  rollback(): void;
  /**
   * Bytes that are the same for the same changes, so that checks can compare two runs. Empty if that would take long.
   */
  fingerprint(): Uint8Array;
}

export interface TakeoverPlan {
  /** The state of the version in force; undefined for a new machine. */
  readonly old: UserState | undefined;
  /** `old` belongs to a class of this process. Only its data may count. */
  readonly isAdoption?: boolean;
  /** The record of the migrations that have run. */
  readonly ran: readonly string[];
  readonly revision: number;
}

/** The transaction of a switch. If one of its methods throws, call `rollback`. */
export interface Takeover extends Pick<Transaction, 'commit' | 'rollback'> {
  /** Runs the migrations. `agreed` runs its body under the time and chance of the entry. */
  run(agreed: (body: () => void) => void): void;
  /** Throws what `commit` would, without committing, as a trial needs. Only `rollback` may follow. */
  check?(): void;
  /** A migration has left late work, which must not reach the state. */
  readonly leftWork?: () => void;
  /** What the migrations have most likely done by mistake. It is set after `run`. */
  readonly warnings?: readonly Warning[];
}

/** A release of API level 1 switches as it did in Gaios 0.4.0, which let migrations run out of order. */
export const checksOrder = ({ level }: Definition): boolean =>
  level === undefined || featuresOf(1, level).orderedMigrations;

export interface MigrationsCompared {
  /** The record once the release has taken effect. */
  readonly record: readonly string[];
  /** The migrations that enter the record without running. */
  readonly skipped?: readonly string[];
  /** Why the switch is refused. No confirmation overrules it. */
  readonly error?: string;
  readonly needsConfirmation?: string;
  readonly changedStep?: number;
}

/** The part of a `UserState` that only a class outside a release uses. */
export interface ClassState {
  /** The shape of the initial state, or the steps of the schema, each as a short text for people. */
  readonly fields: readonly string[];
  /**
   * The part of `fields` that an `upgrade` entry names. The text of a migration that has failed must be free to change.
   */
  readonly entryFields: readonly string[];
  /** Makes an object of the class `previous`. @throws GaiosError INVALID_ARGUMENT if no upgrade from it is possible */
  construct(previous: new () => object): object;
  /**
   * Builds this version's state from that of the object `previous`; without one, from nothing. After `'again'` it has built
   * nothing, and needs one more call with the same time and random numbers.
   */
  migrate(previous: object | undefined, revision: number, warn?: Observer['warned']): 'again' | void;
  /** Throws what `migrate` would, and changes nothing. */
  rehearse(groupIdx: number, previous: object | undefined, revision: number): void;
  /** The migrations that have run if this class is in force without a release. */
  readonly ranByClass: readonly string[];
}

export interface UserState extends ClassState {
  /** The highest revision that an `upgrade` or a switch puts in force, if that is not `REVISION`. */
  readonly newestRevision?: number;
  /**
   * `isTrial`: it is going to be rolled back, and asked for its fingerprint. `revision`: that of the rules in force.
   * `handler`: its number within the entry, which is the same for all its runs. `hint`: see `Observer.changeHint`.
   * `writes` gets what the handler writes, at the latest in the commit.
   */
  begin(
    isTrial: boolean,
    revision: number,
    handler: number,
    hint?: (value: unknown) => void,
    writes?: WriteHash,
  ): Transaction;
  /**
   * Runs a view, undoes what it changes, and returns whether it has changed anything. Absent if a view
   * cannot.
   */
  changes?(view: () => void): boolean;
  /** Replaces the state by a copy, so that the objects that views have read are no part of it. Absent if they never are. */
  detach?(): void;
  /** Whether the initial state depends on the clock or on chance, for checks. Absent if there is no initial state. */
  initialStateVaries?(isInEntry: boolean): boolean;

  // For releases

  /** The migrations of the class, in their order, as the record names them. */
  readonly migrations: readonly string[];
  compareMigrations(ran: readonly string[]): MigrationsCompared;
  /** Makes an object of a release's class that uses the same place. Undefined if the class keeps its state elsewhere. */
  sibling(released: new (...options: never[]) => object): object | undefined;
  takeOver(plan: TakeoverPlan): Takeover;
  /** Runs `body`, which calls `takeOver` outside any entry and rolls it back. */
  rehearsing<T>(groupIdx: number, body: () => T): T;
}
