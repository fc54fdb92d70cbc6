/** What a node and a caller know of a state machine whose calls each concern one key, as those of `KeyedStateMachine` do. */

/**
 * A state machine with `readonly [KEYED] = true` promises three things (docs/reference/state-machines.md, "Calls with a key"):
 * its values are a `KeyedValue` in Gaios's codec, the queries of its callers are a `KeyedQuery`, and it answers a
 * `ChangesQuery`. HTTP then takes an operation as JSON, `authorize` sees it decoded, and a live query waits for its key.
 */
export const KEYED: unique symbol = Symbol.for('gaios.keyed');

/** An operation or a query of a `KeyedStateMachine`. It is plain data, and may have any further fields. */
export interface Tagged {
  readonly type: string;
}

/** An operation with its key. `encodeValue` with the option `exact` turns it into a value for the log. */
export interface KeyedValue<Operation = unknown> {
  readonly key: string;
  readonly operation: Operation;
}

/** A query with its key. */
export interface KeyedQuery<Query = unknown> {
  readonly key: string;
  readonly query: Query;
}

/**
 * Asks which keys the instances after `changedAfter` may have changed or deleted. The answer is an array of
 * `[key, instanceId]` with the last such instance of each key, or undefined if the state machine cannot tell.
 */
export interface ChangesQuery {
  readonly changedAfter: number;
}

/** Asks for the next keys of `context.slot` in their order. An empty `keysAfter` comes before all keys. */
export interface KeysQuery {
  readonly keysAfter: string;
}

/** The answer to a `KeysQuery`. */
export interface KeysPage {
  readonly keys: readonly string[];
  readonly hasMore: boolean;
}

/** Carries the types of a `KeyedStateMachine`, so that its handles can infer their types from it. */
export interface KeyedTypes {
  readonly '~keyed': { readonly operation: Tagged; readonly query: Tagged; readonly results: unknown };
}

/** The type that `Results` gives to the `type` of an operation or query. It is `void` if `Results` has none. */
export type ResultOf<Results, Type> = unknown extends Results
  ? unknown
  : Type extends keyof Results
    ? Results[Type]
    : void;

/** An smId that also carries the class `M` of its machine as a type. Any plain number can be assigned to it. */
export type KeyedSmId<M> = number & { readonly '~class'?: M };
