/** Whatever gathers commands for many callers adds no wait for a caller that is alone. */

import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { unchecked } from '../../../../node/src/index.ts';
import { range, start } from '@gaios/test-harness/kinds';
import { strictKinds } from '@gaios/test-harness/strict';

// Powers of two, so that their sums are exact.
const TO_CLIENT_MS = 1 / 8;
const TO_PEER_MS = 1 / 4;
const SYNC_MS = 1;

afterEach(() => jest.restoreAllMocks());

describe.each(strictKinds)('%s', (_, Base) => {
  class Counter extends Base {
    count = this.command(unchecked(), () => void this.put('count', this.numberOf('count') + 1));
  }

  const begin = async () => {
    const { cluster, leader, done } = await start(Counter, { clients: {}, diskMs: [SYNC_MS, SYNC_MS] });
    cluster.network.setBehaviour({ delayMs: [TO_PEER_MS, TO_PEER_MS] });
    cluster.clientNetwork.delayMs = [TO_CLIENT_MS, TO_CLIENT_MS];
    const connect = async () => (await cluster.connect({ via: [leader.nodeId] })).machine(Counter);
    const [counter, other] = [await connect(), await connect()];
    await done(counter.count(0));
    await cluster.waitForConvergence();

    // A turn takes no virtual time by itself. Here it takes a little, so that the time of a call tells its turns.
    const { clock } = cluster;
    const turnMs = 1 / 1024;
    jest.spyOn(clock, 'defer').mockImplementation((callback) => void clock.setTimer(turnMs, callback));
    const turnsOfCall = async (): Promise<number> => {
      const beganMs = clock.monotonicMs();
      await counter.count(0);
      return Math.round(
        (clock.monotonicMs() - beganMs - 2 * TO_CLIENT_MS - 2 * TO_PEER_MS - SYNC_MS) / turnMs,
      );
    };
    const turnsOfCalls = async (count: number): Promise<number[]> => {
      const turns: number[] = [];
      while (turns.length < count) turns.push(await turnsOfCall());
      return turns;
    };
    const burst = () => done(Promise.all(range(20).flatMap(() => [counter.count(0), other.count(0)])));
    return { cluster, burst, calls: (count: number) => done(turnsOfCalls(count)) };
  };

  /** Each ends the turn that it is in: the client, the leader, the follower, and the leader again for the answer. */
  const TURNS = 4;

  test('each call takes two round trips and a sync, and waits for no timer and no further turn', async () => {
    const { calls } = await begin();
    expect(await calls(200)).toEqual(range(200).map(() => TURNS));
  });

  test('so does a call after a pause; after many callers, only the first call lingers, for one turn', async () => {
    const { cluster, burst, calls } = await begin();
    for (const pauseMs of [3, 20, 2_000]) {
      await cluster.advance(pauseMs);
      expect(await calls(1)).toEqual([TURNS]);
    }
    await burst();
    await cluster.advance(100);
    expect(await calls(3)).toEqual([TURNS + 1, TURNS, TURNS]);
  });
});
