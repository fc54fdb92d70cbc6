/**
 * Finds damage in the tables of a `SqliteMachine` that SQLite cannot see, since it knows neither their columns nor what
 * their bytes mean. Only what every version of Gaios writes is demanded. Replies, events and payloads that do not decode
 * are no damage of the file, since earlier versions could write them. Only a backup looks for them.
 */

import type Database from 'better-sqlite3';
import { decodeState, decodeValue } from '@gaios/codec';
import type { Header } from '@gaios/machine';
import { encodedInRow, whyUndecodable, type EncodedValue } from '@gaios/machine/internal';
import { messageOf } from '@gaios/sm-sqlite-base/connection/internal';

import { DAMAGED_JOURNAL, isSoundJournal } from '../sql/session-journal.ts';
import { FORMAT, formatOf } from './sqlite-store.ts';

const COLUMNS: Readonly<Record<string, string>> = {
  gaios_header: 'id format header',
  gaios_sessions: 'id used floor last used_ms bytes',
  gaios_replies: 'session number status value',
  gaios_timers: 'due_ms position name key payload',
  gaios_events: 'number event',
  gaios_effects: 'position id name added_ms payload',
  gaios_rows: 'name rank position key row',
  gaios_journal: 'id records',
};

const HEADER_FIELDS =
  'nowMs groups limits sessions sessionBytes timers timersSet eventsEmitted effectsAdded events eventBytes effects effectBytes';

const ENCODED = [
  ['gaios_rows', 'key, row'],
  ['gaios_timers', 'key'],
] as const;

/** A step ends after this many bytes. */
const STEP_BYTES = 256 * 1024;

/** Describes the damage of the columns, the header or the session journal, which takes no time. Tables of a newer format pass. */
export const damageOfHeader = (raw: Database.Database): string | undefined => {
  if (!hasOwnTables(raw)) return undefined;
  const [format, bytes] = headerRow(raw);
  let header: Header | undefined;
  try {
    header = bytes && (Object(decodeValue(bytes)) as Header);
  } catch (error) {
    return format > FORMAT ? undefined : undecodable('gaios_header', error);
  }
  if (header !== undefined) {
    if (format > FORMAT !== formatOf(header) > FORMAT)
      return 'the format in gaios_header does not fit its revision';
    if (format > FORMAT) return undefined;
    const lacking = HEADER_FIELDS.split(' ').find((each) => !(each in header));
    if (lacking !== undefined) return `the row of gaios_header has no ${lacking}`;
  }
  for (const [table, expected] of Object.entries(COLUMNS)) {
    const columns = columnsOf(raw, table);
    const lacking = expected.split(' ').find((each) => !columns.includes(each));
    if (columns.length > 0 && lacking !== undefined) return `${table} has no column ${lacking}`;
  }
  if (columnsOf(raw, 'gaios_journal').length === 0) return undefined;
  return isSoundJournal(raw.prepare('SELECT records FROM gaios_journal').pluck().get())
    ? undefined
    : DAMAGED_JOURNAL;
};

/** The same for all encoded rows. Yields after each step. */
export function* damageOfRows(raw: Database.Database): Generator<void, string | undefined> {
  if (!hasOwnTables(raw) || headerRow(raw)[0] > FORMAT) return undefined;
  let bytes = 0;
  for (const [table, columns] of ENCODED) {
    if (columnsOf(raw, table).length === 0) continue;
    for (const row of raw.prepare<[], Uint8Array[]>(`SELECT ${columns} FROM ${table}`).raw().iterate())
      for (const value of row) {
        try {
          decodeState(value);
        } catch (error) {
          return undecodable(table, error);
        }
        if ((bytes += value.length) < STEP_BYTES) continue;
        bytes = 0;
        yield;
      }
  }
  return undefined;
}

const VALUES = [
  ['gaios_replies', 'value', 'a stored reply'],
  ['gaios_timers', 'key', 'the key of a timer'],
  ['gaios_timers', 'payload', 'the payload of a timer'],
  ['gaios_events', 'event', 'an event'],
  ['gaios_effects', 'payload', 'the payload of an effect'],
  ['gaios_rows', 'key', 'a key in the tables of Gaios'],
  ['gaios_rows', 'row', 'a row in the tables of Gaios'],
] as const;

/** The values that a machine decodes only when it uses them. Stop at the first that cannot be decoded. */
function* encodedValues(raw: Database.Database): Generator<EncodedValue> {
  for (const [table, column, what] of VALUES) {
    if (columnsOf(raw, table).length === 0) continue;
    const select = raw.prepare<[], Uint8Array>(`SELECT CAST(${column} AS BLOB) FROM ${table}`);
    for (const bytes of select.pluck().iterate()) {
      yield [what, bytes];
      if (column === 'row' && bytes.length > 0) yield* encodedInRow('tables of Gaios', decodeState(bytes));
    }
  }
}

/** Describes the first of those values that cannot be decoded. Yields after each step. */
export function* undecodableValue(raw: Database.Database): Generator<void, string | undefined> {
  if (!hasOwnTables(raw) || headerRow(raw)[0] > FORMAT) return undefined;
  let bytes = 0;
  for (const value of encodedValues(raw)) {
    const why = whyUndecodable(value);
    if (why !== undefined) return why;
    if ((bytes += value[1].length) < STEP_BYTES) continue;
    bytes = 0;
    yield;
  }
  return undefined;
}

/** A machine on bytes may give a table of its own any name, but hardly all of these. */
const hasOwnTables = (raw: Database.Database): boolean =>
  ['gaios_header', 'gaios_replies', 'gaios_effects'].every((table) => columnsOf(raw, table).length > 0);

const headerRow = (raw: Database.Database): [format: number, bytes: Uint8Array | undefined] => {
  const [, format = 0, bytes] =
    raw.prepare<[], [number, number, Uint8Array]>('SELECT * FROM gaios_header').raw().get() ?? [];
  return [format, bytes];
};

const columnsOf = (raw: Database.Database, table: string): string[] =>
  (raw.pragma(`main.table_info(${table})`) as readonly { name: string }[]).map(({ name }) => name);

const undecodable = (table: string, error: unknown): string =>
  `a row of ${table} cannot be decoded (${messageOf(error)})`;
