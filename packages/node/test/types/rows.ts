/** Compiled by types.long.test.ts, and never run. */

import type { ReadDatabase, Row, SqlValue, StrictDatabase } from '../../../typed/sm-sqlite/dist/index.js';

/** False for `any`, too. */
export type Same<A, B> = 0 extends 1 & A ? false : [A, B] extends [B, A] ? true : false;

interface Line {
  text: string;
  cents: number | null;
}

export const typed = (database: StrictDatabase): [Line[], Line | undefined, number | undefined] => {
  // @ts-expect-error -- SQLite has no booleans
  database.all<{ isPaid: boolean }>('');
  // @ts-expect-error -- no such column
  void database.get<Line>('')?.name;
  // @ts-expect-error -- only a type argument says what the rows are
  const lines: Line[] = database.all('');
  return [
    database.all<Line>('', 1).concat(lines),
    database.get<Line>('', { id: 1 }),
    database.value<number>(''),
  ];
};

/** Rows need no type. */
export const untyped = (database: ReadDatabase): unknown[] => {
  const value = database.value('');
  const rows: Row[] = database.all('');
  const isSame: [Same<typeof value, SqlValue | undefined>, Same<ReturnType<ReadDatabase['all']>, Row[]>] = [
    true,
    true,
  ];
  const fake: ReadDatabase = { get: () => ({ a: 1 }), all: (sql) => [{ sql }], value: () => 1 };
  for (let after: SqlValue = 0; ;) {
    const page = database.all('', after);
    if (page.length === 0) break;
    after = page[0]['id'];
  }
  const { a } = database.get('') as { a: number };
  return [
    value,
    rows,
    isSame,
    fake,
    a,
    (database.value('') as string).length,
    database.all('').map(({ key }) => key as Buffer),
  ];
};
