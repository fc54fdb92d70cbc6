/**
 * A program may edit all that a node hands out, and all that it has passed in. The same script runs twice on the same
 * seed, once with such edits, and must see the same both times.
 */

import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { KeyedStateMachine, Node, session, StateMachine, StrictMachine } from 'gaios';
import { MemoryList } from '@gaios/test-harness/kinds';
import { text, untext } from '@gaios/test-harness/machines';
import { Shards } from '@gaios/test-harness/shards';

const EVENTS = [
  ...readFileSync(new URL('../../../docs/reference/events.md', import.meta.url), 'utf8').matchAll(
    /^\| `(\w+)`/gm,
  ),
].map(([, name]) => name);

/** The objects of the program that the node is meant to share. */
const shared = new WeakSet();
const share = <T extends object>(object: T): T => (shared.add(object), object);

/** Empties all plain data that a value reaches, and overwrites its bytes. */
const wreck = (value: unknown, seen = new Set<unknown>()): void => {
  if (typeof value !== 'object' || value === null || seen.has(value) || shared.has(value)) return;
  seen.add(value);
  if (ArrayBuffer.isView(value)) return void (value as Uint8Array).fill(0xff);
  if ('facts' in value && 'stack' in value) return wreck(value.facts, seen);
  if (!Array.isArray(value) && Object.getPrototypeOf(Object.getPrototypeOf(value) ?? {}) !== null) return;
  for (const [key, inner] of Object.entries(value)) {
    wreck(inner, seen);
    Reflect.deleteProperty(value, key);
  }
  if (Array.isArray(value)) Reflect.set(value, 'length', 0);
};

const NOTES = 2;

class Spread extends StrictMachine {
  static smId = 3;
  static groups = 1;
  state = { sizes: [1] };
  size = this.view(() => this.state);
  notify = this.effect();
}

const MOVABLE = 4;
const Movable = Object.assign(class extends Shards {}, { groups: 1 });

const LISTS = 5;

class Lists extends KeyedStateMachine {
  static groups = 1;
  smId = LISTS;
  initial() {
    return [];
  }
  apply(list, operation) {
    list.push(operation);
    return list;
  }
  answer(list) {
    return list;
  }
  alarmAt(list) {
    return list.length === 1 ? 0 : undefined;
  }
}

const play = async (edit: (value: unknown) => void): Promise<{ seen: string[]; called: Set<string> }> => {
  const seen: string[] = [];
  const called = new Set<string>();
  const note = (what: string, value: unknown): void => {
    // One error may reach a listener and a caller, so its facts are the program's to spoil.
    const shown = (_key, each) => (each?.stack === undefined ? each : `${each.code}: ${each.message}`);
    seen.push(`${what}: ${JSON.stringify(value, shown)}`);
  };
  const hook =
    (what: string, result?: unknown) =>
    (...given: unknown[]) => {
      note(what, given);
      edit(given);
      return result;
    };

  class Notes extends StateMachine {
    readonly smId = NOTES;
    notes: string[] = [];
    execute(value, context) {
      hook('execute')(context);
      return { notes: [...(this.notes = [...this.notes, untext(value)])] };
    }
    override query(_query, context) {
      hook('query')(context);
      return [...this.notes];
    }
  }

  const cluster = new TestCluster({
    voters: 4,
    // A machine without checkpoints would prevent those of group 0.
    stateMachines: (groupIdx) =>
      groupIdx === 0
        ? [new MemoryList(), new Spread(), Object.assign(new Movable(), { smId: MOVABLE }), new Lists()]
        : [new Notes()],
  });
  const boot = async (nodeId: number): Promise<void> => {
    const options = {
      nodes: [1, 2, 3, 4].map((id) => ({ nodeId: id, address: cluster.addressOf(id) })),
      groupKinds: ['notes'],
      tuning: { heartbeatIntervalMs: 200, electionTimeoutMs: 2_000 },
      clients: {
        token: ['0123456789abcdef0123456789abcdef'],
        expose: [NOTES],
        authorize: hook('authorize', true),
      },
      performers: [[MemoryList, 'mail', hook('performer'), { concurrency: 1 }]],
      logger: share({ log: (_level, message, facts) => hook(message)(facts) }),
      metrics: share({
        count: (_name, _by, labels) => edit(labels),
        gauge: (_name, _value, labels) => edit(labels),
        observe: (_name, _ms, labels) => edit(labels),
      }),
      onMasterChange: hook('onMasterChange'),
      onMembershipChange: hook('onMembershipChange'),
      onGroupChange: hook('onGroupChange'),
    };
    const node = await cluster.boot(nodeId, options as never);
    edit(options);
    for (const event of EVENTS) node.on(event as never, hook(event));
  };

  /** Calls a method, edits its arguments at once, and edits its result or error. */
  const use = async (object, name: string, ...given: unknown[]) => {
    called.add(name);
    const call = new Promise((resolve) =>
      resolve(typeof object[name] === 'function' ? object[name](...given) : object[name]),
    );
    edit(given);
    const result = await cluster.complete(call.catch((error: unknown) => error));
    hook(name)(result);
    await cluster.advance(50);
  };
  const make = (object, name: string, ...given: unknown[]) => {
    called.add(name);
    const handle = object[name](...given);
    edit(given);
    return handle;
  };

  await cluster.complete(Promise.all(cluster.nodeIds.map(boot)));
  await cluster.waitForLeaders();
  const node = cluster.node(1);
  const at = (nodeId: number) => ({ nodeId, address: cluster.addressOf(nodeId) });
  const voters = (...nodeIds: number[]) => nodeIds.map((nodeId) => ({ ...at(nodeId), role: 'voter' }));
  const limit = () => ({ timeoutMs: 20_000 });
  const value = (line: string) => share(text(line));
  const look = async (): Promise<void> => {
    for (const name of ['status', 'showGroups', 'nodeId', 'getMyNodeId', 'adminAddress', 'clientUrl'])
      await use(node, name);
    for (const forRestart of [false, true]) await use(node, 'readiness', { forRestart });
    const ofGroup =
      'showMembership getMaster getMasterWithVersion isMaster holdsLease listCheckpoints getNowInstanceId getMinChosenInstanceId';
    for (const name of ofGroup.split(' ')) for (const groupIdx of [0, 1]) await use(node, name, groupIdx);
    await use(cluster.node(4), 'showMembership', 1);
  };

  await look();
  make(node, 'whileMaster', hook('whileMaster'));
  await use(node, 'createGroup', { groupIdx: 1, members: [1, 2, { nodeId: 3 }], kind: 'notes' }, limit());
  await use(node, 'createGroup', { groupIdx: 2, members: [1], kind: 'unknown' }, limit());
  await use(node, 'waitFor', { groupIdx: 1, master: true }, limit());
  await look();

  const requestId = () => ({ clientId: 'client', number: 1 });
  for (let repeat = 0; repeat < 3; repeat++) {
    await use(node, 'propose', 1, value('a'), NOTES, { requestId: requestId(), ...limit() });
    await use(node, 'outcome', 1, requestId(), limit());
  }
  await use(node, 'propose', 1, value('b'), NOTES, { confirm: 'majority', ...limit() });
  await use(node, 'batchPropose', 1, [value('c'), value('d')], [NOTES, NOTES], limit());
  const next = node.getNowInstanceId(1);
  await use(node, 'waitFor', { groupIdx: 1, executedUpTo: next + 100 }, { timeoutMs: 500 });
  await use(node, 'read', 1, NOTES, undefined, {
    consistency: session(node.showMembership(1).gid, 1, next + 100),
    timeoutMs: 500,
  });
  await use(node, 'read', 1, NOTES, undefined, limit());
  await use(node, 'readBarrier', 1, limit());
  for (let repeat = 0; repeat < 2; repeat++) await use(node, 'readLog', 1, 1, next - 1);
  await use(node, 'getInstanceValue', 1, next - 1);

  const client = await cluster.connect({ token: '0123456789abcdef0123456789abcdef' });
  for (const caller of [node, client]) {
    const list = make(caller, 'machine', MemoryList, { groupIdx: 0 });
    await use(list, 'keep', { names: ['x'], bytes: text('y') });
    await use(list, 'send', 1);
    for (let repeat = 0; repeat < 2; repeat++) await use(list, 'items');
    const notes = make(caller, 'stateMachine', NOTES, { groupIdx: 1 });
    await use(notes, 'propose', value('e'), limit());
    await use(notes, 'read', { any: ['query'] }, limit());
  }
  await use(make(node, 'allGroups', Spread, { urgent: true }), 'size', limit());
  await use(node, 'perform', Spread, 'notify', () => {}, { concurrency: 1 });
  const alarm = (_key, list) => list.propose({ from: 'alarm' }).then(hook('alarm'));
  for (const each of cluster.nodes) make(each, 'onAlarm', LISTS, alarm, limit());
  const keyed = make(node, 'keyed', LISTS, 'key', {});
  await use(keyed, 'propose', { items: ['a'] }, limit());
  for (let repeat = 0; repeat < 2; repeat++) await use(keyed, 'read', { all: [true] }, limit());
  await use(make(node, 'listKeys', LISTS, limit()), 'next');
  await use(node, 'locateSlot', MOVABLE, 7, limit());
  await use(node, 'scanSlots', MOVABLE, 'all', limit());
  await use(node, 'read', 0, MOVABLE, 'key', { place: { slot: 7, epoch: 0 }, ...limit() });
  await use(node, 'showSlots', MOVABLE, limit());
  await use(node, 'moveSlot', MOVABLE, 7, 1, { pauseMs: 1_000, ...limit() });
  await use(node, 'spreadSlots', MOVABLE, 2, { dryRun: true, ...limit() });
  const admin = make(node, 'machineAdmin', MemoryList, { groupIdx: 0 });
  await use(admin, 'deadLetters', limit());
  await use(admin, 'dropDeadLetters', [1, 2], limit());

  await use(node, 'planMembership', 1, voters(1, 2, 4));
  await use(node, 'demote', 0, 4, { version: 99, ...limit() });
  await use(node, 'planMembership', 0, { kind: 'removeMember', nodeId: 4 });
  await use(node, 'changeMember', 1, 3, at(4), limit());
  await use(node, 'changeMembership', 1, voters(1, 2, 3), limit());
  await use(node, 'addLearner', 1, 5, cluster.addressOf(5), limit());
  await use(node, 'promote', 1, 5, limit());
  await use(node, 'addMember', 1, 5, cluster.addressOf(5), { timeoutMs: 1_000 });
  await use(node, 'changeAddress', 1, 5, cluster.addressOf(6), limit());
  await use(node, 'removeMember', 1, 5, limit());
  await use(node, 'demote', 1, 3, limit());
  await use(node, 'takeBack', 1, limit());
  await use(node, 'changeAllGroups', { kind: 'addMember', ...at(3) }, limit());
  await use(cluster.node(3), 'leave', 1, limit());
  await use(cluster.leaderOf(1), 'transferMaster', 1, 3 - cluster.leaderOf(1).nodeId, limit());

  await use(node, 'checkpoint', 0, limit());
  await use(node, 'verifyCheckpoint', 0, node.listCheckpoints(0)[0].id);
  await use(node, 'keepState', 0, limit());
  await use(node, 'backup', { to: '/backup', partial: true, encryptTo: ['no key'] });
  await use(node, 'purge', { olderThanMs: 0, timeoutMs: 5_000 });
  await look();

  cluster.crash(1);
  await cluster.complete(boot(1));
  await use(cluster.node(1), 'read', 1, NOTES, undefined, limit());
  await use(cluster.node(1), 'destroyGroup', 1, limit());
  for (const each of cluster.nodes) await use(each, 'status');
  await use(client, 'close');
  await cluster.close();
  return { seen, called };
};

test('the node notices no edit of what it hands out, or of what it was given', async () => {
  const untouched = await play(() => {});
  const edited = await play(wreck);
  const at = untouched.seen.findIndex((line, index) => line !== edited.seen[index]);
  expect(edited.seen[at]).toBe(untouched.seen[at]);
  expect(edited.seen).toHaveLength(untouched.seen.length);

  // These take and give only numbers, functions, and objects that are meant to be shared.
  const withoutData =
    /^(constructor|listenerFailed|close|onClose|flush|timing|addStateMachine|dropMaster|reloadState|(set|pause|continue)[A-Z].*)$/;
  const names = Object.getOwnPropertyNames(Node.prototype);
  expect(names.filter((name) => !withoutData.test(name) && !edited.called.has(name))).toEqual([]);
}, 60_000);
