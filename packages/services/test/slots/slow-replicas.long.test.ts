/** Moves end although one replica stalls or hangs, and although leaders change. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { Shards, SHARDS, valueOf } from '@gaios/test-harness/shards';
import { SlotGroups } from '../../src/bytes/slot-groups.ts';
import { KEY, KEYS, ShardsCluster } from './shards-cluster.ts';

let shards: ShardsCluster;
afterEach(() => shards.cluster.nodeIds.forEach((nodeId) => shards.cluster.crash(nodeId)));

const later = <T>(delayMs: number, result: T): Promise<T> =>
  new Promise((resolve) => void shards.cluster.clock.setTimer(delayMs, () => resolve(result)));

test.each([
  [
    'stalls',
    () => {
      throw new Error('no space left on device');
    },
  ],
  ['hangs', () => later(600_000, 0)],
])("a slot moves although the source %s on the destination's leader", async (_, fail) => {
  let sick = 0;
  const make = (groupIdx: number, nodeId: number) =>
    new (class extends Shards {
      override execute(value, context) {
        return (groupIdx === 0 && nodeId === sick ? fail() : super.execute(value, context)) as number;
      }
    })();
  shards = await ShardsCluster.start(make);
  const { cluster } = shards;
  const leader = cluster.leaderOf(2).nodeId;
  const sound = cluster.node((leader % 3) + 1);
  if (cluster.leaderOf(0).nodeId === leader)
    await shards.complete(cluster.node(leader).transferMaster(0, sound.nodeId));
  const handle = sound.stateMachine(SHARDS, { key: KEY });
  sick = leader;
  await shards.complete(handle.propose(valueOf(KEY, 2)));
  await shards.complete(sound.moveSlot(SHARDS, 0, 2, { timeoutMs: 4_000 }));
  expect(await shards.complete(handle.propose(valueOf(KEY, 3)))).toBe(3);
  expect(shards.keysAt(2, sound.nodeId)).toHaveLength(KEYS.length);
});

test("a follower activates a released slot if the destination's leader does not", async () => {
  shards = await ShardsCluster.start();
  const step = Reflect.get(SlotGroups.prototype, 'step');
  const drivers: SlotGroups[] = [];
  const spy = jest.spyOn(SlotGroups.prototype, 'step').mockImplementation(function (at, given, options) {
    const isActivation = at.groupIdx === 2 && given.row.state === 'owned';
    if (isActivation) drivers.push(this);
    return isActivation && this === drivers[0]
      ? later(600_000, undefined)
      : step.call(this, at, given, options);
  });
  await shards.complete(shards.move(2, { timeoutMs: 4_000 })).finally(() => spy.mockRestore());
  expect(new Set(drivers).size).toBeGreaterThan(1);
  expect(await shards.complete(shards.handle(KEY).propose(valueOf(KEY, 2)))).toBe(2);
});

test('a write waits for one pause, however often the source gets another leader', async () => {
  class SlowImports extends Shards {
    override execute(value, context) {
      const result = super.execute(value, context);
      return (context.move === 'import' ? later(500, result) : result) as number;
    }
  }
  shards = await ShardsCluster.start(() => new SlowImports());
  const { cluster } = shards;
  shards.move(2, { pauseMs: 3_000 }).catch(() => {});
  await shards.untilFrozen(2);
  const beganMs = cluster.clock.monotonicMs();
  const waited = shards
    .handle(KEY)
    .propose(valueOf(KEY, 2))
    .then(() => cluster.clock.monotonicMs() - beganMs);
  // The next leader has just restarted, so only the agreed time tells it when the freeze began.
  await cluster.advance(1_500);
  await cluster.restart(3);
  await cluster.waitForLeaders();
  if (cluster.leaderOf(0).nodeId !== 3) await shards.complete(cluster.leaderOf(0).transferMaster(0, 3));
  expect(await shards.complete(waited)).toBeLessThan(3_700);
});
