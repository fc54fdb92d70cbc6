/** One machine in both kinds, with members that do whatever a test asks for, and a cluster that runs it. */

import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { TestCluster } from '@gaios/testkit/cluster';
import { afterAll, afterEach } from '@jest/globals';
import { z } from 'zod';
import { makeTemporaryFolder } from '../../verify/src/search/temporary-folder.ts';
import { StrictMachine, unchecked } from 'gaios';
import { StrictSqliteMachine } from '@gaios/sm-sqlite';

export const memoryListOn = (Base) =>
  listOn(
    class extends Base {
      state = { items: [] };
      push(item) {
        return this.state.items.push(item);
      }
      all() {
        return this.state.items;
      }
    },
  );

export const sqliteListOn = (Base) =>
  listOn(
    class extends Base {
      migrations = ['CREATE TABLE items (item TEXT NOT NULL)'];
      push(item) {
        return this.database.run('INSERT INTO items VALUES (?)', JSON.stringify(item)).lastInsertRowid;
      }
      all() {
        return this.database.all('SELECT item FROM items ORDER BY rowid').map(({ item }) => JSON.parse(item));
      }
    },
  );

const listOn = (Base) =>
  class List extends Base {
    static smId = 1;
    add = this.command(z.int(), (item) => {
      this.emit(item);
      return this.push(item);
    });
    keep = this.command(unchecked(), (item) => this.push(item));
    limit = this.command(unchecked(), (limits) => this.setLimits(limits));
    send = this.command(z.int(), (count) => Array.from({ length: count }, (_, i) => this.mail.add(i)));
    after = this.command(z.number(), (ms, at) => this.alarm.set(`${ms}`, at.nowMs + ms, at.nowMs + ms));
    items = this.view(() => this.all());
    cursor = this.view((at) => at.cursor);
    alarm = this.timer((dueMs, at) => this.push({ lateMs: at.nowMs - dueMs }));
    mail = this.effect();
  };

export const MemoryList = memoryListOn(StrictMachine);
export const SqliteList = sqliteListOn(StrictSqliteMachine);
export const kinds = [
  ['StrictMachine', MemoryList],
  ['StrictSqliteMachine', SqliteList],
];

const root = makeTemporaryFolder();
const made = [];
afterEach(() => {
  for (const machine of made.splice(0)) machine.close?.();
});
afterAll(() => rmSync(root, { recursive: true, force: true }));

export const newFolder = () => mkdtempSync(join(root, 'folder-'));

/** `code.Class` is what nodes run from their next start on. */
export const start = async (Class, { node, ...options } = {}, where?) => {
  const folder = newFolder();
  const code = { Class };
  const logged = [];
  const latest = new Map();
  const cluster = await TestCluster.start({
    stateMachines: (groupIdx, nodeId) => {
      // A node that has crashed has left its database open.
      latest.get(`${nodeId}/${groupIdx}`)?.close?.();
      made.push(new code.Class({ directory: join(folder, `${nodeId}`) }));
      latest.set(`${nodeId}/${groupIdx}`, made.at(-1));
      return made.slice(-1);
    },
    node: { logger: { log: (level, message, facts) => logged.push({ level, message, facts }) }, ...node },
    ...options,
  });
  const leader = cluster.leaderOf(0);
  const follower = cluster.nodes.find((each) => each !== leader) ?? leader;
  return {
    cluster,
    code,
    logged,
    leader,
    follower,
    list: follower.machine(Class, where),
    objectOn: (nodeId) => latest.get(`${nodeId}/0`),
    done: (promise) => cluster.complete(promise),
    /** The error of a call; its result if it has none, so that the comparison shows it. */
    failure: (promise) => cluster.complete(promise.catch((error) => error)),
    status: (at = leader) => at.status().groups[0].machines[0],
    warnings: (pattern) => logged.filter(({ level, message }) => level === 'warn' && pattern.test(message)),
  };
};

export const range = (count) => Array.from({ length: count }, (_, i) => i);

/** For a promise that a test settles. */
export const latch = () => {
  let open;
  const opened = new Promise((resolve) => (open = resolve));
  return { open, opened };
};
