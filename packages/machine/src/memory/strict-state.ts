/** The `state` of a `StrictMachine`. While a handler runs, the field holds the draft of a transaction. */

import { decodeState, encodeState } from '@gaios/codec';
import { InvariantViolation } from '@gaios/sm-base';
import { copyOfLegacyState } from '../legacy/migration.ts';
import { STRICT } from '../protocol/classes.ts';
import { invalid } from '../protocol/errors.ts';
import { featuresOf } from '../protocol/features.ts';
import type { Definition } from '../replica/definition.ts';
import { synchronous } from '../replica/handlers.ts';
import { REPLICA, replicaOf, type MachineReplica } from '../replica/replica.ts';
import { fingerprintOf } from '../strict/checks.ts';
import { checksOrder } from '../strict/user-state.ts';
import type {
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
import { addNewFields, outlineOf, type Outline } from './new-fields.ts';
import { addFieldsOfShape, fieldsOf, isObject, shapeOf, type Shape } from './shape.ts';
import { guardState, unguarded, type WithState } from './state-field.ts';
import { convertState, migrationsOf } from './takeover.ts';

/** By machine. */
const states = new WeakMap<object, StrictState>();

/**
 * Lets a class that ships with Gaios do without drafts (docs/internals/recipes.md, "Without drafts"). Call it first in a
 * handler. `cannotFail` reads the plain state. If it returns true, `this.state` stays the plain state, where nothing
 * checks, copies or undoes what the handler writes. So a rejection or an error then stalls the replica.
 */
export const changeInPlace = (machine: object, cannotFail: () => boolean): void =>
  states.get(machine)?.changeInPlace(cannotFail);

export class StrictState implements UserState {
  readonly fields: readonly string[];
  readonly entryFields: readonly string[];
  readonly ranByClass = [];
  readonly #class: new () => WithState;
  readonly #definition: Definition;
  readonly #holder: WithState;
  readonly #name: string;
  /** Encoded, so that each use gets a copy that shares nothing with a constant of the user's module. */
  readonly #initial: Uint8Array;
  readonly #shape: Shape;
  #previousShape: Shape = new Map();
  #previousOutline: Outline = new Map();
  /** It is never inherited, since it belongs to one step from one version to the next. */
  readonly #migrate: ((old: unknown) => unknown) | undefined;
  /** The plain state, while a handler runs that may still choose to change it in place. */
  #plain: unknown;
  #isInPlace = false;

  /** @throws GaiosError NOT_ENCODABLE */
  constructor(machine: WithState) {
    const { constructor } = machine;
    this.#class = constructor as new () => WithState;
    this.#definition = (machine as WithState & { [REPLICA](): MachineReplica })[REPLICA]().definition;
    this.#holder = guardState(machine);
    this.#name = constructor.name;
    states.set(machine, this);
    this.#initial = encodeState(machine.state, { exact: true });
    this.#shape = shapeOf(machine.state);
    this.fields = this.entryFields = fieldsOf(this.#shape);
    const migrate: unknown = Object.hasOwn(constructor, 'migrate')
      ? Reflect.get(constructor, 'migrate')
      : undefined;
    if (migrate !== undefined && typeof migrate !== 'function')
      throw invalid(`${this.#name}.migrate must be a function`);
    this.#migrate = migrate && ((old): unknown => migrate.call(constructor, old));
  }

  construct(previousClass: new () => object): object {
    const isInMemory = 'loadSnapshot' in previousClass.prototype;
    const previous = isInMemory ? (new previousClass() as WithState) : undefined;
    if (previous === undefined || replicaOf(previous) === undefined)
      throw invalid(`${this.#name}.previous must extend StrictMachine or Machine`);
    if (this.#migrate !== undefined) return previous;
    this.#previousShape = shapeOf(previous.state);
    this.#previousOutline = outlineOf(previous.state);
    const kept = new Set(fieldsOf(shapeOf(this.#holder.state, Infinity)));
    const lost = fieldsOf(this.#previousShape).filter((field) => !kept.has(field));
    if (lost.length === 0) return previous;
    throw invalid(
      `${this.#name} no longer has ${lost.join(' and ')}. Write \`static migrate(old)\`, which returns the new state`,
    );
  }

  begin(isTrial: boolean, revision: number, _handler: number, hint?: (value: unknown) => void): Transaction {
    const holder = this.#holder;
    const before = holder.state;
    const transaction = new StateTransaction(before, revision);
    this.#isInPlace = false;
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
        holder.state = transaction.commit();
      },
      rollback: () => {
        if (this.#isInPlace)
          throw new InvariantViolation('C9: a handler that changes the state in place succeeds', {
            name: this.#name,
          });
        transaction.rollback();
        holder.state = before;
      },
      fingerprint: () => fingerprintOf(holder.state),
    };
  }

  changeInPlace(cannotFail: () => boolean): void {
    const holder = this.#holder;
    const draft = holder.state;
    if (this.#plain === undefined || isPinned(this.#plain)) return;
    holder.state = this.#plain;
    this.#isInPlace = cannotFail();
    if (!this.#isInPlace) holder.state = draft;
  }

  changes(view: () => void): boolean {
    const holder = this.#holder;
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
    this.#holder.state = copyState(this.#holder.state);
  }

  initialStateVaries(isInEntry: boolean): boolean {
    return initialStateVaries(this.#class, isInEntry);
  }

  migrate(previous: object | undefined, revision: number): 'again' | void {
    if (previous === undefined) return void (this.#holder.state = decodeState(this.#initial));
    const old = previous as WithState;
    const transaction = transactionOn(old, revision);
    try {
      this.#build(transaction, revision);
      if (transaction.changesFrozen) {
        transaction.rollback();
        unguarded(old).state = copyState(unguarded(old).state);
        return 'again';
      }
      this.#holder.state = transaction.commit();
    } catch (error) {
      transaction.rollback();
      throw error;
    }
    unguarded(old).state = undefined;
  }

  rehearse(_groupIdx: number, previous: object | undefined, revision: number): void {
    if (previous === undefined) return;
    const transaction = transactionOn(previous as WithState, revision);
    try {
      this.#build(transaction, revision);
      transaction.check();
    } finally {
      transaction.rollback();
    }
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
    const holder = from === undefined ? { state: undefined } : from.#holder;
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
      const before = from === undefined || isAdoption === true ? initial : decodeState(from.#initial);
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
        this.#holder.state = transaction.commit();
        holder.state = undefined;
        if (hasLeftWork && transaction.isPlain) this.detach();
      },
      rollback: () => transaction.rollback(),
    };
  }

  rehearsing<T>(_groupIdx: number, body: () => T): T {
    return body();
  }

  #build(transaction: StateTransaction, revision: number): void {
    const initial = decodeState(this.#initial);
    if (this.#migrate === undefined)
      return featuresOf(revision).deepNewFields
        ? addNewFields({ state: transaction.state, initial, old: this.#previousOutline })
        : addFieldsOfShape(transaction.state, initial, { old: this.#previousShape, next: this.#shape });
    const state = synchronous(this.#migrate(transaction.state));
    if (state === undefined) throw invalid('migrate must return the new state');
    const isMissing = (key: string): boolean => !isObject(state) || state[key] === undefined;
    const missing = isObject(initial)
      ? Object.keys(initial).filter((key) => initial[key] !== undefined && isMissing(key))
      : [];
    if (missing.length > 0) throw invalid(`migrate returned a state without ${missing.join(' and ')}`);
    transaction.state = state;
  }
}

/** The state of a `Machine` may be frozen in part, or share objects with constants, unless it was loaded. So it is copied. */
const transactionOn = (previous: WithState, revision: number): StateTransaction =>
  new StateTransaction(
    STRICT in previous ? unguarded(previous).state : copyOfLegacyState(previous.state),
    revision,
  );
