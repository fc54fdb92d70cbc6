/**
 * A service that was written against 0.13.0: `receipts.mjs CHECKOUT OPTIONS`. It has receipts without a `stateHash` in the groups
 * 0 and 2 (smId 1), keyed graphs in the groups 0 and 1 (smId 2), and names on SQLite in group 1 (smId 3).
 * Archives hold its log, so never change what an operation does.
 *
 * The options may also have `isEdited`, which changes the receipts and adds a unique index to the names, both without a new
 * version. With `heldKey`, the method `hold` is in force from the start.
 */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { serveParent } from './parent.mjs';

const [checkout, optionsJson] = process.argv.slice(2);
const { isEdited, heldKey, ...options } = JSON.parse(optionsJson);

const require = createRequire(join(checkout, 'packages/cli/package.json'));
const load = (name) => import(pathToFileURL(require.resolve(name)).href);
const { KeyedStateMachine, Node, slotOfKey, SMCtx, SnapshotStateMachine } = await load('gaios/engine');
const { SqliteStateMachine } = await load('@gaios/sm-sqlite');

const slotOf = (key) => slotOfKey(key, 1);
const nested = (levels, wrap, innermost) => Array.from({ length: levels }).reduce(wrap, innermost);

/** Cluster version 2 could not remember these results exactly. */
const RESULTS = {
  exact: [Buffer.of(1), Uint8Array.of(2), 'lone \ud800', { '\udc00': true }],
  date: new Date(1e12),
  deep: nested(64, (inner) => [inner], 'innermost'),
};

/** The fields are public, so that the comparison hashes them. */
class Receipts extends SnapshotStateMachine {
  smId = 1;
  total = 0;
  last = '';

  execute(value) {
    // Only a Buffer gives the caller's text here.
    this.last = value.toString();
    this.total = this.last === 'clear' ? 0 : this.total + value.length;
    return RESULTS[this.last] ?? this.total;
  }

  query() {
    return [this.total, this.last];
  }

  beginSnapshot() {
    return { bytes: ReadableStream.from([Buffer.from(JSON.stringify(this.query()))]), abort() {} };
  }

  async loadSnapshot(_groupIdx, bytes) {
    [this.total, this.last] = await json(bytes);
  }
}

class EditedReceipts extends Receipts {
  execute(value) {
    this.total += 1;
    return super.execute(value);
  }
}

/** Each of these is hashed in another way. */
const SHAPES = {
  shared: () => nested(2, (inner) => [inner, inner], { at: new Date(5) }),
  cyclic: (graph) => [new Map([[graph, new Set([graph])]]), new Date(5), Buffer.of(1), Uint8Array.of(2)],
  huge: () => nested(50, (inner) => [inner, inner], 'x'.repeat(50_000)),
};

let heldSlot = heldKey && slotOf(heldKey);

class Graphs extends KeyedStateMachine {
  smId = 2;

  initial() {
    return { items: [] };
  }

  apply(graph, { item }) {
    return graph.items.push(SHAPES[item]?.(graph) ?? item);
  }

  answer({ items }) {
    return items.length;
  }

  exportSlot(slot, after, context) {
    if (slot === heldSlot) throw new Error('the slot is held');
    return super.exportSlot(slot, after, context);
  }
}

class Names extends SqliteStateMachine {
  smId = 3;
  migrations = [
    'CREATE TABLE names (name TEXT NOT NULL) STRICT',
    ...(isEdited ? ['CREATE UNIQUE INDEX by_name ON names (name)'] : []),
  ];

  apply(db, value) {
    return db.run('INSERT INTO names VALUES (?)', value.toString()).lastInsertRowid;
  }
}

const receipts = () => (isEdited ? new EditedReceipts() : new Receipts());
const graphs = [new Graphs(), new Graphs()];
const names = new Names({ directory: join(options.dataDir, 'machines') });
const node = await Node.run({
  ...options,
  stateMachines: (groupIdx) => [[receipts(), graphs[0]], [graphs[1], names], [receipts()]][groupIdx],
});

serveParent(node, {
  close: async () => {
    await node.close();
    names.close();
  },
  proposeWithContext: (text) => node.propose(0, Buffer.from(text), new SMCtx(1, 'context')),
  proposeByHandle: (texts) => {
    const handle = node.stateMachine(1);
    return Promise.all(texts.map((text) => handle.propose(Buffer.from(text))));
  },
  add: (key, item) => node.keyed(2, key).propose({ type: 'add', item }),
  count: (key) => node.keyed(2, key).read({ type: 'count' }),
  hashes: () => Promise.all(graphs.map(async (each, at) => Buffer.from(await each.stateHash(at)).toString())),
  locate: (key) => node.locateSlot(2, slotOf(key)),
  /** Begins a move whose early copy waits for many minutes after its first page. */
  moveSlowly: (key, groupIdx) =>
    void node
      .moveSlot(2, slotOf(key), groupIdx, { maxBytesPerSecond: 1, pauseMs: 3_600_000 })
      .catch(() => {}),
  /** Lets no group copy or drop the slot of this key. Without a key, it ends that hold. */
  hold: (key) => void (heldSlot = key && slotOf(key)),
});
