/** A machine for letters between subjects, in memory and on SQLite. Each letter is a row and an event. */

import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { StrictMachine, unchecked, type Caller, type CallerContext, type StrictLimits } from 'gaios';

export interface Order {
  /** Each call has another, unless it repeats an idempotency key. */
  readonly id: string;
  readonly to: string;
  readonly limits: Partial<StrictLimits>;
}

export interface Letter {
  /** From 1. */
  readonly position: number;
  readonly id: string;
  /** The subject of the caller. */
  readonly from: string;
  readonly to: string;
}

interface Types {
  readonly event: Letter;
  readonly caller: Caller;
}

/** Each passes the letters to its watcher, in another way. */
export const FEEDS = ['byKey', 'byPrefix', 'byFilter', 'byBoth'] as const;

const isToCaller = ({ to }: Letter, { caller }: CallerContext<Caller>): boolean => to === caller.subject;

const rules = {
  byKey: { by: ({ to }: Letter) => to, key: ({ caller }: CallerContext<Caller>) => caller.subject },
  byPrefix: {
    by: ({ to, id }: Letter) => `${to}/${id}`,
    prefix: ({ caller }: CallerContext<Caller>) => `${caller.subject}/`,
  },
  byFilter: isToCaller,
  byBoth: { by: () => 'all', key: () => 'all', filter: isToCaller },
};

/** When the view `latest` reads its caller. */
export const READS = ['never', 'always', 'if odd'] as const;
export type Reads = (typeof READS)[number];

export interface Latest {
  readonly reads: Reads;
  readonly count: number;
  /** That of the last letter. */
  readonly id: string | undefined;
  readonly subject: string | undefined;
}

export const latestOf = (reads: Reads, at: CallerContext<Caller>, count: number, id?: string): Latest => {
  const isRead = reads === 'always' || (reads === 'if odd' && count % 2 === 1);
  return { reads, count, id, subject: isRead ? at.caller.subject : undefined };
};

export class MemoryPost extends StrictMachine<Types> {
  static readonly smId = 1;
  state = { letters: [] as Letter[] };

  send = this.command(unchecked<Order>(), ({ id, to, limits }, { caller }) => {
    const letter = { position: this.state.letters.length + 1, id, from: caller.subject, to };
    this.state.letters.push(letter);
    this.emit(letter);
    this.setLimits(limits);
    return letter;
  });
  look = this.view(({ caller, cursor }) => ({
    subject: caller.subject,
    cursor,
    count: this.state.letters.length,
  }));
  latest = this.view(unchecked<Reads>(), (reads, at) =>
    latestOf(reads, at, this.state.letters.length, this.state.letters.at(-1)?.id),
  );
  byKey = this.feed(rules.byKey);
  byPrefix = this.feed(rules.byPrefix);
  byFilter = this.feed(rules.byFilter);
  byBoth = this.feed(rules.byBoth);
}

export class SqlitePost extends StrictSqliteMachine<Types> {
  static readonly smId = 1;
  migrations = [
    'CREATE TABLE letters (position INTEGER PRIMARY KEY, id TEXT, "from" TEXT, "to" TEXT) STRICT',
  ];

  send = this.command(unchecked<Order>(), ({ id, to, limits }, { caller }) => {
    const letter = { position: this.#count() + 1, id, from: caller.subject, to };
    this.database.run('INSERT INTO letters VALUES (:position, :id, :from, :to)', letter);
    this.emit(letter);
    this.setLimits(limits);
    return letter;
  });
  look = this.view(({ caller, cursor }) => ({ subject: caller.subject, cursor, count: this.#count() }));
  latest = this.view(unchecked<Reads>(), (reads, at) => {
    const id = this.database.value<string>('SELECT id FROM letters ORDER BY position DESC LIMIT 1');
    return latestOf(reads, at, this.#count(), id);
  });
  byKey = this.feed(rules.byKey);
  byPrefix = this.feed(rules.byPrefix);
  byFilter = this.feed(rules.byFilter);
  byBoth = this.feed(rules.byBoth);

  #count(): number {
    return Number(this.database.value('SELECT count(*) FROM letters'));
  }
}
