/** The `state` of a `StrictMachine`. While a handler runs, the field holds the draft of a transaction. */

import { decodeState, encodeState } from '@gaios/codec';
import { InvariantViolation } from '@gaios/sm-base';
import type { WriteHash } from '../hashes/writes.ts';
import { featuresOf } from '../protocol/features.ts';
import type { Definition } from '../replica/definition.ts';
import { REPLICA, type MachineReplica } from '../replica/replica.ts';
import { fingerprintOf } from '../strict/checks.ts';
import { checksOrder } from '../strict/user-state.ts';
import type {
  ClassState,
  MigrationsCompared,
  Takeover,
  TakeoverPlan,
  Transaction,
  UserState,
} from '../strict/user-state.ts';
import { isPinned } from '../transaction/pin.ts';
import { copyState, StateTransaction } from '../transaction/state-transaction.ts';
import { initialStateVaries } from './initial-state.ts';
import { compareNames, compareNamesInOrder } from './migration-order.ts';
import { DRAFTS_MAX, MigrationTransaction } from './migration-transaction.ts';
import { guardState, type WithState } from './state-field.ts';
import { convertState, migrationsOf } from './takeover.ts';

/** The state of each machine. */
const states = new WeakMap<object, StrictState>();

/**
 * Lets a class that ships with Gaios do without drafts (docs/internals/recipes.md, "Without drafts"). Call it first in a
 * handler. `cannotFail` reads the plain state. If it returns true, `this.state` stays the plain state, where nothing
 * checks, copies or undoes what the handler writes. So a rejection or an error then stalls the replica.
 */
export const changeInPlace = (machine: object, cannotFail: () => boolean): void =>
  states.get(machine)?.changeInPlace(cannotFail);

export class StrictState implements Omit<UserState, keyof ClassState> {
  readonly #class: new () => WithState;
  readonly #definition: Definition;
  protected readonly holder: WithState;
  protected readonly name: string;
  /** Encoded, so that each use gets a copy that shares nothing with a constant of the user's module. */
  protected readonly initial: Uint8Array;
  /** The plain state, while a handler runs that may still choose to change it in place. */
  #plain: unknown;
  #isInPlace = false;
  /** The handler has asked for that. Whether it gets drafts instead depends on this process, so its writes are not hashed. */
  #mayBeInPlace = false;

  /** @throws GaiosError NOT_ENCODABLE */
  constructor(machine: WithState) {
    const { constructor } = machine;
    this.#class = constructor as new () => WithState;
    this.#definition = (machine as WithState & { [REPLICA](): MachineReplica })[REPLICA]().definition;
    this.holder = guardState(machine);
    this.name = constructor.name;
    states.set(machine, this);
    this.initial = encodeState(machine.state, { exact: true });
  }

  begin(
    isTrial: boolean,
    revision: number,
    _handler: number,
    hint?: (value: unknown) => void,
    writes?: WriteHash,
  ): Transaction {
    const holder = this.holder;
    const before = holder.state;
    const transaction = new StateTransaction(before, revision);
    this.#isInPlace = this.#mayBeInPlace = false;
    return {
      run: (handler) => {
        // A trial is undone, and an entry of revision 1 may have failed in a way that was mended later.
        this.#plain = isTrial || !featuresOf(revision).changesInPlace ? undefined : before;
        return transaction.run(() => {
          holder.state = transaction.state;
          try {
            return handler();
          } finally {
            this.#plain = undefined;
          }
        });
      },
      commit: () => {
        if (this.#isInPlace) return;
        if (hint !== undefined) transaction.forEachWrittenKey(hint);
        transaction.state = holder.state;
        holder.state = transaction.commit(this.#mayBeInPlace ? undefined : writes);
      },
      rollback: () => {
        if (this.#isInPlace)
          throw new InvariantViolation('C9: a handler that changes the state in place succeeds', {
            name: this.name,
          });
        transaction.rollback();
        holder.state = before;
      },
      fingerprint: () => fingerprintOf(holder.state),
    };
  }

  changeInPlace(cannotFail: () => boolean): void {
    const holder = this.holder;
    const draft = holder.state;
    this.#mayBeInPlace = true;
    if (this.#plain === undefined || isPinned(this.#plain)) return;
    holder.state = this.#plain;
    this.#isInPlace = cannotFail();
    if (!this.#isInPlace) holder.state = draft;
  }

  changes(view: () => void): boolean {
    const holder = this.holder;
    const before = holder.state;
    const transaction = new StateTransaction(before);
    holder.state = transaction.state;
    try {
      view();
      transaction.state = holder.state;
      return transaction.isChanged;
    } finally {
      transaction.rollback();
      holder.state = before;
    }
  }

  detach(): void {
    this.holder.state = copyState(this.holder.state);
  }

  initialStateVaries(isInEntry: boolean): boolean {
    return initialStateVaries(this.#class, isInEntry);
  }

  /** Read only under a release. In any other class, that name is the user's own. */
  get migrations(): readonly string[] {
    return [...migrationsOf(this.#definition).keys()];
  }

  compareMigrations(ran: readonly string[]): MigrationsCompared {
    return (checksOrder(this.#definition) ? compareNamesInOrder : compareNames)(this.migrations, ran);
  }

  sibling(released: new () => object): object | undefined {
    return 'loadSnapshot' in released.prototype ? new released() : undefined;
  }

  takeOver({ old, isAdoption, ran, revision }: TakeoverPlan): Takeover {
    const from = old as StrictState | undefined;
    const holder = from === undefined ? { state: undefined } : from.holder;
    const migrations = new Map([...migrationsOf(this.#definition)].filter(([name]) => !ran.includes(name)));
    const draftsMax = featuresOf(revision, this.#definition.level).plainMigrations ? DRAFTS_MAX : Infinity;
    const transaction = new MigrationTransaction(holder, {
      revision,
      draftsMax,
      isBeingRead: isPinned(holder.state),
    });
    let hasLeftWork = false;
    const build = (state: unknown): unknown => {
      // A new object, so that initial values get the time and chance of the entry.
      const initial = decodeState(encodeState(new this.#class().state, { exact: true }));
      const before = from === undefined || isAdoption === true ? initial : decodeState(from.initial);
      return from === undefined ? initial : convertState(state, { before, initial, migrations });
    };
    return {
      run: (agreed) =>
        transaction.run((state) => {
          let next: unknown;
          agreed(() => (next = build(state)));
          return next;
        }),
      leftWork: () => void (hasLeftWork = true),
      check: () => transaction.check(),
      commit: () => {
        this.holder.state = transaction.commit();
        holder.state = undefined;
        if (hasLeftWork && transaction.isPlain) this.detach();
      },
      rollback: () => transaction.rollback(),
    };
  }

  rehearsing<T>(_groupIdx: number, body: () => T): T {
    return body();
  }
}
