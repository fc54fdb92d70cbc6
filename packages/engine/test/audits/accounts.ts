/** An account on each base class, in a cluster whose nodes may charge different fees. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { afterEach } from '@jest/globals';
import { directory } from '@gaios/test-harness/temporary-folder';
import { TestCluster } from '@gaios/testkit/cluster';
import { FolderStateMachine, SnapshotStateMachine, StateMachine } from '../../../node/src/engine.ts';
import { SqliteStateMachine } from '../../../typed/sm-sqlite/src/index.ts';

/** Of each machine: `fee()` is that of its node, `answer(cents)` makes its result, and `directory` is its own. */
export class Plain extends StateMachine {
  smId = 1;
  cents = 0;
  constructor(own) {
    super();
    this.own = own;
  }
  execute([cents], context) {
    return this.own.answer((this.cents += cents - this.own.fee()), context);
  }
  query() {
    return this.cents;
  }
}

export class InMemory extends SnapshotStateMachine {
  smId = 1;
  cents = 0;
  constructor(own) {
    super();
    this.own = own;
  }
  execute([cents], context) {
    return this.own.answer((this.cents += cents - this.own.fee()), context);
  }
  query() {
    return this.cents;
  }
  beginSnapshot() {
    return { bytes: Readable.from([Buffer.from(`${this.cents}`)]), abort() {} };
  }
  async loadSnapshot(_, bytes) {
    this.cents = await json(bytes);
  }
}

export class InFolder extends FolderStateMachine {
  smId = 1;
  constructor(own) {
    super({ directory: own.directory });
    this.own = own;
  }
  openStore(folder) {
    const path = join(folder, 'account');
    writeFileSync(path, '', { flag: 'a' });
    return { path, cents: 0, ...JSON.parse(readFileSync(path, 'utf8') || '{}') };
  }
  closeStore() {}
  readPosition({ position }) {
    return position;
  }
  applyBatch(store, operations, position) {
    const results = operations.map(({ value, context }) =>
      this.own.answer((store.cents += value[0] - this.own.fee()), context),
    );
    store.position = position;
    writeFileSync(store.path, JSON.stringify({ cents: store.cents, position }));
    return results;
  }
  query() {
    return this.store.cents;
  }
}

export class InSqlite extends SqliteStateMachine {
  smId = 1;
  migrations = ['CREATE TABLE payments (cents INTEGER)'];
  constructor(own) {
    mkdirSync(own.directory, { recursive: true });
    super({ directory: own.directory });
    this.own = own;
  }
  apply(database, [cents], context) {
    database.run('INSERT INTO payments VALUES (?)', cents - this.own.fee());
    return this.own.answer(database.value('SELECT sum(cents) FROM payments'), context);
  }
  query(_, { groupIdx }) {
    return this.read(groupIdx, (database) => database.value('SELECT sum(cents) FROM payments'));
  }
}

/** It has more rows than a round hashes. */
export class InLargeSqlite extends InSqlite {
  migrations = ['CREATE TABLE payments (cents INTEGER)', 'CREATE TABLE filler (id INTEGER)'];
  apply(database, value, context) {
    if (database.value('SELECT count(*) FROM filler') === 0)
      database.run(
        'WITH RECURSIVE ids (id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM ids WHERE id < 12000) INSERT INTO filler SELECT id FROM ids',
      );
    return super.apply(database, value, context);
  }
}

export const hashed = (Base) =>
  class extends Base {
    stateHash(groupIdx) {
      return Buffer.from(`${this.query(undefined, { groupIdx })}`);
    }
  };

let running;
afterEach(async () => {
  await running?.close();
  running = undefined;
});

export class Bank {
  /** By node id. The default is 1. */
  fees = {};
  /** The class with which each node starts next, if it is not the first one. */
  classes = {};
  /** The machines of the last start of each node, by `nodeId/groupIdx`. */
  machines = new Map();
  /** `{ nodeId, name, ...facts }` */
  events = [];
  warnings = [];

  /** `answer` gets the balance, the id of the node, and the context. */
  static async start(Class, { answer = (cents) => cents, tuning, ...options } = {}) {
    const bank = (running = new Bank());
    const logger = { log: (level, message) => void (level === 'warn' && bank.warnings.push(message)) };
    const make = (groupIdx, nodeId) => {
      bank.machines.get(`${nodeId}/${groupIdx}`)?.close?.();
      const machine = new (bank.classes[nodeId] ?? Class)({
        directory: join(directory, `${nodeId}`),
        fee: () => bank.fees[nodeId] ?? 1,
        answer: (cents, context) => answer(cents, nodeId, context),
      });
      bank.machines.set(`${nodeId}/${groupIdx}`, machine);
      return [machine];
    };
    // Rare heartbeats make the long waits cheap.
    const pace = { heartbeatIntervalMs: 500, electionTimeoutMs: 2_000 };
    const node = { logger, tuning: { ...pace, ...tuning } };
    bank.cluster = await TestCluster.start({ stateMachines: make, node, ...options });
    for (const each of bank.cluster.nodes) bank.#watch(each);
    return bank;
  }

  #watch(node) {
    for (const name of ['auditDivergence', 'checkpointMade', 'checkpointInstalled', 'stalled'])
      node.on(name, (facts) => this.events.push({ ...facts, name, at: node.nodeId }));
  }

  told = (name) => this.events.filter((each) => each.name === name);
  group = (nodeId, groupIdx = 0) => this.cluster.node(nodeId).status().groups[groupIdx];
  isReady = (nodeId) => this.cluster.node(nodeId).readiness().ready;
  whyNotReady = (nodeId) =>
    this.cluster
      .node(nodeId)
      .readiness()
      .reasons.map(({ text }) => text)
      .join('\n');

  /** As the first running node sees them. */
  get forks() {
    const { forks = [] } = this.cluster.nodes[0].status().groups[0];
    return forks.map(({ nodeId, cause, reaction }) => `${nodeId} ${cause} ${reaction}`).toSorted();
  }

  async pay(smId = 1, nodeId = 1, groupIdx = 0) {
    await this.cluster.complete(this.cluster.node(nodeId).propose(groupIdx, Uint8Array.of(100), smId));
    await this.cluster.advance(200);
  }

  /** One payment has another fee on these nodes. */
  async payWith(fees) {
    this.fees = fees;
    await this.pay();
    this.fees = {};
  }

  /** The balance on each running node, or the code of its error. */
  balances() {
    const read = (node) => node.read(0, 1, undefined, { consistency: 'local' });
    const answers = this.cluster.nodes.map((node) =>
      read(node).then(
        ({ result }) => result,
        ({ code }) => code,
      ),
    );
    return this.cluster.complete(Promise.all(answers));
  }

  async restart(nodeId, Class?, more?) {
    if (this.cluster.isRunning(nodeId)) await this.cluster.stop(nodeId);
    this.classes[nodeId] = Class;
    this.#watch(await this.cluster.complete(this.cluster.boot(nodeId, more)));
  }

  async close() {
    await this.cluster.close();
    for (const machine of this.machines.values()) machine.close?.();
  }
}
