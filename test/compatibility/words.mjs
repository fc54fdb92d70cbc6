/**
 * A service that was written against 0.12.0: `words.mjs CHECKOUT OPTIONS`. It has a sum in memory (smId 1), lists of words in a
 * `SqliteStateMachine` whose slots can move (smId 2), and a till as each kind of typed machine (3 and 4), outside a release.
 * Archives hold its log, so never change what an operation does.
 *
 * The options may also have `isFirstVersion` for the words, and `isEdited`, which changes the tills without a new version.
 * With `heldKey`, the copy of that key's slot never ends: after its first row, it has only empty pages.
 */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { answerParent, serveParent } from './parent.mjs';

const [checkout, optionsJson] = process.argv.slice(2);
const { isFirstVersion, isEdited, heldKey, ...options } = JSON.parse(optionsJson);

const require = createRequire(join(checkout, 'packages/cli/package.json'));
const load = (name) => import(pathToFileURL(require.resolve(name)).href);
const { isRejectionError, Node, reject, StrictMachine, unchecked } = await load('gaios');
const { slotOfKey, SnapshotStateMachine } = await load('gaios/engine');
const { SqliteStateMachine, StrictSqliteMachine } = await load('@gaios/sm-sqlite');

const encode = (value) => Buffer.from(JSON.stringify(value));
const decode = (bytes) => JSON.parse(Buffer.from(bytes).toString());
const slotOf = (key) => slotOfKey(key, 2);

class Sum extends SnapshotStateMachine {
  smId = 1;
  #sum = 0;

  execute(value) {
    return (this.#sum += decode(value));
  }

  query() {
    return this.#sum;
  }

  stateHash() {
    return encode(this.#sum);
  }

  beginSnapshot() {
    return { bytes: ReadableStream.from([encode(this.#sum)]), abort() {} };
  }

  async loadSnapshot(_groupIdx, bytes) {
    this.#sum = Number(await text(bytes));
  }
}

/** The mark shows which rows the step has found, and how often it has run. */
function addSlots(db) {
  db.exec('ALTER TABLE words ADD COLUMN slot INTEGER');
  for (const { key } of db.all('SELECT DISTINCT key FROM words ORDER BY key'))
    db.run("UPDATE words SET slot = ?, word = word || '!' WHERE key = ?", slotOf(key), key);
}

class Words extends SqliteStateMachine {
  static groups = 2;
  static version = isFirstVersion ? 1 : 2;
  smId = 2;
  migrations = [
    'CREATE TABLE words (key TEXT NOT NULL, word TEXT NOT NULL) STRICT',
    ...(isFirstVersion ? [] : [{ version: 2, step: addSlots }, 'CREATE INDEX by_slot ON words (slot, word)']),
  ];

  apply(db, value, { slot, move, version = 1 }) {
    const { key, word } = move === 'drop' ? {} : decode(value);
    if (move === 'drop') db.run('DELETE FROM words WHERE slot = ?', slot);
    else if (version === 1) db.run('INSERT INTO words VALUES (?, ?)', key, word);
    else if (key !== undefined) db.run('INSERT INTO words VALUES (?, ?, ?)', key, word, slotOf(key));
  }

  /** Without a key, the keys of the whole group. */
  query(key, { groupIdx }) {
    const rows = this.read(groupIdx, (db) => db.all('SELECT key, word FROM words ORDER BY key, word'));
    if (key === null) return [...new Set(rows.map((row) => row.key))];
    return rows.filter((row) => row.key === key).map(({ word }) => word);
  }

  /** A page is one row. */
  exportSlot(slot, after, { groupIdx }) {
    if (after !== undefined && heldKey !== undefined && slot === slotOf(heldKey))
      return sleep(200, { bytes: encode({}), last: after.endsWith(' ') ? after.trimEnd() : `${after} ` });
    const sql = 'SELECT key, word FROM words WHERE slot = ? AND word > ? ORDER BY word';
    const row = this.read(groupIdx, (db) => db.get(sql, slot, after ?? ''));
    return row && { bytes: encode(row), last: row.word };
  }
}

const tillOf = (Base, smId) =>
  class Till extends Base {
    static smId = smId;
    /** Keeps the answers to idempotency keys for 200 years. */
    open = this.command(() => this.setLimits({ idempotencyTtlMs: 200 * 365 * 86_400_000 }));
    sell = this.command(unchecked(), (cents) => {
      if (cents === 0) return reject('free');
      if (cents < 0) throw reject('negative', { cents });
      return this.add(isEdited ? cents + 1 : cents);
    });
    takings = this.view(() => this.total());
  };

class MemoryTill extends tillOf(StrictMachine, 3) {
  state = { cents: 0 };

  add(cents) {
    return (this.state.cents += cents);
  }

  total() {
    return this.state.cents;
  }
}

class SqliteTill extends tillOf(StrictSqliteMachine, 4) {
  migrations = ['CREATE TABLE sales (cents INTEGER NOT NULL) STRICT'];

  add(cents) {
    this.database.run('INSERT INTO sales VALUES (?)', cents);
    return this.total();
  }

  total() {
    return this.database.value('SELECT coalesce(sum(cents), 0) FROM sales');
  }
}

const directory = join(options.dataDir, 'machines');
const words = new Words({ directory });
const node = await Node.run({
  ...options,
  stateMachines: (groupIdx) =>
    groupIdx === 0 ? [new Sum(), words, new MemoryTill(), new SqliteTill({ directory })] : [words],
}).catch((error) => answerParent({ status: () => Promise.reject(error) }));

if (node !== undefined)
  serveParent(node, {
    close: async () => {
      await node.close();
      words.close();
    },
    add: (key, word) => node.stateMachine(2, { key }).propose(encode({ key, word })),
    list: (key) => node.stateMachine(2, { key }).read(key),
    locate: (key) => node.locateSlot(2, slotOf(key)),
    move: (key, groupIdx) => node.moveSlot(2, slotOf(key), groupIdx, { pauseMs: 3_600_000 }),
    till: async (smId, name, ...rest) => {
      try {
        const result = await node.machine(smId)[name](...rest);
        return result?.code === undefined ? result : `returned ${result.code}`;
      } catch (error) {
        if (!isRejectionError(error)) throw error;
        return `threw ${error.code} ${error.details.cents}`;
      }
    },
  });
