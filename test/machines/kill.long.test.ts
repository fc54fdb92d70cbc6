/** Timers and effects on three real processes, whose master is killed again and again. Needs a build. */

import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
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

let scratch = '';
beforeEach(() => {
  scratch = mkdtempSync(join(tmpdir(), 'gaios-kill-'));
});
afterEach(async () => {
  await killAll();
  rmSync(scratch, { recursive: true, force: true });
});

test.each([
  ['Machine', 1],
  ['SqliteMachine', 2],
])(
  `%s: ${COUNT} timers fire once and never early, and their effects are performed under one id each`,
  async (_, smId) => {
    const port = await freePorts(3);
    const nodes = [1, 2, 3].map((nodeId) => ({ nodeId, address: `127.0.0.1:${port + nodeId - 1}` }));
    const mailbox = join(scratch, 'mailbox');
    writeFileSync(mailbox, '');
    const tuning = { ...EAGER_CLEANING, checkpointEveryInstances: 10, checkpointRestMs: 1_000 };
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
    expect(killed.length).toBeGreaterThanOrEqual(KILLS_MIN);
    expect(startsWithCheckpoint).toBeGreaterThan(0);

    const fired = await services[0].call('ask', smId, 'fired');
    const attempts = readMailbox(mailbox, smId);
    expect(fired.map(({ number }) => number)).toEqual(Array.from({ length: COUNT }, (_each, i) => i));
    // By the agreed time, and by the computer's clock.
    expect([...fired, ...attempts].filter(({ number, atMs }) => atMs < firstMs + number)).toEqual([]);
    expect(new Set(fired.map(({ id }) => id)).size).toBe(COUNT);
    expect(pairsOf(attempts)).toEqual(pairsOf(fired));
    // No performer that was killed has returned.
    expect(attempts.length).toBeGreaterThanOrEqual(COUNT + killed.length);

    let hashes = [];
    await until('all have executed the same instances', async () => {
      hashes = await Promise.all(services.map((each) => each.call('hash', smId)));
      return hashes.every(({ executedUpTo }) => executedUpTo === hashes[0].executedUpTo);
    });
    expect(hashes).toEqual([hashes[0], hashes[0], hashes[0]]);
    expect([...killed, ...services].flatMap(({ faults }) => faults)).toEqual([]);
  },
  600_000,
);
