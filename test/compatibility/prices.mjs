/**
 * A service on the engine that was written against 0.11.0: `prices.mjs CHECKOUT OPTIONS`. It has a sum in memory (smId 1) and
 * prices in a `SqliteStateMachine` (smId 2). With the option `inCents`, a second migration changes every row.
 * Archives hold its log, so never change what an operation does.
 */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { serveParent } from './parent.mjs';

const [checkout, optionsJson] = process.argv.slice(2);
const { inCents, ...options } = JSON.parse(optionsJson);

const require = createRequire(join(checkout, 'packages/cli/package.json'));
const load = (name) => import(pathToFileURL(require.resolve(name)).href);
const { Node, SnapshotStateMachine } = await load('gaios');
const { SqliteStateMachine } = await load('@gaios/sm-sqlite');

const numberIn = (value) => Number(Buffer.from(value).toString());

class Sum extends SnapshotStateMachine {
  smId = 1;
  #sum = 0;

  execute(value) {
    return (this.#sum += numberIn(value));
  }

  query() {
    return this.#sum;
  }

  stateHash() {
    return Buffer.from(String(this.#sum));
  }

  beginSnapshot() {
    return { bytes: ReadableStream.from([Buffer.from(String(this.#sum))]), abort() {} };
  }

  async loadSnapshot(_groupIdx, bytes) {
    this.#sum = Number(await text(bytes));
  }
}

class Prices extends SqliteStateMachine {
  smId = 2;
  migrations = [
    'CREATE TABLE prices (position INTEGER PRIMARY KEY, amount INTEGER NOT NULL) STRICT',
    ...(inCents ? ['UPDATE prices SET amount = amount * 100'] : []),
  ];

  apply(database, value) {
    return database.run('INSERT INTO prices (amount) VALUES (?)', numberIn(value)).lastInsertRowid;
  }

  query(_query, { groupIdx }) {
    const rows = this.read(groupIdx, (database) =>
      database.all('SELECT amount FROM prices ORDER BY position'),
    );
    return rows.map(({ amount }) => amount);
  }

  stateHash(groupIdx) {
    return this.digest(groupIdx);
  }
}

const prices = new Prices({ directory: join(options.dataDir, 'machines') });
const node = await Node.run({ ...options, stateMachines: () => [new Sum(), prices] });

serveParent(node, {
  close: async () => {
    await node.close();
    prices.close();
  },
});
