/** A trial whose node is silent while another voter is asked for it. */

import { expect, test } from '@jest/globals';
import { advised } from '../../../../../test/advice/list.ts';
import { counter, fleets, release, type Fleet } from './fleet.ts';

const start = fleets();
const ONE = release(counter(1));
const MIGRATING = release(counter(1, 'static migrations = { same: (state) => state };'));

/** Node 3 has begun the trial and is silent. Node 4 has taken its vote, as the autopilot would arrange it. */
const withMovedVote = async (): Promise<[Fleet, number[]]> => {
  const fleet = await start({ machines: ONE, learners: 1 });
  const { cluster } = fleet;
  const runners: number[] = [];
  await fleet.call('add', 1);
  for (const nodeId of [4, 3, 2, 1]) {
    const beganOther = ({ name }): void => {
      if (name === 'trial' && runners.push(nodeId) === 1)
        cluster.partition([[1, 2, 4], [3]], { silent: true });
    };
    const watchdog = { unfinished: undefined, began: () => {}, ended: () => {}, beganOther };
    await cluster.stop(nodeId);
    await cluster.complete(cluster.boot(nodeId, { machines: MIGRATING, ports: { watchdog } }));
  }
  await cluster.until('the trial begins', () => runners.length > 0);
  await cluster.advance(10_000);
  await cluster.complete(cluster.node(1).promote(0, 4));
  await cluster.advance(30_000);
  expect([fleet.releases?.waiting, runners]).toMatchObject([{ reason: 'trial', nodeIds: [3] }, [3]]);
  return [fleet, runners];
};

test('a slow trial is no failure, although another voter is asked meanwhile', async () => {
  const [fleet] = await withMovedVote();
  fleet.cluster.heal();
  await fleet.inForce(2);
  expect(fleet.errors).toEqual([]);
});

test('the operator can repeat a trial whose node is silent', async () => {
  const [fleet, runners] = await withMovedVote();
  expect(advised('trial silent', JSON.stringify(fleet.releases?.waiting))).toEqual(['machine', 'upgrade']);
  expect([await fleet.upgrade({ without: [3] }), runners]).toEqual([2, [3, 4]]);
});

test.each([
  ['is removed', ({ cluster }) => cluster.node(1).removeMember(0, 3)],
  [
    'restarts',
    ({ cluster }) => {
      cluster.crash(3);
      cluster.heal();
      return cluster.boot(3, { machines: MIGRATING });
    },
  ],
])('a trial has failed once its silent node %s', async (_, change) => {
  const [fleet, runners] = await withMovedVote();
  await fleet.cluster.complete(change(fleet));
  await fleet.cluster.until('the wait ends', () => fleet.releases?.waiting?.reason === 'migration', 120_000);
  expect([fleet.releases?.waiting, runners]).toMatchObject([
    { reason: 'migration', isInterrupted: true },
    [3],
  ]);
});
