/** The classes of a program that was written against 0.2.0, as each build needs them. */

/**
 * A build before 0.12.0 runs a `Machine` and a `SqliteMachine`. A later one gets the upgrade step: a typed copy of each, which
 * names the old class. `membersOn`, `inMemory` and `inSqlite` each extend the class that they are given.
 */
export const classesOf = async (load, membersOn, inMemory, inSqlite) => {
  const [gaios, sqlite] = await Promise.all(['gaios', '@gaios/sm-sqlite'].map(load));
  const on = (Memory, Sqlite) => [membersOn(inMemory(Memory)), membersOn(inSqlite(Sqlite))];
  if ('Machine' in gaios) return on(gaios.Machine, sqlite.SqliteMachine);
  const { Machine, SqliteMachine } = await load('gaios/migrate');
  const old = on(Machine, SqliteMachine);
  return on(gaios.StrictMachine, sqlite.StrictSqliteMachine).map((Typed, at) =>
    Object.assign(Typed, { version: 2, previous: old[at] }),
  );
};
