/**
 * A bank in both kinds of strict machine. Each group is one account, which pays others by messages and grants leases for a
 * duration. It writes all that it does into a journal.
 */

import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { digestOf, type Attachment, type Digest } from '@gaios/verify/harness/attachments';
import { reject, StrictMachine, unchecked } from 'gaios';
import type { MachineMessage, MessageOutcome, Rejection, StrictTimer } from 'gaios';

export interface Payment {
  readonly cents: number;
  /** The groups that the money passes. Each sends it on to the next, and the last one keeps it. */
  readonly path: readonly number[];
  /** What the last one does after it has booked the money. */
  readonly ending: 'returns' | 'rejects' | 'throws';
  /** It goes to the first group, which keeps the latest one. */
  readonly attachment?: Attachment;
}

export interface Order {
  readonly groupIdx: number;
  readonly payments: readonly Payment[];
  readonly effectsMax: number;
  /** The command rejects after it has sent them. */
  readonly rejects: boolean;
}

export interface Letter extends Payment {
  readonly from: number;
  /** Counts the letters from one group to another. */
  readonly number: number;
  readonly version: number;
}

export type NotedLetter = Omit<Letter, 'attachment'> & { readonly digest?: Digest };

export interface Lease {
  readonly id: number;
  /** A later lease with the same key replaces it. */
  readonly key: string;
  readonly durationMs: number;
}

export type Credited = number | Rejection;

export type Line =
  | { readonly kind: 'sent'; readonly letter: NotedLetter }
  | { readonly kind: 'took'; readonly letter: NotedLetter; readonly version: number }
  | { readonly kind: 'answered'; readonly letter: NotedLetter; readonly outcome: MessageOutcome<Credited> }
  | { readonly kind: 'granted' | 'expired'; readonly lease: Lease };

/** What the two kinds of machine give to the handlers that they share. */
interface Parts {
  readonly version: number;
  /** Returns the new value of the counter. */
  readonly add: (counter: string, amount: number) => number;
  readonly write: (line: Line) => void;
  readonly keep: (attachment: Attachment) => void;
  readonly pay: MachineMessage<Letter, Credited>;
}

/** A letter as the journal has it. */
const noted = ({ attachment, ...letter }: Letter): NotedLetter =>
  attachment === undefined ? letter : { ...letter, digest: digestOf(attachment) };

const send = (
  { version, add, write, pay }: Parts,
  from: number,
  { cents, path, ending, attachment }: Payment,
): void => {
  const groupIdx = path[0] as number;
  const letter = {
    cents,
    path,
    ending,
    from,
    number: add(`to ${groupIdx}`, 1),
    version,
    ...(attachment && { attachment }),
  };
  add('cents', -cents);
  write({ kind: 'sent', letter: noted(letter) });
  pay.send(letter, { groupIdx });
};

const transfer = (parts: Parts, { groupIdx, payments, rejects }: Order): unknown => {
  for (const payment of payments) send(parts, groupIdx, payment);
  return rejects ? reject('NO') : undefined;
};

const credit = (parts: Parts, letter: Letter): Credited => {
  const [here = 0, ...path] = letter.path;
  parts.add('cents', letter.cents);
  parts.write({ kind: 'took', letter: noted(letter), version: parts.version });
  if (letter.attachment !== undefined) parts.keep(letter.attachment);
  if (path.length > 0) send(parts, here, { cents: letter.cents, path, ending: letter.ending });
  else if (letter.ending === 'rejects') return reject('NO');
  else if (letter.ending === 'throws') throw new Error('the credit fails');
  return letter.number;
};

const answered = ({ add, write }: Parts, outcome: MessageOutcome<Credited>, letter: Letter): void => {
  write({ kind: 'answered', letter: noted(letter), outcome });
  if (outcome.status === 'refused') add('cents', letter.cents);
};

const grant = ({ write }: Parts, expire: StrictTimer<Lease>, lease: Lease): void => {
  write({ kind: 'granted', lease });
  expire.after(lease.key, lease.durationMs, lease);
};

const versionOf = (machine: object): number => (machine.constructor as { version?: number }).version ?? 1;

class MemoryV1 extends StrictMachine {
  static readonly smId = 1;
  state = { counters: new Map<string, number>(), text: '', kept: undefined as Attachment | undefined };

  transfer = this.command(unchecked<Order>(), (order) => {
    this.setLimits({ effectsMax: order.effectsMax });
    return transfer(this.#parts, order);
  });
  credit = this.internal((letter: Letter): Credited => credit(this.#parts, letter));
  pay: MachineMessage<Letter, Credited> = this.message(
    () => MemoryV1,
    'credit',
    (outcome, letter) => answered(this.#parts, outcome, letter),
  );
  grant = this.command(unchecked<Lease>(), (lease) => grant(this.#parts, this.expire, lease));
  expire: StrictTimer<Lease> = this.timer((lease: Lease) => this.#parts.write({ kind: 'expired', lease }));

  readonly #parts: Parts = {
    version: versionOf(this),
    add: (counter, amount) => {
      const value = (this.state.counters.get(counter) ?? 0) + amount;
      this.state.counters.set(counter, value);
      return value;
    },
    write: (line) => void (this.state.text += `${JSON.stringify(line)}\n`),
    keep: (attachment) => void (this.state.kept = attachment),
    pay: this.pay,
  };
}

class SqliteV1 extends StrictSqliteMachine {
  static readonly smId = 1;
  migrations = [
    'CREATE TABLE counters (name TEXT PRIMARY KEY, value INTEGER NOT NULL); CREATE TABLE journal (line TEXT NOT NULL); ' +
      'CREATE TABLE kept (number INTEGER, text TEXT, bytes BLOB)',
  ];

  transfer = this.command(unchecked<Order>(), (order) => {
    this.setLimits({ effectsMax: order.effectsMax });
    return transfer(this.#parts, order);
  });
  credit = this.internal((letter: Letter): Credited => credit(this.#parts, letter));
  pay: MachineMessage<Letter, Credited> = this.message(
    () => SqliteV1,
    'credit',
    (outcome, letter) => answered(this.#parts, outcome, letter),
  );
  grant = this.command(unchecked<Lease>(), (lease) => grant(this.#parts, this.expire, lease));
  expire: StrictTimer<Lease> = this.timer((lease: Lease) => this.#parts.write({ kind: 'expired', lease }));

  readonly #parts: Parts = {
    version: versionOf(this),
    add: (counter, amount) => {
      const sql =
        'INSERT INTO counters VALUES (?, ?) ON CONFLICT DO UPDATE SET value = value + excluded.value';
      this.database.run(sql, counter, amount);
      return Number(this.database.value('SELECT value FROM counters WHERE name = ?', counter));
    },
    write: (line) => void this.database.run('INSERT INTO journal VALUES (?)', JSON.stringify(line)),
    keep: ({ number, text, bytes }) =>
      void this.database.run(
        'REPLACE INTO kept (rowid, number, text, bytes) VALUES (1, ?, ?, ?)',
        number,
        text,
        bytes,
      ),
    pay: this.pay,
  };
}

export class MemoryBank extends MemoryV1 {
  static readonly version = 2;
  static readonly previous = MemoryV1;
}

class SqliteBank extends SqliteV1 {
  static readonly version = 2;
  static readonly previous = SqliteV1;
}

export const banks = { messages: MemoryBank, 'sqlite-messages': SqliteBank } as const;
export type BankName = keyof typeof banks;

/** The state of a bank of either kind. */
export type BankState = MemoryV1['state'] | { value(sql: string, ...parameters: number[]): unknown };

export const centsIn = (state: BankState): number =>
  'text' in state
    ? (state.counters.get('cents') ?? 0)
    : Number(state.value("SELECT value FROM counters WHERE name = 'cents'") ?? 0);

export const keptIn = (state: BankState): Attachment | undefined => {
  if ('text' in state) return state.kept;
  const [number, text, bytes] = ['number', 'text', 'bytes'].map((name) =>
    state.value(`SELECT ${name} FROM kept`),
  );
  return typeof text === 'string' ? { number: Number(number), text, bytes: bytes as Uint8Array } : undefined;
};

/** The journal, without its first `count` lines. */
export const linesAfter = (state: BankState, count: number): Line[] => {
  const sql = 'SELECT group_concat(line, char(10) ORDER BY rowid) FROM journal WHERE rowid > ?';
  const lines =
    'text' in state
      ? state.text.split('\n').slice(count, -1)
      : ((state.value(sql, count) as string | null)?.split('\n') ?? []);
  return lines.map((line) => JSON.parse(line) as Line);
};
