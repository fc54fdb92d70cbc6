/**
 * What the thread does that examines a database (examine.ts). It is text for the reason that thread.ts gives.
 *
 * `PRAGMA integrity_check` does most of the work, but it also fails on intact databases. It checks constraints that old
 * rows need not meet, it stops at a virtual column that throws, and it compares a full-text index with a table that the
 * user may have filled differently. So constraints are ignored, and the other two are examined separately.
 *
 * SQLite begins each finding with fixed words, and puts names after them (pragma.c). Only that beginning is looked at.
 */

import { TOKEN } from '../sql/tokens.ts';

/** The one function that a node adds to SQLite's (deferred-keys.ts). Those that it replaces give the same results. */
export const OWN_FUNCTIONS = "database.function('gaios_parent', { deterministic: true }, (_id) => null);";

const HELPERS = String.raw`
  const quote = (name) => '"' + name.replaceAll('"', '""') + '"';
  const all = (sql, ...parameters) => database.prepare(sql).all(...parameters);
  // A table of the user may have the name of a function such as pragma_index_list.
  const about = (pragma, name) => database.pragma(pragma + '(' + quote(name) + ')');
  const tokensOf = (sql) => [...sql.matchAll(new RegExp(${JSON.stringify(TOKEN.source)}, 'g'))]
    .filter(([, skipped]) => skipped === undefined)
    .map(({ 0: text, index }) => ({ text: text.toLowerCase(), start: index, end: index + text.length }));
  // The last beginning is that of a computed number which differs in its last bits, as it may between platforms.
  const isDamage = (finding) => !/^(ok$|(NULL|NUMERIC|TEXT|non-[A-Z]+) value in |index )/.test(finding);
  const findingsOf = (connection, what) => connection.prepare('PRAGMA integrity_check(' + what + ')').pluck().iterate();
  // Returns the damage, false if there is none, or undefined if the user's SQL kept the check from its end.
  const check = (what, limit) => {
    try {
      for (const finding of findingsOf(database, what)) {
        if (isDamage(finding)) return finding;
        if (--limit === 0) return undefined;
      }
      return false;
    } catch (error) {
      if (!/^SQLITE_(ERROR|TOOBIG|CONSTRAINT|MISMATCH)/.test(error.code)) throw error;
    }
  };`;

/** Reads each index, and computes from its table what it should contain. Neither needs a column that no index uses. */
const COMPARE_INDEXES = String.raw`
  const { createHash } = process.getBuiltinModule('node:crypto');
  const partsOf = (sql) => {
    const [tokens, terms] = [tokensOf(sql), []];
    let [depth, start] = [0, 0];
    for (const [at, { text, end }] of tokens.entries()) {
      if (text === '(' && depth++ === 0) start = end;
      if (depth === 1 && (text === ',' || text === ')')) {
        const hasOrder = /^(asc|desc)$/.test(tokens[at - 1].text) && !/^([-+*\/%|&<>=~.]|and|or|is|not)$/.test(tokens[at - 2].text);
        terms.push(sql.slice(start, tokens[at - (hasOrder ? 2 : 1)].end));
        start = end;
      }
      if (text === ')' && --depth === 0) return { terms, where: tokens[at + 1] && sql.slice(tokens[at + 1].end, tokens.at(-1).end) };
    }
  };
  // The sum does not depend on the order of the rows. An index may store 1.0 as 1.
  const sumOf = (sql, isComputed) => {
    const textOf = (value, at) => typeof value === 'number' && isComputed[at] && !Number.isInteger(value) ? Math.fround(value)
      : typeof value === 'string' ? JSON.stringify(value) : Buffer.isBuffer(value) ? 'x' + value.toString('hex') : String(value);
    let sum = 0n;
    for (const row of database.prepare(sql).raw().safeIntegers().iterate())
      sum += createHash('sha256').update(row.map(textOf).join()).digest().readBigUInt64LE();
    return sum;
  };
  const compareIndexes = ({ name: table, wr }) => {
    const columns = about('table_xinfo', table).map(({ name, hidden }) => ({ name, isVirtual: hidden === 2 }));
    const rowid = ['rowid', '_rowid_', 'oid'].find((each) => columns.every(({ name }) => name.toLowerCase() !== each));
    const indexes = about('index_list', table);
    const primary = wr ? indexes.find(({ origin }) => origin === 'pk') : undefined;
    const from = (index) => ' FROM ' + quote(table) + (index ? ' INDEXED BY ' + quote(index.name) : ' NOT INDEXED');
    all('SELECT ' + columns.filter(({ isVirtual }) => !isVirtual).map(({ name }) => 'count(' + quote(name) + ')') + from(primary));
    for (const index of indexes.filter((each) => each !== primary)) {
      const [{ sql }] = all("SELECT sql FROM sqlite_schema WHERE type = 'index' AND name = ?", index.name);
      const { terms, where = '1' } = sql === null ? {} : partsOf(sql);
      const keys = about('index_xinfo', index.name);
      const select = 'SELECT ' + keys.map(({ cid, name }, at) => cid === -2 ? terms[at] : cid === -1 ? rowid ?? 'NULL' : quote(name));
      const isComputed = keys.map(({ cid }) => cid === -2 || columns[cid]?.isVirtual);
      // CASE keeps the order of the conditions, of which one may guard the next.
      const expected = sumOf(select + from(primary) + ' WHERE CASE WHEN ' + where + ' THEN 1 END', isComputed);
      if (sumOf(select + from(index) + ' WHERE ' + where, isComputed) !== expected)
        return 'index ' + index.name + ' does not match its table';
    }
    return false;
  };`;

/**
 * The pages of a virtual table are checked with all others. What is in them is checked only if no SQL can make it
 * inconsistent. FTS5 leaves another table's content out by itself; FTS3 and FTS4 do not.
 */
const CHECK_VIRTUAL_TABLES = String.raw`
  const MODULES = ['fts3', 'fts4', 'fts5', 'rtree', 'rtree_i32', 'geopoly'];
  const isSelfContained = ({ sql }) => {
    const words = tokensOf(sql).map(({ text }) => text);
    const [module, ...rest] = words.slice(words.indexOf('using') + 1).map((word) => word.replace(/^["'[\x60]|["'\]\x60]$/g, ''));
    const usesOtherData = rest.some((word, at) => /^(content|compress)$/.test(word) && rest[at + 1] === '=');
    return MODULES.includes(module) && (module === 'fts5' || !usesOtherData);
  };
  const checkVirtualTables = () => {
    const tables = all("SELECT name, sql FROM sqlite_schema WHERE type = 'table' AND rootpage = 0").filter(isSelfContained);
    for (const { name } of tables)
      for (const finding of findingsOf(withModules, quote(name))) if (finding !== 'ok') return finding;
    return false;
  };`;

/**
 * Returns `ok` or the damage. An error means damage, too, unless it is one of the disk. `argument`, if there is one,
 * lists what the row of `gaios_machine` must contain.
 */
export const EXAMINATION = String.raw`${HELPERS}${COMPARE_INDEXES}${CHECK_VIRTUAL_TABLES}
  const withModules = open();
  // Empty modules take the place of SQLite's, so that the check of the whole file passes over virtual tables.
  for (const name of MODULES) database.table(name, () => ({ columns: ['unused'], *rows() {} }));
  ${OWN_FUNCTIONS}
  database.pragma('ignore_check_constraints = on');
  const checkEachTable = () => {
    for (const table of database.pragma('main.table_list').filter(({ type }) => type === 'table' || type === 'shadow')) {
      // SQLite reports at most 100 findings of one table.
      const damage = check(quote(table.name), 100) ?? compareIndexes(table);
      if (damage) return damage;
    }
    return false;
  };
  const checkOwnRow = () => {
    const found = argument && database.prepare('SELECT format, group_idx, sm_id, complete_up_to FROM gaios_machine').raw().all().join();
    return found !== argument && 'its format, group, machine and instance are ' + found + ' instead of ' + argument;
  };
  return (check(2 ** 31 - 1, Infinity) ?? checkEachTable()) || checkVirtualTables() || checkOwnRow() || 'ok';`;
