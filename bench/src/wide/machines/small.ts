/** Typed machines that each show one feature. */

import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { reject, StrictMachine, unchecked } from 'gaios';
import * as z from 'zod';

const domainOf = (address: string): string => address.slice(address.indexOf('@') + 1);

export class Visits extends StrictMachine {
  static readonly smId = 1;
  static readonly groups = 8;
  state = { count: 0 };

  plain = this.command(z.string(), () => ++this.state.count, { key: (user) => user });
  lowered = this.command(z.string(), () => ++this.state.count, { key: (user) => user.toLowerCase() });
  calling = this.command(z.string(), () => ++this.state.count, { key: (user) => domainOf(user) });
  count = this.view(() => this.state.count);
}

export class Refuser extends StrictMachine {
  static readonly smId = 1;
  state = { last: '' };

  rejects = this.command(z.string(), (text) => {
    this.state.last = text;
    return reject('REFUSED');
  });
  throws = this.command(z.string(), (text) => {
    this.state.last = text;
    throw new Error('REFUSED');
  });
  last = this.view(() => this.state.last);
}

export class Blob extends StrictMachine {
  static readonly smId = 1;
  state = { bytes: new Uint8Array() };

  fill = this.command(z.int(), (length) => void (this.state.bytes = new Uint8Array(length).fill(7)));
  byteAt = this.command(z.int(), (at) => this.state.bytes[at]);
}

export interface Notice {
  readonly number: number;
  readonly rows: readonly unknown[];
}

export class Notices extends StrictMachine<{ event: Notice }> {
  static readonly smId = 1;
  state = { latest: { number: 0, rows: [] } as Notice };

  post = this.command(unchecked<Notice>(), (notice) => {
    this.state.latest = notice;
    this.emit(notice);
  });
  latest = this.view(() => this.state.latest);
  cursor = this.view((at) => at.cursor);
}

/** Clients can watch only the feeds of a machine that has any. */
export class FedNotices extends Notices {
  numbered = this.feed(z.string(), { by: ({ number }) => String(number), key: (number) => number });
}

const keysSchema = z.array(z.string());

/** Counts the timers that have fired, and the effects that are done. */
export class MemoryChores extends StrictMachine {
  static readonly smId = 1;
  state = { done: 0 };

  arm = this.command(keysSchema, (keys) => keys.forEach((key) => this.due.after(key, 1)));
  queue = this.command(keysSchema, (keys) => keys.forEach((key) => this.mail.add(key)));
  due = this.timer(() => void this.state.done++);
  mail = this.effect<string, void>(() => void this.state.done++);
  done = this.view(() => this.state.done);
}

export class SqliteChores extends StrictSqliteMachine {
  static readonly smId = 1;
  migrations = ['CREATE TABLE counts (done INTEGER) STRICT; INSERT INTO counts VALUES (0)'];

  arm = this.command(keysSchema, (keys) => keys.forEach((key) => this.due.after(key, 1)));
  queue = this.command(keysSchema, (keys) => keys.forEach((key) => this.mail.add(key)));
  due = this.timer(() => this.#count());
  mail = this.effect<string, void>(() => this.#count());
  done = this.view(() => this.database.value<number>('SELECT done FROM counts'));

  #count(): void {
    this.database.run('UPDATE counts SET done = done + 1');
  }
}

/** Each letter goes from the group of one name to that of another, and its outcome comes back. */
export class Post extends StrictMachine {
  static readonly smId = 1;
  static readonly groups = 8;
  state = { received: 0, confirmed: 0 };

  send = this.command(
    z.tuple([z.string(), z.string()]),
    ([, to]): void => void this.letter.send(1, { key: to }),
    {
      key: (names) => names[0],
    },
  );
  receive = this.internal((letters: number) => void (this.state.received += letters));
  letter = this.message(
    () => Post,
    'receive',
    () => void this.state.confirmed++,
  );
  counts = this.view(() => this.state);
}
