/** Marks the machines whose results can depend on the version of SQLite. */

export const USES_SQLITE: unique symbol = Symbol.for('gaios.usesSqlite');

export const usesSqlite = (machine: object | undefined): boolean =>
  machine !== undefined && USES_SQLITE in machine && machine[USES_SQLITE] === true;
