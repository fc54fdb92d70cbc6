/** Nodes in this process on real folders, with a record of what they have said and acknowledged. */

import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import Database from 'better-sqlite3';
import { Node } from '../../../node/src/index.ts';
import { localAddresses } from '@gaios/test-harness/socket-nodes';
import { People, readAll } from '@gaios/test-harness/modules/damage/people';

export const PEOPLE = 200;
const LIMIT_MS = 60_000;
const EVENTS = [
  'machineDamaged',
  'machineSetAside',
  'checkpointRemoved',
  'checkpointInstalled',
  'auditDivergence',
];
const TUNING = {
  holdLogCount: 0,
  cleanSettleMs: 0,
  cleanIntervalMs: 10,
  compareIntervalMs: 300,
  checkpointRestMs: 200,
};

export class Cluster {
  root = fs.mkdtempSync(join(tmpdir(), 'gaios-damage-'));
  nodes = new Map();
  /** By node: why its last start has failed. */
  refusals = new Map();
  /** `{ nodeId, name, ...facts }` */
  events: Record<string, string>[] = [];
  said = [];
  acknowledged = [];
  #visits = 0;

  /** `options` gets the id of a node. Its result may have `make`, which makes the machine for a folder. */
  static async start(ids, options = () => ({})) {
    const cluster = Object.assign(new Cluster(), { ids, options, addresses: await localAddresses(ids) });
    await Promise.all(ids.map((id) => cluster.start(id)));
    return cluster;
  }

  folder = (id, ...names) => join(this.root, `node-${id}`, ...names);
  machineFolder = (id) => this.folder(id, 'machines', 'group-0-sm-1');
  people = (id) => this.nodes.get(id).machine(1);
  group = (id) => this.nodes.get(id)?.status().groups[0];
  told = (name, nodeId) =>
    this.events.filter((each) => each.name === name && (nodeId ?? each.nodeId) === each.nodeId);

  database(id) {
    const names = fs.readdirSync(this.folder(id, 'machines'), { recursive: true });
    return this.folder(
      id,
      'machines',
      names.find((name) => /sm-1\/state-\d+\.db$/.test(name)),
    );
  }

  /** The folder of the newest checkpoint. */
  checkpointFolder(id) {
    const folder = this.folder(id, 'checkpoints', '0');
    const names = fs.readdirSync(folder).filter((name) => /^\d/.test(name));
    return join(folder, names.toSorted((a, b) => parseInt(a) - parseInt(b)).at(-1));
  }

  async start(nodeId) {
    const say = (facts, text) =>
      void this.said.push(
        `${nodeId}: ${text} ${facts?.error?.message ?? JSON.stringify(facts, (_, value) => (typeof value === 'bigint' ? `${value}` : value))}`,
      );
    const { tuning, make = (directory) => new People({ directory }), ...options } = this.options(nodeId);
    const stateMachines = () => [make(this.folder(nodeId, 'machines'))];
    this.refusals.delete(nodeId);
    try {
      const node = await Node.run({
        nodeId,
        nodes: this.addresses,
        secret: 'a secret for the tests of damage',
        dataDir: this.folder(nodeId),
        synchronous: 'off',
        timeoutMs: LIMIT_MS,
        logger: { log: (level, text, facts) => /warn|error/.test(level) && say(facts, text) },
        tuning: { ...TUNING, ...tuning },
        ...(options.machines === undefined && { stateMachines }),
        ...options,
      });
      for (const name of EVENTS) node.on(name, (facts) => this.events.push({ ...facts, nodeId, name }));
      this.nodes.set(nodeId, node);
    } catch (error) {
      say({ error }, 'the start has failed:');
      this.refusals.set(nodeId, error);
    }
  }

  async stop(id) {
    const node = this.nodes.get(id);
    this.nodes.delete(id);
    await node?.close();
  }

  async restart(id, meanwhile = (): unknown => undefined) {
    await this.stop(id);
    await meanwhile();
    await this.start(id);
  }

  async end() {
    await Promise.all(this.ids.map((id) => this.stop(id)));
    fs.rmSync(this.root, { recursive: true, force: true });
  }

  fill(id) {
    return this.people(id).fill(PEOPLE, { idempotencyKey: 'the-key' });
  }

  async visit(id, options = {}) {
    const number = ++this.#visits;
    await this.people(id).visit(number, options);
    this.acknowledged.push(number);
  }

  /** Makes a checkpoint, and waits until the running nodes have it. */
  async checkpoint(id) {
    const { instanceId } = await this.nodes.get(id).checkpoint(0);
    const has = (each) => this.group(each).checkpoints.stored.at(-1)?.instanceId >= instanceId;
    await this.until('all nodes have the checkpoint', () => [...this.nodes.keys()].every(has));
    return instanceId;
  }

  /** What `readAll` must return. `found`: what it has returned, since a visit may have happened without an answer. */
  expected(found, acknowledged = this.acknowledged) {
    const numbers = Array.from({ length: PEOPLE }, (_, at) => at + 1);
    const visits = new Set([
      ...acknowledged,
      ...(found?.visits ?? []).filter((each) => each <= this.#visits),
    ]);
    return {
      people: numbers.map((id) => `${id},name-${1000 + id},note-${1000 + id}`).join(' '),
      names: numbers.map((id) => `name-${1000 + id}`).join(' '),
      found: '100',
      visits: [...visits].toSorted((a, b) => a - b),
    };
  }

  /** Resolves when this node gives the right answers. */
  serves(id) {
    return this.until(`node ${id} gives the right answers`, async () => {
      const found = await this.people(id).all({ timeoutMs: 2_000 });
      return JSON.stringify(found) === JSON.stringify(this.expected(found));
    });
  }

  /** Resolves with the first result that is truthy. An error counts as false. */
  async until(what, look) {
    let last;
    for (const endMs = performance.now() + LIMIT_MS; performance.now() < endMs; await sleep(50)) {
      try {
        const result = await look();
        if (result) return result;
      } catch (error) {
        last = error;
      }
    }
    const notices = [...this.nodes.values()].flatMap((node) => node.status().notices);
    throw new Error([`not in time: ${what}`, last?.message, ...notices, ...new Set(this.said)].join('\n'));
  }
}

/** Opens a copy of a database, which may be in use. */
export const inCopy = (path, body) => {
  const folder = fs.mkdtempSync(join(tmpdir(), 'gaios-copy-'));
  fs.copyFileSync(path, join(folder, 'copy.db'));
  const database = new Database(join(folder, 'copy.db'));
  try {
    return body((sql, ...parameters) =>
      database
        .prepare(sql)
        .raw()
        .all(...parameters),
    );
  } finally {
    database.close();
    fs.rmSync(folder, { recursive: true });
  }
};

export const contentsOf = (path) => inCopy(path, readAll);
