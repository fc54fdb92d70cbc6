/** Recognizes the machines whose state is a database. */

/** What a replay uses of `SqliteStateMachine`. */
interface SqliteLike {
  readonly migrations: readonly unknown[];
  read<T>(groupIdx: number, body: (database: { all(sql: string, ...parameters: unknown[]): Row[] }) => T): T;
}

export type Row = Readonly<Record<string, unknown>>;

export const isSqlite = (machine: object): machine is SqliteLike =>
  Array.isArray((machine as Partial<SqliteLike>).migrations) && 'read' in machine;
