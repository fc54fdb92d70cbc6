/** Purges of a whole cluster, on virtual time. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { GaiosError } from '@gaios/sm-base';
import { decodeEntry } from '../../../typed/machine/src/index.ts';
import { StrictMachine, unchecked } from '../../../node/src/index.ts';
import { TestCluster } from '@gaios/testkit/cluster';
import { PurgeMember } from '../../src/purge/member.ts';

const SECOND = 1_000;

class Echo extends StrictMachine {
  static smId = 1;
  state = {};
  echo = this.command(unchecked(), (text) => (this.emit(text), text));
  limit = this.command(unchecked(), (limits) => this.setLimits(limits));
  cursor = this.view((at) => at.cursor);
}

afterEach(() => void jest.restoreAllMocks());

const start = async ({ node, ...options } = {}) => {
  const logged = [];
  const cluster = await TestCluster.start({
    stateMachines: () => [new Echo()],
    node: { logger: { log: (_level, message) => logged.push(message) }, ...node },
    ...options,
  });
  const done = (promise) => cluster.complete(promise, 700 * SECOND);
  return {
    cluster,
    done,
    echo: (text, groupIdx = 0) => done(cluster.node(1).machine(Echo, { groupIdx }).echo(text)),
    purge: (more) =>
      done(
        cluster
          .node(1)
          .purge(more)
          .catch((error) => error),
      ),
    count: (message) => logged.filter((each) => each === message).length,
    /** The nodes whose log has the text. */
    logsWith: async (text, groupIdx = 0) => {
      const nodeIds = [];
      for (const each of cluster.nodes) {
        const from = each.getMinChosenInstanceId(groupIdx);
        const to = each.status().groups[groupIdx].chosenUpTo;
        const log = to < from ? [] : await done(each.readLog(groupIdx, from, to));
        const values = log.flatMap((instance) => instance.values);
        if (values.some(({ value }) => Buffer.from(value).includes(text))) nodeIds.push(each.nodeId);
      }
      return nodeIds;
    },
  };
};

test.each([
  ['that would outlast a new one, after a restart', 1_000, true],
  ['that look new', 110, false],
  ['that look new, after a restart', 110, true],
])('a lowered `idempotencyTtlMs` keeps no old answers %s', async (_, seconds, restarts) => {
  const { cluster, done, purge } = await start({ voters: 1 });
  const handle = () => cluster.node(1).machine(Echo);
  const keyed = (text) =>
    done(
      handle()
        .echo(text, { idempotencyKey: text })
        .catch(({ code }) => code),
    );
  await done(handle().limit({ idempotencyTtlMs: seconds * SECOND }));
  await keyed('old');
  await cluster.advance(60 * SECOND);
  await done(handle().limit({ idempotencyTtlMs: 60 * SECOND }));
  await done(cluster.node(1).checkpoint(0));
  if (restarts) await cluster.restart(1);
  await purge({ olderThanMs: 40 * SECOND });
  await keyed('new');
  await purge({ olderThanMs: 40 * SECOND });
  expect([await keyed('old'), await keyed('new')]).toEqual(['RESULT_LOST', 'new']);
});

test.each([
  ['was never set', {}, 0],
  ['was set, and the restart is older than the age', { idempotencyTtlMs: 1_000 * SECOND }, 60],
])('a purge after a restart keeps new answers if `idempotencyTtlMs` %s', async (_, limits, seconds) => {
  const { cluster, done, echo, purge } = await start({ voters: 1 });
  const handle = () => cluster.node(1).machine(Echo);
  const keyed = (text) => done(handle().echo(text, { idempotencyKey: text }));
  await done(handle().limit(limits));
  await keyed('before');
  await done(cluster.node(1).checkpoint(0));
  await cluster.restart(1);
  await echo('after');
  await cluster.advance(seconds * SECOND);
  await keyed('new');
  expect(await purge({ olderThanMs: 40 * SECOND })).toEqual({ nodeIds: [1] });
  expect(await keyed('new')).toBe('new');
});

test('`olderThanMs` cuts the log and the events between the old and the new', async () => {
  const { cluster, done, echo, purge, logsWith } = await start();
  const handle = cluster.node(1).machine(Echo);
  const cursors = [];
  for (const text of ['first', 'second', 'third', 'fourth']) {
    cursors.push(await done(handle.cursor()));
    await echo(text);
    await cluster.advance(10 * SECOND);
  }
  expect(await purge({ olderThanMs: 25 * SECOND })).toEqual({ nodeIds: [1, 2, 3] });

  expect([await logsWith('second'), await logsWith('third')]).toEqual([[], [1, 2, 3]]);
  const next = (after) =>
    done(
      handle
        .watch({ after })
        .next()
        .catch((error) => error),
    );
  expect(await next(cursors[1])).toMatchObject({ code: 'COMPACTED' });
  expect(await next(cursors[2])).toMatchObject({ value: { event: 'third' } });
});

test('a learner is purged, also one that was down', async () => {
  const { cluster, echo, purge, count, logsWith } = await start({ learners: 1 });
  await echo('first');
  expect([await purge(), await logsWith('first')]).toEqual([{ nodeIds: [1, 2, 3, 4] }, []]);

  await echo('second');
  await cluster.waitForConvergence();
  await cluster.stop(4);
  expect(await purge()).toMatchObject({ code: 'PURGE_INCOMPLETE', facts: { nodeIds: [4] } });
  await cluster.restart(4);
  await cluster.until('the purge has run again', () => count('all members are purged') === 2);
  expect(await logsWith('second')).toEqual([]);
});

test('a stalled replica keeps its log and is named, and the others are purged', async () => {
  let brokenId = 3;
  const pickyOn = (nodeId) =>
    class Picky extends StrictMachine {
      static smId = 2;
      state = {};
      act = this.command(() => {});
      execute(value, context) {
        if (nodeId === brokenId && decodeEntry(value).kind === 'commands') throw new Error('a bug');
        return super.execute(value, context);
      }
    };
  const { cluster, done, echo, purge, logsWith } = await start({
    groupCount: 2,
    stateMachines: (_, nodeId) => [new Echo(), new (pickyOn(nodeId))()],
  });
  for (const groupIdx of [0, 1]) await echo('text', groupIdx);
  await done(cluster.node(1).machine(pickyOn(1), { groupIdx: 1 }).act());
  await cluster.until(
    'the replica has stalled',
    () => cluster.node(3).status().groups[1].state === 'stalled',
  );

  expect(await purge()).toMatchObject({
    code: 'PURGE_INCOMPLETE',
    facts: { problems: [{ nodeId: 3, groupIdx: 1, reason: expect.stringContaining('a bug') }] },
  });
  expect([await logsWith('text', 0), await logsWith('text', 1)]).toEqual([[], [3]]);

  brokenId = 0;
  await cluster.restart(3);
  expect([await purge(), await logsWith('text', 1)]).toEqual([{ nodeIds: [1, 2, 3] }, []]);
});

test('the option `purges` runs one purge in each interval, whoever leads', async () => {
  const everyMs = 40 * SECOND;
  const { cluster, echo, count, logsWith } = await start({ node: { purges: { olderThanMs: 0, everyMs } } });
  const intoNextInterval = () => cluster.advance(everyMs - (cluster.clock.wallMs() % everyMs) + 10 * SECOND);
  await intoNextInterval();
  const before = count('all members are purged');
  await echo('text');

  const { nodeId } = cluster.leaderOf(0);
  await cluster.restart(nodeId);
  await cluster.advance(20 * SECOND);
  expect([count('all members are purged'), await logsWith('text')]).toEqual([before, [1, 2, 3]]);
  await intoNextInterval();
  expect([count('all members are purged'), await logsWith('text')]).toEqual([before + 1, []]);
});

test('a purge is repeated less and less often while a member is up but does not answer', async () => {
  const { cluster, purge, count } = await start();
  // oxlint-disable-next-line typescript/unbound-method -- it is called with `this`
  const { answer } = PurgeMember.prototype;
  const members = new Set();
  const spy = jest.spyOn(PurgeMember.prototype, 'answer').mockImplementation(function (request) {
    const isThird = [...members.add(this)][2] === this;
    return isThird ? Promise.reject(new GaiosError('TIMEOUT')) : answer.call(this, request);
  });
  expect(await purge()).toMatchObject({ code: 'PURGE_INCOMPLETE' });
  await cluster.advance(100 * SECOND);
  expect(count('a purge has failed')).toBeLessThanOrEqual(6);

  spy.mockRestore();
  await cluster.until('the purge has run again', () => count('all members are purged') === 1, 100 * SECOND);
  expect(cluster.node(1).status().notices).toEqual([]);
});
