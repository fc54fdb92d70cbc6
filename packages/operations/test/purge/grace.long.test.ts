/** A purge waits before it erases only if somebody may still need what goes. */

import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { LOG, LogMachine } from '@gaios/test-harness/checkpoint-cluster';
import { text } from '@gaios/test-harness/machines';
import { TIMEOUTS } from '../../../checkpoint/src/base/timeouts.ts';
import { StrictMachine, unchecked } from '../../../node/src/index.ts';
import { TestCluster } from '@gaios/testkit/cluster';

const { graceMs } = TIMEOUTS.purge;

class Office extends StrictMachine {
  static smId = 1;
  state = { count: 0 };
  add = this.command(() => ++this.state.count);
  announce = this.command(unchecked(), (news) => this.emit(news));
  queue = this.command(() => void this.mail.add('hello'));
  send = this.command(() => void this.letter.send(1, { groupIdx: 1 }));
  mail = this.effect(() => {});
  receive = this.internal(() => {});
  letter = this.message(() => Office, 'receive');
  cursor = this.view((at) => at.cursor);
}

let cluster: TestCluster;

const start = async (stateMachines) => {
  cluster = await TestCluster.start({ groupCount: 2, stateMachines });
};
afterEach(() => cluster.close());

const office = (groupIdx = 0) => cluster.node(2).machine(Office, { groupIdx });

const timeOfPurge = async (): Promise<number> => {
  const startMs = cluster.clock.monotonicMs();
  expect(await cluster.complete(cluster.node(1).purge(), 60_000)).toEqual({ nodeIds: [1, 2, 3] });
  return cluster.clock.monotonicMs() - startMs;
};

describe('with typed machines', () => {
  beforeEach(() => start(() => [new Office()]));

  test('a purge does not wait if no event goes, and nothing is pending', async () => {
    await cluster.complete(office().add());
    await cluster.complete(office().send());
    await cluster.advance(graceMs);
    expect(await timeOfPurge()).toBeLessThan(graceMs / 4);
  });

  test('a watcher that returns during a purge gets its events, and the next purge does not wait for them', async () => {
    const after = await cluster.complete(office(1).cursor());
    await cluster.complete(office(1).announce('news'));
    const purged = cluster.node(1).purge();
    await cluster.advance(0.9 * graceMs);
    const watcher = office(1).watch({ after });
    expect(await cluster.complete(watcher.next())).toMatchObject({ value: { event: 'news' } });
    await cluster.complete(watcher.return());
    await cluster.complete(purged, 60_000);
    expect(await timeOfPurge()).toBeLessThan(graceMs / 4);
  });

  test('a purge waits for a pending effect', async () => {
    await cluster.complete(office().queue());
    expect(await timeOfPurge()).toBeGreaterThanOrEqual(graceMs);
  });

  test('a purge waits for a message without an outcome', async () => {
    await cluster.complete(office().send());
    expect(await timeOfPurge()).toBeGreaterThanOrEqual(graceMs);
  });
});

describe('with a `StateMachine`', () => {
  beforeEach(() => start(() => [new Office(), new LogMachine()]));

  test('a program that copies the log can still read the last operation before a purge', async () => {
    const { instanceId } = await cluster.complete(cluster.node(2).propose(1, text('delete'), LOG));
    const purged = cluster.node(1).purge();
    await cluster.advance(0.9 * graceMs);
    expect(await cluster.complete(cluster.node(2).readLog(1, instanceId, instanceId))).toMatchObject([
      { instanceId },
    ]);
    await cluster.complete(purged, 60_000);
  });

  test('a call that is repeated during a purge gets its result', async () => {
    const call = () =>
      cluster.complete(
        cluster.node(2).propose(1, text('a'), LOG, { requestId: { clientId: 'c', number: 1 } }),
      );
    const { result } = await call();
    const purged = cluster.node(1).purge();
    await cluster.advance(0.9 * graceMs);
    expect(await call()).toMatchObject({ result });
    await cluster.complete(purged, 60_000);
  });
});
