import { expect, test } from '@jest/globals';
import Database from 'better-sqlite3';
import fc from 'fast-check';
import { splitStatements } from './tokens.ts';

const GAPS = [' ', '\n', ' \v', ' \uFEFF', '/**/', "/*;'*/", '/*/;*/', '--;"\n', '/* -- */', '-- /*\n'];
const TEXTS = ["';'", "'''; END;'", "'--'", "'/*'", `'"'`, "x'3b'", "'\\'", '1-1', '4/2'];
const NAMES = ['"a;""b"', '[a;"]', '`a;``b`', "'a;b'", 'é', 'a$b', 'end', 'rollback'];
const FORMS = [
  'INSERT INTO t VALUES ( TEXT )',
  'SELECT TEXT AS NAME',
  'SELECT CASE WHEN 1 THEN TEXT END',
  'CREATE INDEX IF NOT EXISTS NAME ON t ( x ) WHERE x > TEXT',
  'CREATE TRIGGER IF NOT EXISTS NAME AFTER DELETE ON t BEGIN SELECT CASE WHEN 1 THEN 2 END ; SELECT TEXT AS NAME ; END',
  'EXPLAIN QUERY PLAN CREATE TEMP TRIGGER IF NOT EXISTS NAME DELETE ON t BEGIN SELECT 1 AS end ; END',
];

const statement = fc
  .tuple(
    fc.constantFrom(...FORMS),
    fc.constantFrom(...TEXTS),
    fc.constantFrom(...NAMES),
    fc.infiniteStream(fc.constantFrom(...GAPS)),
  )
  .map(([form, text, name, gaps]) =>
    ` ${form} `.replace(
      / |\bTEXT\b|\bNAME\b/g,
      (each) => ({ TEXT: text, NAME: name })[each] ?? gaps.next().value,
    ),
  );

/** What SQLite has executed, and what that has left. */
const executing = (parts) => {
  const executed = [];
  const database = new Database(':memory:', { verbose: (sql) => executed.push(sql) });
  database.exec('CREATE TABLE t (x)');
  for (const part of parts) database.exec(part);
  const left = ['t', 'sqlite_schema'].map((table) => database.prepare(`SELECT * FROM ${table}`).all());
  database.close();
  return { executed, left };
};

test('statements end where SQLite ends them', () => {
  const separators = fc.constantFrom(';', '; ;', ';\v');
  fc.assert(
    fc.property(fc.array(statement, { maxLength: 5 }), separators, (statements, separator) => {
      const script = statements.join(separator);
      const parts = splitStatements(script).map(({ sql }) => sql);
      expect(parts).toHaveLength(statements.length);
      expect(executing(parts)).toEqual(executing([script]));
    }),
  );
});

test.each([
  ['SELECT 1\0; COMMIT', [['select', '1']]],
  ['SELECT 1 /* ; COMMIT', [['select', '1']]],
  ['SELECT :Into, "A""b", [A""b], É', [['select', ':into', ',', 'a"b', ',', 'a""b', ',', 'É']]],
  [' ;; -- nothing', []],
])('the tokens of %j', (sql, expected) => {
  expect(splitStatements(sql).map(({ tokens }) => tokens.map(({ text }) => text))).toEqual(expected);
});

test('a long string and a long comment do not overflow the stack', () => {
  const long = "it''s; ".repeat(300_000);
  expect(splitStatements(`SELECT '${long}' /* ${long} */; COMMIT`)).toHaveLength(2);
});
