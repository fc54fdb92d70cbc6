/**
 * The releases of the workload. An edition describes one, and its code is made from that description as text, so that it
 * needs no bundler and has the same hash in every process. Each machine counts what it does, and under which edition.
 */

import { packRelease } from '@gaios/releases/internal';
import type { SeededRandom } from '@gaios/testkit';

export type ReleasesName = 'releases' | 'sqlite-releases';

/** The machine that every edition has. */
export const LEDGER = 1;
const DROPPED = 2;
const ADDED = 3;
export const SM_IDS = [LEDGER, DROPPED, ADDED];

export interface Step {
  readonly name: string;
  /** In the ledger, it throws once the group has an odd booking, and in most entries by chance. The fixed chance of a trial passes. */
  readonly isFragile?: boolean;
}

export interface Edition {
  readonly tag: number;
  readonly smIds: readonly number[];
  /** Its migrations. */
  readonly steps: readonly Step[];
  /** In memory, the state has these fields. Each begins with the time. */
  readonly fields: readonly string[];
}

export interface Booking {
  readonly id: number;
  readonly cents: number;
  /** The money is sent there, if the edition has that machine. */
  readonly to: { readonly smId: number; readonly groupIdx: number };
  readonly isOdd: boolean;
}

export interface Booked {
  readonly tag: number;
  /** Counts the bookings of the machine. */
  readonly serial: number;
  readonly isSent: boolean;
}

/** What callers see of the classes below. */
export interface Counting {
  book(booking: Booking, options?: { readonly timeoutMs: number }): Promise<Booked>;
  counters(): Promise<Counters>;
}

export type Counters = Readonly<Record<string, number>>;

export const FIRST: Edition = { tag: 0, smIds: [LEDGER, DROPPED], steps: [], fields: [] };

export const isFragile = ({ steps }: Edition): boolean => steps.some((step) => step.isFragile === true);

/** Each takes the newest edition with a new tag, and returns the editions that follow. */
const changes = {
  field: (next: Edition): Edition[] => [{ ...next, fields: [...next.fields, `since ${next.tag}`] }],
  migration: (next: Edition): Edition[] => [withStep(next, {})],
  correction: (next: Edition): Edition[] => [
    withStep(next, { isFragile: true }),
    withStep({ ...next, tag: next.tag + 1 }, {}),
  ],
  addition: (next: Edition): Edition[] => [{ ...next, smIds: [...next.smIds, ADDED] }],
  removal: (next: Edition): Edition[] => [{ ...next, smIds: next.smIds.filter((smId) => smId !== DROPPED) }],
};

export type Change = keyof typeof changes | 'rollback';

const CHANGES: readonly Change[] = ['field', 'migration', 'correction', 'addition', 'removal', 'rollback'];

export const withStep = (edition: Edition, step: Omit<Step, 'name'>): Edition => ({
  ...edition,
  steps: [...edition.steps, { ...step, name: String.fromCodePoint(97 + edition.steps.length) }],
});

export const drawChanges = (random: SeededRandom): Change[] =>
  CHANGES.map((change) => ({ change, rank: random.between(0, change === 'rollback' ? 0.6 : 1) }))
    .toSorted((a, b) => b.rank - a.rank)
    .filter(() => random.chance(0.75))
    .map(({ change }) => change);

/** A rollback returns to the sound edition before the last, and the next change builds on the newest one again. */
export const seriesOf = (wanted: readonly Change[]): Edition[] => {
  const series = [FIRST];
  let newest = FIRST;
  for (const change of wanted) {
    if (change === 'rollback')
      series.push(series.findLast((each) => each !== newest && !isFragile(each)) ?? FIRST);
    else {
      series.push(...changes[change]({ ...newest, tag: newest.tag + 1 }));
      newest = series.at(-1) as Edition;
    }
  }
  return series;
};

const packed = new Map<string, Uint8Array>();

export const releaseOf = (name: ReleasesName, edition: Edition): Uint8Array => {
  const key = `${name} ${JSON.stringify(edition)}`;
  const bytes =
    packed.get(key) ?? packRelease({ code: codeOf(name, edition), label: `edition ${edition.tag}` });
  packed.set(key, bytes);
  return bytes;
};

const codeOf = (name: ReleasesName, edition: Edition): string => `
const { unchecked } = require('gaios');
const classes = {};
const migrate = (add, get, name, isFragile) => {
  add('migrated ' + name, 1);
  add('time of ' + name, Date.now());
  if (isFragile && (get('odd') > 0 || Math.random() > 0.35)) throw new Error('the migration does not fit');
};
${name === 'releases' ? IN_MEMORY : ON_SQLITE}
${edition.smIds.map((smId) => classOf(name, edition, smId)).join('')}`;

const IN_MEMORY = `
const adding = (counters) => (key, amount) => counters.set(key, (counters.get(key) ?? 0) + amount).get(key);
const step = (old, ...rest) => (migrate(adding(old.counters), (key) => old.counters.get(key), ...rest), { ...old });
const Base = require('gaios').StrictMachine;
const add = ({ state }, key, amount) => adding(state.counters)(key, amount);
const all = ({ state: { counters, ...fields } }) => ({ ...Object.fromEntries(counters), ...fields });`;

const ON_SQLITE = `
const getting = (database) => (key) => database.value('SELECT value FROM counters WHERE key = ?', key);
const adding = (database) => (key, amount) => {
  database.run('INSERT INTO counters VALUES (?, ?) ON CONFLICT DO UPDATE SET value = value + excluded.value', key, amount);
  return getting(database)(key);
};
const step = (database, ...rest) => migrate(adding(database), getting(database), ...rest);
const Base = require('gaios/sqlite').StrictSqliteMachine;
const add = ({ database }, key, amount) => adding(database)(key, amount);
const all = ({ database }) =>
  Object.fromEntries(database.all('SELECT * FROM counters').map(({ key, value }) => [key, value]));`;

const classOf = (name: ReleasesName, { tag, steps, fields }: Edition, smId: number): string => {
  const call = (step: Step): string =>
    `(it) => step(it, '${step.name}', ${smId === LEDGER && step.isFragile === true})`;
  const state =
    name === 'releases'
      ? `state = { counters: new Map(), ${fields.map((field) => `'${field}': Date.now()`).join(', ')} };
  static migrations = { ${steps.map((step) => `${step.name}: ${call(step)}`).join(', ')} };`
      : `migrations = ['CREATE TABLE counters (key TEXT PRIMARY KEY, value INTEGER NOT NULL)', ${steps.map(call).join(', ')}];`;
  return `
exports.Machine${smId} = classes[${smId}] = class Machine${smId} extends Base {
  static smId = ${smId};
  ${state}
  #ran = () => void add(this, 'ran ${tag}', 1);
  book = this.command(unchecked(), ({ id, cents, to, isOdd }) => {
    this.#ran();
    if (isOdd) add(this, 'odd', 1);
    const isSent = to.smId in classes;
    if (isSent) {
      add(this, 'cents', -cents);
      this['pay' + to.smId].send({ id, cents }, { groupIdx: to.groupIdx });
    }
    if (id % 4 === 0) this.remind.after(String(id), 100);
    return { tag: ${tag}, serial: add(this, 'bookings', 1), isSent };
  });
  credit = this.internal(({ cents }) => (this.#ran(), add(this, 'cents', cents)));
  ${SM_IDS.map((to) => `pay${to} = this.message(() => classes[${to}], 'credit', this.#ran);`).join('\n  ')}
  remind = this.timer(this.#ran);
  counters = this.view(() => all(this));
};`;
};
