/** The log of slow handlers and views, and the histogram of their time. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { z } from 'zod';
import { ClockView } from '../../../../testkit/src/ports/virtual-clock.ts';
import { start } from '@gaios/test-harness/kinds';
import { MemoryNumbers } from '@gaios/test-harness/strict';

afterEach(() => jest.restoreAllMocks());

/** A member takes as many ms as its argument says. From 10 ms on, it is slow. */
const startBusy = async () => {
  let spentMs = 0;
  const monotonicMs = Reflect.get(ClockView.prototype, 'monotonicMs');
  jest.spyOn(ClockView.prototype, 'monotonicMs').mockImplementation(function () {
    return monotonicMs.call(this) + spentMs;
  });
  class Busy extends MemoryNumbers {
    work = this.command(z.number(), (ms) => void (spentMs += ms));
    report = this.view(z.number(), (ms) => void (spentMs += ms));
    arm = this.command(z.number(), (ms) => this.alarm.set('key', 0, ms));
    alarm = this.timer((ms) => void (spentMs += ms));
  }
  const observed = [];
  const observe = (name, seconds, labels) =>
    name === 'gaios_machine_handler_seconds' && observed.push([labels, Math.round(seconds * 1000)]);
  const metrics = { count: () => {}, gauge: () => {}, observe };
  const node = { tuning: { slowProposalMs: 100 }, metrics, development: false };
  const run = await start(Busy, { voters: 1, node });
  const slow = () =>
    run.warnings(/^a (handler|view) was slow$/).map(({ message, facts }) => [message, facts]);
  return { ...run, observed, slow, ann: run.leader.machine(Busy, { caller: { subject: 'ann' } }) };
};

const busy = { groupIdx: 0, smId: 1, machine: 'Busy' };

test('a slow command, view or timer is logged with its machine, name, subject and time', async () => {
  const { cluster, done, ann, slow, observed } = await startBusy();
  await done(ann.work(9));
  await done(ann.work(20));
  await done(ann.report(30));
  await done(ann.arm(40));
  await cluster.advance(100);
  expect(slow()).toEqual([
    ['a handler was slow', { ...busy, kind: 'command', name: 'work', subject: 'ann', durationMs: 20 }],
    ['a view was slow', { ...busy, kind: 'view', name: 'report', subject: 'ann', durationMs: 30 }],
    ['a handler was slow', { ...busy, kind: 'timer', name: 'alarm', durationMs: 40 }],
  ]);
  expect(observed).toEqual(
    Object.entries({ 9: 'work', 20: 'work', 30: 'report' })
      .map(([ms, name]) => [{ sm_id: '1', name }, Number(ms)])
      .concat([
        [{ sm_id: '1', name: 'arm' }, 0],
        [{ sm_id: '1', name: 'alarm' }, 40],
      ]),
  );
});

test('a member gets one line in ten seconds, and another only for a run that takes twice as long', async () => {
  const { cluster, done, ann, slow } = await startBusy();
  for (const ms of [20, 20, 39, 41, 20]) await done(ann.work(ms));
  await cluster.advance(10_000);
  await done(ann.work(11));
  expect(slow().map(([, { durationMs, unlogged }]) => [durationMs, unlogged])).toEqual([
    [20, undefined],
    [41, 2],
    [11, 1],
  ]);
});

test('a replay is neither logged nor measured', async () => {
  const { cluster, done, ann, slow, observed, status } = await startBusy();
  await done(ann.work(20));
  await done(ann.work(20));
  await cluster.advance(1_000);
  await cluster.restart(1);
  await cluster.advance(1_000);
  expect(status(cluster.node(1)).version).toBe(1);
  expect([slow().length, observed.length]).toEqual([1, 2]);
});
