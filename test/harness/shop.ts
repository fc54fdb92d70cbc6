/** The source of a shop as its author edits it: one till in memory, and one on SQLite. */

import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const THIS_CHECKOUT = fileURLToPath(new URL('../..', import.meta.url));
export const TILLS = [1, 2];
export const NOTES = [3, 4];

export interface Edits {
  /** What a sale costs beyond its price. */
  readonly extra?: number;
  /** The tills count their visitors. */
  readonly hasField?: boolean;
  readonly hasIndex?: boolean;
  /** The machines 3 and 4 are gone. */
  readonly lacksNotes?: boolean;
}

const WITH_INDEX: Edits = { hasField: true, hasIndex: true, lacksNotes: true };
/** The shop's code over time. The last edit takes back the one before it. */
export const HISTORY: readonly Edits[] = [
  { extra: -1 },
  {},
  { hasField: true, lacksNotes: true },
  WITH_INDEX,
  { ...WITH_INDEX, extra: 30 },
  WITH_INDEX,
];

export const IMPORTS = `
import { StrictMachine, unchecked } from 'gaios';
import { StrictSqliteMachine } from '@gaios/sm-sqlite';`;

const NOTES_SOURCE = `
export class Notes extends StrictMachine {
  static smId = 3;
  state = { texts: [] };
  add = this.command(unchecked(), (text) => this.state.texts.push(text));
  all = this.view(() => this.state.texts);
}
export class SqlNotes extends StrictSqliteMachine {
  static smId = 4;
  migrations = ['CREATE TABLE notes (text TEXT)'];
  add = this.command(unchecked(), (text) => void this.database.run('INSERT INTO notes VALUES (?)', text));
  all = this.view(() => this.database.all('SELECT text FROM notes').map(({ text }) => text));
}`;

const when = (condition: boolean, text: string): string => (condition ? text : '');

export const shop = ({
  extra = 0,
  hasField = false,
  hasIndex = false,
  lacksNotes = false,
}: Edits = {}): string => `${IMPORTS}
export class Till extends StrictMachine {
  static smId = 1;
  ${when(hasIndex, 'static migrations = { ids: (old) => ({ ...old, ids: new Set(old.sales.map(([id]) => id)) }) };')}
  state = { sales: [], ${when(hasField, 'visitors: 0,')} ${when(hasIndex, 'ids: new Set(),')} };
  sell = this.command(unchecked(), ({ id, cents }) => {
    this.state.sales.push([id, cents + ${extra}]);
    ${when(hasField, 'this.state.visitors++;')}
    ${when(hasIndex, 'this.state.ids.add(id);')}
    return cents + ${extra};
  });
  sales = this.view(() => this.state.sales);
  shape = this.view(() => ({ hasField: this.state.visitors >= 0, hasIndex: this.state.ids?.size === this.state.sales.length }));
}
export class SqlTill extends StrictSqliteMachine {
  static smId = 2;
  migrations = [
    'CREATE TABLE sales (id INTEGER, cents INTEGER)',
    ${when(hasField, "'ALTER TABLE sales ADD COLUMN visitor TEXT',")}
    ${when(hasIndex, "'CREATE UNIQUE INDEX ids ON sales (id)',")}
  ];
  sell = this.command(unchecked(), ({ id, cents }) => {
    this.database.run('INSERT INTO sales VALUES (?, ?${when(hasField, ', NULL')})', id, cents + ${extra});
    return cents + ${extra};
  });
  sales = this.view(() => this.database.all('SELECT * FROM sales ORDER BY rowid').map(({ id, cents }) => [id, cents]));
  shape = this.view(() => {
    const has = (text) => this.database.value('SELECT count(*) FROM sqlite_schema WHERE sql LIKE ?', text) > 0;
    return { hasField: has('%visitor%'), hasIndex: has('%INDEX ids%') };
  });
}
${when(!lacksNotes, NOTES_SOURCE)}`;

const SERVER = "export const machines = new URL('./machines.mjs', import.meta.url);";

/** Writes a project that finds the packages of a checkout. Returns the module for `gaios serve`. */
export const writeProject = (
  folder: string,
  source: string,
  { checkout = THIS_CHECKOUT, usesReleases = true } = {},
): string => {
  mkdirSync(folder, { recursive: true });
  symlinkSync(join(checkout, 'packages/cli/node_modules'), join(folder, 'node_modules'));
  writeFileSync(join(folder, 'machines.mjs'), source);
  writeFileSync(join(folder, 'server.mjs'), SERVER);
  return join(folder, usesReleases ? 'server.mjs' : 'machines.mjs');
};
