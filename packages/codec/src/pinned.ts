/** Lets a walk see a state as it was at one moment, although the state changes between the steps of the walk. */

/** What a container held before it changed. An array and a set have no keys. */
export interface KeptEntries {
  readonly keys: readonly unknown[];
  readonly values: readonly unknown[];
}

export interface Pinned {
  /** Whether other code may have run since that moment. */
  readonly hasPaused: boolean;
  /** How many objects have changed. While that stays the same, a walk need not ask for a container again. */
  readonly changes: number;
  /** Undefined if the container has not changed. */
  entriesOf(container: object): KeptEntries | undefined;
  /** The leaf itself, or its copy if it has changed. */
  leafOf<Leaf extends Uint8Array | Date>(leaf: Leaf): Leaf;
  /** Called before a large allocation. Throws if the heap has no room for it. */
  reserve(bytes: number): void;
}
