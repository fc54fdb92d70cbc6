/** The release of readers.long.test.ts. A view tells its process by a file, and waits for another. */

import { appendFileSync, existsSync } from 'node:fs';
import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { reject, unchecked } from 'gaios';

const ENDLESS = 'WITH RECURSIVE up (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM up) SELECT count(*) FROM up';
const READER = { reader: true };

const pause = (ms: number): void => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

/** A sleep would look like a pause of the process. */
const work = (ms: number): void => {
  const cpuMs = (): number => {
    const { user, system } = process.threadCpuUsage?.() ?? process.cpuUsage();
    return (user + system) / 1000;
  };
  for (const untilMs = cpuMs() + ms; cpuMs() < untilMs;);
};

export class Reports extends StrictSqliteMachine {
  static smId = 1;
  migrations = ['CREATE TABLE sales (note TEXT)'];

  constructor(options) {
    super({ ...options, readerWalBytesMax: 8_000_000 });
  }

  sell = this.command(unchecked<number>(), (length) => {
    this.database.run('INSERT INTO sales VALUES (?)', 'x'.repeat(length));
    return this.#count();
  });
  count = this.view(() => ({ count: this.#count(), pid: process.pid }), READER);
  held = this.view(
    unchecked<string>(),
    (path) => {
      appendFileSync(path, `${process.pid}\n`);
      while (!existsSync(`${path}.go`)) pause(5);
      return this.#count();
    },
    READER,
  );
  endless = this.view(unchecked<string>(), (path) => this.#endless(path), READER);
  undeclaredEndless = this.view(unchecked<string>(), (path) => this.#endless(path));
  undeclared = this.view(unchecked<number>(), (ms) => (work(ms), process.pid));
  refuses = this.view((at) => reject('NO', at.caller), READER);
  writes = this.view(() => this.database.value("INSERT INTO sales VALUES ('a') RETURNING note"), READER);

  #count(): number {
    return this.database.value('SELECT count(*) FROM sales');
  }

  #endless(path: string): unknown {
    appendFileSync(path, `${process.pid}\n`);
    return this.database.value(ENDLESS);
  }
}
