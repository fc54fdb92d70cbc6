/** How Gaios calls `query` and `stateHash` of a machine whose state is not readable at all times. */

/** The key of the method with which a `FolderStateMachine` makes a read wait while its store is copied or replaced. */
export const WHILE_READABLE: unique symbol = Symbol.for('gaios.whileReadable');

interface Guarded {
  [WHILE_READABLE]?<T>(read: () => T): T | Promise<Awaited<T>>;
}

/** Calls `read` as soon as the machine's state can be read. For most machines that is at once, and without a promise. */
export const whileReadable = <T>(machine: object, read: () => T): T | Promise<Awaited<T>> => {
  const guarded: Guarded = machine;
  return guarded[WHILE_READABLE] === undefined ? read() : guarded[WHILE_READABLE](read);
};
