/**
 * A service that was written against 0.1.0, and runs unchanged on any build: `service.mjs CHECKOUT OPTIONS`.
 * Each group has two lists, one in memory (smId 1) and one in SQLite (smId 2). An operation appends its value and returns
 * the new length, so a lost or repeated operation shows. The parent calls the node by messages (`processes.ts`).
 *
 * Beside those of `Node.run`, the options may have `hasLedgers`, which adds `ledgers.mjs` and needs 0.2.0. With it,
 * `walletCode` adds `wallets.mjs`, authenticates the clients, and needs 0.3.0. With `hasFolder`, the second list is that of
 * `folder-list.mjs`, which needs 0.6.0.
 */
import { createHash } from 'node:crypto';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { folderListOf } from './folder-list.mjs';
import { logger, serveParent } from './parent.mjs';

const [checkout, optionsJson] = process.argv.slice(2);
const { hasFolder, hasLedgers, walletCode, ...options } = JSON.parse(optionsJson);
// For `on-thread.mjs`. A thread has other arguments.
process.env.SERVICE_CHECKOUT = checkout;

// The example depends on both packages, so they are found wherever a checkout keeps them.
const require = createRequire(join(checkout, 'examples/kv/package.json'));
const load = (name) => import(pathToFileURL(require.resolve(name)).href);
const { Node, SnapshotStateMachine } = await load('gaios');
const { SqliteStateMachine } = await load('@gaios/sm-sqlite');

const base64 = (bytes) => Buffer.from(bytes).toString('base64');

/** How many operations each machine has executed in this process. The rest of its state came from files. */
const executed = { 1: 0, 2: 0 };

class MemoryList extends SnapshotStateMachine {
  smId = 1;
  #values = [];

  execute(value) {
    executed[1]++;
    return this.#values.push(base64(value));
  }

  query() {
    return [...this.#values];
  }

  stateHash() {
    return createHash('sha256').update(JSON.stringify(this.#values)).digest();
  }

  beginSnapshot() {
    const bytes = Buffer.from(JSON.stringify(this.#values));
    return { bytes: ReadableStream.from([bytes]), abort() {} };
  }

  async loadSnapshot(_groupIdx, bytes) {
    this.#values = JSON.parse((await buffer(bytes)).toString());
  }
}

class SqliteList extends SqliteStateMachine {
  smId = 2;
  migrations = ['CREATE TABLE list (position INTEGER PRIMARY KEY, value BLOB NOT NULL) STRICT'];

  apply(database, value) {
    executed[2]++;
    return database.run('INSERT INTO list (value) VALUES (?)', value).lastInsertRowid;
  }

  query(_query, { groupIdx }) {
    const rows = this.read(groupIdx, (database) => database.all('SELECT value FROM list ORDER BY position'));
    return rows.map(({ value }) => base64(value));
  }

  stateHash(groupIdx) {
    return this.digest(groupIdx);
  }
}

const sqliteList = new SqliteList({ directory: join(options.dataDir, 'machines') });
const ledgers = hasLedgers ? await import('./ledgers.mjs') : undefined;
const wallets = walletCode ? (await import('./wallets.mjs')).walletsOf(walletCode) : undefined;
if (wallets) options.clients.authenticate = wallets.authenticate;
// The releases before 0.12.0 need no such option, and refuse it.
else if (options.clients && resolve(checkout) === resolve(import.meta.dirname, '../..'))
  options.clients.allowAnonymous = true;
const more = () => [
  ...(ledgers?.machinesIn(join(options.dataDir, 'ledgers')) ?? []),
  ...(wallets?.machinesIn(join(options.dataDir, 'wallets')) ?? []),
];
const FolderList = hasFolder && folderListOf(await load('gaios/engine'), () => executed[2]++);
const secondList = (groupIdx, life) =>
  hasFolder
    ? new FolderList({ directory: join(options.dataDir, 'machines', `${groupIdx}-${life}`) })
    : sqliteList;
const node = await Node.run({
  ...options,
  logger,
  stateMachines: (groupIdx, _kind, life) => [new MemoryList(), secondList(groupIdx, life), ...more()],
});

const close = async () => {
  await node.close();
  sqliteList.close();
};
serveParent(node, {
  close,
  executed: () => executed,
  // Needs 0.7.0.
  proposeByHandle: (value, smId) => node.stateMachine(smId).propose(value),
  nodeMajor: () => Number.parseInt(process.versions.node),
  ...ledgers?.methodsOf(node),
  ...wallets?.methodsOf(node, options.clients.address),
});
