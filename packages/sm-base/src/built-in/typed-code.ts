/** What the code below typed machines may know of them. It loads none of their code. */

/**
 * `@gaios/machine` gives the global object a property with this key when it is loaded. The symbol is registered, so that a
 * typed class from another copy of Gaios counts, too.
 */
export const HAS_TYPED_CODE: unique symbol = Symbol.for('gaios.typedCodeIsLoaded');

/** `@gaios/machine` sets these fields when it is loaded. No typed machine can exist in a process before that. */
export const typedCode = {
  /** Sets the function that labels the work which a handler leaves behind, such as the callback of a `setTimeout`. */
  labelLateWork: (_label: (() => unknown) | undefined): void => {},
  /** Returns the label of such work, if some is running. */
  lateWorkLabel: (): unknown => undefined,
};

/** The key of the method by which a typed machine hands out its replica. Registered, for machines of another copy of Gaios. */
export const REPLICA: unique symbol = Symbol.for('gaios.replica');

/** The part of a typed machine's replica that the console and replays use. */
export interface TypedReplica {
  /** The name of the machine's class. */
  readonly name: string;
  /** Decodes an entry of the log for people. The replicas of Gaios 0.12.0 lack this method. */
  describeEntry?(value: Uint8Array): Readonly<Record<string, unknown>>;
  /** Knows which handlers an operator has skipped. The replicas of early versions of Gaios lack it. */
  readonly skipping?: object;
  /** Closes the machine's files. */
  release(): void;
}

/** Returns the replica of a typed machine, or undefined for a plain `StateMachine`. Throws if the class is invalid. */
export const typedReplicaOf = (machine: unknown): TypedReplica | undefined =>
  (machine as { [REPLICA]?: () => { collected(): TypedReplica } } | undefined)?.[REPLICA]?.().collected();

/** The key that marks the base classes of strict machines. `@gaios/machine` has the same registered symbol. */
const STRICT = Symbol.for('gaios.strict');

/**
 * Returns the source text of a typed machine's classes, with those of earlier versions. It leaves out the classes of
 * Gaios, which differ between its releases. It reads only the classes, so the result is the same with any copy of Gaios.
 */
export const typedSourcesOf = (machine: object): string[] => {
  const classes = new Set([(Object.getPrototypeOf(machine) as object).constructor]);
  for (const each of classes) {
    for (const next of [Object.getPrototypeOf(each), Reflect.get(each, 'previous')] as unknown[])
      if (typeof next === 'function' && isUsers(next.prototype as object | undefined)) classes.add(next);
  }
  return [...classes].map(String);
};

const isUsers = (prototype: object = {}): boolean =>
  REPLICA in prototype && !Object.hasOwn(prototype, REPLICA) && !Object.hasOwn(prototype, STRICT);
