/** What the nodes count while their load is measured. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { start } from '@gaios/test-harness/kinds';
import { MemoryNumbers } from '@gaios/test-harness/strict';
import { LoadMeter } from '../../../../services/src/machines/load/load-meter.ts';
import { MachineServices } from '../../../../services/src/serving/machine-services.ts';
import { accountsOn, authenticate, tokenOf } from '../clients/users.ts';

afterEach(() => jest.restoreAllMocks());

const startMetered = async (options = {}) => {
  const started = jest.spyOn(MachineServices.prototype, 'started');
  const run = await start(accountsOn(MemoryNumbers), { clients: { authenticate }, ...options });
  const meters = [...new Set(started.mock.contexts)].map(({ meter }) => meter);
  /** Resolves with the calls of each table, summed over all nodes. */
  const measure = async (calls) => {
    const pending = Promise.all(meters.map((meter) => meter.measure(1_000)));
    await run.done(calls());
    const sums = { members: {}, subjects: {}, keys: {} };
    for (const load of await run.done(pending))
      for (const [table, rows] of Object.entries(load))
        for (const { name, callsPerSecond } of rows)
          sums[table][name] = (sums[table][name] ?? 0) + Math.round(callsPerSecond);
    return sums;
  };
  return { ...run, meters, measure, as: (subject) => run.cluster.connect({ token: tokenOf(subject) }) };
};

test('each call counts once in the cluster, for its member, its subject and its key', async () => {
  const { measure, as, follower } = await startMetered();
  const [ann, bob] = [await as('ann'), await as('bob')];
  const at = (caller, key) => caller.machine(1, { key, groups: 1 });
  const odd = `\uD800${'x'.repeat(2_000)}`;
  const calls = () => [
    at(ann, 'a').add(1),
    at(ann, 'b').add(1),
    at(bob, 'a').whoReads(),
    at(bob, odd).add(1),
    at(follower, 'a').add(1),
  ];
  expect(await measure(() => Promise.all(calls()))).toEqual({
    members: { add: 4, whoReads: 1 },
    subjects: { ann: 2, bob: 2 },
    keys: { a: 3, b: 1, [`\uFFFD${'x'.repeat(127)}`]: 1 },
  });
});

test('nothing is counted between measurements, and their number is limited', async () => {
  const { measure, as, done, meters } = await startMetered({ voters: 1 });
  const accounts = (await as('ann')).machine(1, { key: 'a', groups: 1 });
  await measure(() => accounts.add(1));
  const count = jest.spyOn(LoadMeter.prototype, 'count');
  await done(accounts.add(1));
  expect(count).not.toHaveBeenCalled();
  expect(() => Array.from({ length: 17 }, () => meters[0].measure(1_000))).toThrow('already making 16');
});
