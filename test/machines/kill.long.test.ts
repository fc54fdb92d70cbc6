/**
 * Timers and effects on three nodes, whose master is killed again and again. The machine on SQLite runs in real processes,
 * and needs a build. The one in memory runs on virtual time.
 */

import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TestCluster } from '@gaios/testkit/cluster';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { StrictMachine, unchecked } from '../../packages/node/src/index.ts';
import { poll } from '../support/poll.ts';
import { freePorts } from '../support/ports.ts';
import { share } from '../support/share.ts';
import { pairsOf, readMailbox, startMachines } from '../compatibility/machines-service.ts';
import { EAGER_CLEANING, killAll, thisCheckout, until } from '../compatibility/processes.ts';

const COUNT = share(6_000, 10_000);
/**
 * The master sends itself SIGKILL within a performer, after this many. Timers wait for a small outbox, so they cannot run
 * ahead of that. Thus the kills hit the work however slow the computer is.
 */
const KILL_AFTER = 1_450;
const EFFECTS_MAX = 300;
/** Three processes are left at the end, and each has performed fewer than `KILL_AFTER`. */
const KILLS_MIN = Math.ceil(COUNT / KILL_AFTER) - 3;
const PROMISE = `${COUNT} timers fire once and never early, and their effects are performed under one id each`;
const tuning = { ...EAGER_CLEANING, checkpointEveryInstances: 10, checkpointRestMs: 1_000 };

let scratch = '';
beforeEach(() => {
  scratch = mkdtempSync(join(tmpdir(), 'gaios-kill-'));
});
afterEach(async () => {
  await killAll();
  rmSync(scratch, { recursive: true, force: true });
});

const expectEachOnce = ({ fired, attempts, firstMs, kills, startsWithCheckpoint }) => {
  expect(kills).toBeGreaterThanOrEqual(KILLS_MIN);
  expect(startsWithCheckpoint).toBeGreaterThan(0);
  expect(fired.map(({ number }) => number)).toEqual(Array.from({ length: COUNT }, (_each, i) => i));
  // By the agreed time, and by the computer's clock.
  expect([...fired, ...attempts].filter(({ number, atMs }) => atMs < firstMs + number)).toEqual([]);
  expect(new Set(fired.map(({ id }) => id)).size).toBe(COUNT);
  expect(pairsOf(attempts)).toEqual(pairsOf(fired));
  // No performer that was killed has returned.
  expect(attempts.length).toBeGreaterThanOrEqual(COUNT + kills);
};

test(`StrictSqliteMachine: ${PROMISE}`, async () => {
  const smId = 2;
  const port = await freePorts(3);
  const nodes = [1, 2, 3].map((nodeId) => ({ nodeId, address: `127.0.0.1:${port + nodeId - 1}` }));
  const mailbox = join(scratch, 'mailbox');
  writeFileSync(mailbox, '');
  const options = { nodes, tuning, mailbox, killAfter: KILL_AFTER };
  const start = (nodeId) =>
    startMachines(thisCheckout, { ...options, nodeId, dataDir: join(scratch, `${nodeId}`) });
  const services = await Promise.all([1, 2, 3].map(start));
  const killed = [];
  let startsWithCheckpoint = 0;
  const restart = async (index) => {
    expect(services[index].ending).toBe('SIGKILL');
    killed.push(services[index]);
    services[index] = await start(index + 1);
    if ((await services[index].call('listCheckpoints', 0)).length > 0) startsWithCheckpoint++;
  };
  /** Undefined for a process that has just been killed. */
  const callAll = (...call) => Promise.all(services.map((each) => each.call(...call).catch(() => {})));
  const isDone = async () =>
    (await callAll('holds', smId)).every(
      (holds) => holds?.events === COUNT && holds.timers === 0 && holds.effects === 0,
    );

  await services[0].call('ask', smId, 'limit', { effectsMax: EFFECTS_MAX });
  const firstMs = await services[0].call('ask', smId, 'plan', { first: 0, count: COUNT, inMs: 500 });
  while (!(await isDone())) {
    const { size } = statSync(mailbox);
    await until('more effects are performed, or all', async () => {
      for (const [index, { ending }] of services.entries()) if (ending !== null) await restart(index);
      return statSync(mailbox).size > size + 10_000 || (await isDone());
    });
  }

  const fired = await services[0].call('ask', smId, 'fired');
  const attempts = readMailbox(mailbox, smId);
  expectEachOnce({ fired, attempts, firstMs, kills: killed.length, startsWithCheckpoint });

  let hashes = [];
  await until('all have executed the same instances', async () => {
    hashes = await Promise.all(services.map((each) => each.call('hash', smId)));
    return hashes.every(({ executedUpTo }) => executedUpTo === hashes[0].executedUpTo);
  });
  expect(hashes).toEqual([hashes[0], hashes[0], hashes[0]]);
  expect([...killed, ...services].flatMap(({ faults }) => faults)).toEqual([]);
}, 600_000);

/** The events that test/compatibility/parent.mjs reports from a process. */
const FAULTS = [
  'auditDivergence',
  'checkpointDivergence',
  'checkpointRemoved',
  'copyRefused',
  'diskReplaced',
  'divergence',
  'groupStopped',
  'logDamaged',
  'logRepaired',
  'machineSetAside',
  'messageRejected',
  'peerRefused',
  'stalled',
  'storageError',
];

/** Like the machines of test/compatibility/machines.mjs. */
class Reminders extends StrictMachine {
  static smId = 1;
  state = { rows: [] };
  plan = this.command(unchecked(), (inMs, { nowMs }) => {
    this.setLimits({ effectsMax: EFFECTS_MAX });
    for (let i = 0; i < COUNT; i++) this.remind.set(String(i), nowMs + inMs + i, i);
    return nowMs + inMs;
  });
  fired = this.view(() => this.state.rows.map(([number, atMs, id]) => ({ number, atMs, id })));
  remind = this.timer((number, { nowMs }) => {
    this.state.rows.push([number, nowMs, this.mail.add(number)]);
    this.emit(number);
  });
  mail = this.effect();
}

test(`StrictMachine: ${PROMISE}`, async () => {
  const [machines, attempts, faults] = [new Map(), [], []];
  const cluster = await TestCluster.start({
    stateMachines: (_groupIdx, nodeId) => [machines.set(nodeId, new Reminders()).get(nodeId)],
    node: { tuning, timeoutMs: 60_000, development: false },
  });
  const serve = (node) => {
    for (const name of FAULTS) node.on(name, (event) => faults.push({ name, event }));
    let performed = 0;
    node.perform(Reminders, 'mail', (number, { id }) => {
      if (performed < KILL_AFTER) attempts.push({ number, id, atMs: cluster.clock.wallMs() });
      if (++performed === KILL_AFTER) cluster.crash(node.nodeId);
      return performed < KILL_AFTER ? undefined : new Promise(() => {});
    });
  };
  const killed = () => cluster.nodeIds.filter((nodeId) => !cluster.isRunning(nodeId));
  const isDone = () =>
    cluster.nodes.every((node) => {
      const holds = node.status().groups[0].machines?.[0];
      return holds?.events === COUNT && holds.timers === 0 && holds.effects === 0;
    });
  let [kills, startsWithCheckpoint] = [0, 0];
  try {
    cluster.nodes.forEach(serve);
    const firstMs = await cluster.complete(cluster.node(1).machine(Reminders).plan(500));
    do {
      await poll(cluster, 'a node is killed, or all is done', () => killed().length > 0 || isDone());
      for (const nodeId of killed()) {
        const node = await cluster.restart(nodeId);
        serve(node);
        kills++;
        if (node.listCheckpoints(0).length > 0) startsWithCheckpoint++;
      }
    } while (killed().length > 0 || !isDone());

    const fired = await cluster.complete(cluster.node(1).machine(Reminders).fired());
    expectEachOnce({ fired, attempts, firstMs, kills, startsWithCheckpoint });
    await cluster.waitForConvergence();
    const hashes = [...machines.values()].map((machine) => Buffer.from(machine.stateHash(0)).toString('hex'));
    expect(hashes).toEqual([hashes[0], hashes[0], hashes[0]]);
    expect(faults).toEqual([]);
  } finally {
    await cluster.close();
  }
}, 600_000);
