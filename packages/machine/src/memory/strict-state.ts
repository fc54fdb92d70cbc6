/** The `state` of a `StrictMachine`. While a handler runs, the field holds the draft of a transaction. */

import { decodeState, encodeState } from '@gaios/codec';
import { GaiosError } from '@gaios/sm-base';
import { STRICT } from '../protocol/classes.ts';
import { synchronous } from '../replica/handlers.ts';
import { replicaOf } from '../replica/replica.ts';
import { fingerprintOf } from '../strict/checks.ts';
import type { Transaction, UserState } from '../strict/user-state.ts';
import { StateTransaction } from '../transaction/state-transaction.ts';
import { initialStateVaries } from './initial-state.ts';
import { addNewFields, outlineOf, type Outline } from './new-fields.ts';
import { addFieldsOfShape, fieldsOf, isObject, shapeOf, type Shape } from './shape.ts';

export interface WithState {
  state: unknown;
}

export class StrictState implements UserState {
  readonly fields: readonly string[];
  readonly entryFields: readonly string[];
  readonly #machine: WithState;
  readonly #name: string;
  /** Encoded, so that each use gets a copy that shares nothing with a constant of the user's module. */
  readonly #initial: Uint8Array;
  readonly #shape: Shape;
  #previousShape: Shape = new Map();
  #previousOutline: Outline = new Map();
  /** It is never inherited, since it belongs to one step from one version to the next. */
  readonly #migrate: ((old: unknown) => unknown) | undefined;

  /** @throws GaiosError NOT_ENCODABLE */
  constructor(machine: WithState) {
    const { constructor } = machine;
    this.#machine = machine;
    this.#name = constructor.name;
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
    const kept = new Set(fieldsOf(shapeOf(this.#machine.state, Infinity)));
    const lost = fieldsOf(this.#previousShape).filter((field) => !kept.has(field));
    if (lost.length === 0) return previous;
    throw invalid(
      `${this.#name} no longer has ${lost.join(' and ')}. Write \`static migrate(old)\`, which returns the new state`,
    );
  }

  begin(): Transaction {
    const machine = this.#machine;
    const before = machine.state;
    const transaction = new StateTransaction(before);
    machine.state = transaction.state;
    return {
      commit: () => {
        transaction.state = machine.state;
        machine.state = transaction.commit();
      },
      rollback: () => {
        transaction.rollback();
        machine.state = before;
      },
      fingerprint: () => fingerprintOf(machine.state),
    };
  }

  changes(view: () => void): boolean {
    const machine = this.#machine;
    const before = machine.state;
    const transaction = new StateTransaction(before);
    machine.state = transaction.state;
    try {
      view();
      transaction.state = machine.state;
      return transaction.isChanged;
    } finally {
      transaction.rollback();
      machine.state = before;
    }
  }

  initialStateVaries(): boolean {
    return initialStateVaries(this.#machine.constructor as new () => WithState);
  }

  migrate(previous: object | undefined, revision: number): void {
    if (previous === undefined) return void (this.#machine.state = decodeState(this.#initial));
    const old = previous as WithState;
    const transaction = transactionOn(old);
    try {
      this.#build(transaction, revision);
      this.#machine.state = transaction.commit();
    } catch (error) {
      transaction.rollback();
      throw error;
    }
    old.state = undefined;
  }

  rehearse(_groupIdx: number, previous: object | undefined, revision: number): void {
    if (previous === undefined) return;
    const transaction = transactionOn(previous as WithState);
    try {
      this.#build(transaction, revision);
      transaction.check();
    } finally {
      transaction.rollback();
    }
  }

  #build(transaction: StateTransaction, revision: number): void {
    const initial = decodeState(this.#initial);
    if (this.#migrate === undefined)
      return revision === 1
        ? addFieldsOfShape(transaction.state, initial, { old: this.#previousShape, next: this.#shape })
        : addNewFields({ state: transaction.state, initial, old: this.#previousOutline });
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
const transactionOn = (previous: WithState): StateTransaction =>
  new StateTransaction(STRICT in previous ? previous.state : copyOf(previous.state));

/**
 * A replica that has loaded a snapshot of 0.2.0 has a `Uint8Array` where others have a `Buffer`, so all get the former. A
 * state with a `Date` has no snapshots, and is copied as it is.
 */
const copyOf = (state: unknown): unknown => {
  try {
    return decodeState(encodeState(state));
  } catch (error) {
    if (!(error instanceof GaiosError)) throw error;
    return decodeState(encodeState(state, { exact: true }));
  }
};

const invalid = (detail: string): GaiosError => new GaiosError('INVALID_ARGUMENT', detail);
