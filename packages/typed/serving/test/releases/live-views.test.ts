import { expect, test } from '@jest/globals';
import { counter, fleets, release } from './fleet.ts';

const start = fleets();

test('a live view goes on under a new release, and ends if that lacks it', async () => {
  const one = release(counter(1, "gone = this.view(() => 'here'); kept = this.view(() => 'old');"));
  const { cluster } = await start({ machines: one, clients: {} });
  const handle = (await cluster.connect()).machine(1);
  const watchers = ['gone', 'kept'].map((name) => handle.live(name));
  const next = () => Promise.all(watchers.map((watcher) => watcher.next().catch((error) => error)));
  expect(await cluster.complete(next())).toMatchObject([{ value: 'here' }, { value: 'old' }]);
  const pending = next();
  await cluster.deploy(release(counter(1, "kept = this.view(() => 'new');")));
  expect(await cluster.complete(pending)).toMatchObject([{ code: 'UNKNOWN_NAME' }, { value: 'new' }]);
  expect(await cluster.complete(handle.add(2))).toBe(2);
});
