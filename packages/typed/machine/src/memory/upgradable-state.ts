/** Adds to a state in memory what a class outside a release needs: `static previous` and `static migrate` (docs/typed/without-releases.md). */

import { decodeState } from '@gaios/codec';
import { copyOfLegacyState } from './replay/migration.ts';
import { STRICT } from '../protocol/classes.ts';
import { invalid } from '@gaios/handles/internal';
import { featuresOf } from '../protocol/features.ts';
import { synchronous } from '../replica/handlers.ts';
import { replicaOf } from '../replica/replica.ts';
import type { UserState } from '../strict/user-state.ts';
import { copyState, StateTransaction } from '../transaction/state-transaction.ts';
import { addNewFields, outlineOf, type Outline } from './new-fields.ts';
import { addFieldsOfShape, fieldsOf, isObject, shapeOf, type Shape } from './shape.ts';
import { unguarded, type WithState } from './state-field.ts';
import { StrictState } from './strict-state.ts';

export class UpgradableState extends StrictState implements UserState {
  readonly fields: readonly string[];
  readonly entryFields: readonly string[];
  readonly ranByClass = [];
  readonly #shape: Shape;
  #previousShape: Shape = new Map();
  #previousOutline: Outline = new Map();
  /** The class's own `migrate`. It is never inherited, since it belongs to one step from one version to the next. */
  readonly #migrate: ((old: unknown) => unknown) | undefined;

  /** @throws GaiosError NOT_ENCODABLE, INVALID_ARGUMENT */
  constructor(machine: WithState) {
    super(machine);
    const { constructor } = machine;
    this.#shape = shapeOf(machine.state);
    this.fields = this.entryFields = fieldsOf(this.#shape);
    const migrate: unknown = Object.hasOwn(constructor, 'migrate')
      ? Reflect.get(constructor, 'migrate')
      : undefined;
    if (migrate !== undefined && typeof migrate !== 'function')
      throw invalid(`${this.name}.migrate must be a function`);
    this.#migrate = migrate && ((old): unknown => migrate.call(constructor, old));
  }

  construct(previousClass: new () => object): object {
    const isInMemory = 'loadSnapshot' in previousClass.prototype;
    const previous = isInMemory ? (new previousClass() as WithState) : undefined;
    if (previous === undefined || replicaOf(previous) === undefined)
      throw invalid(`${this.name}.previous must extend StrictMachine or Machine`);
    if (this.#migrate !== undefined) return previous;
    this.#previousShape = shapeOf(previous.state);
    this.#previousOutline = outlineOf(previous.state);
    const kept = new Set(fieldsOf(shapeOf(this.holder.state, Infinity)));
    const lost = fieldsOf(this.#previousShape).filter((field) => !kept.has(field));
    if (lost.length === 0) return previous;
    throw invalid(
      `${this.name} no longer has ${lost.join(' and ')}. Write \`static migrate(old)\`, which returns the new state`,
    );
  }

  migrate(previous: object | undefined, revision: number): 'again' | void {
    if (previous === undefined) return void (this.holder.state = decodeState(this.initial));
    const old = previous as WithState;
    const transaction = transactionOn(old, revision);
    try {
      this.#build(transaction, revision);
      if (transaction.changesFrozen) {
        transaction.rollback();
        unguarded(old).state = copyState(unguarded(old).state);
        return 'again';
      }
      this.holder.state = transaction.commit();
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

  #build(transaction: StateTransaction, revision: number): void {
    const initial = decodeState(this.initial);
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

/**
 * Begins a transaction on the previous version's state. The state of a `Machine` is copied first: unless it was loaded,
 * it may be frozen in part, or share objects with constants.
 */
const transactionOn = (previous: WithState, revision: number): StateTransaction =>
  new StateTransaction(
    STRICT in previous ? unguarded(previous).state : copyOfLegacyState(previous.state),
    revision,
  );
