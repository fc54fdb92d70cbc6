/** Commands whose schemas take their time. */

import { expect, test } from '@jest/globals';
import { MemoryList, range, start } from '@gaios/test-harness/kinds';

const startSlow = async () => {
  const checked = [];
  const validate = ({ item, ms }) => {
    checked.push(item);
    const result = item === 'wrong' ? { issues: [{ message: 'is wrong' }] } : { value: item };
    return new Promise((resolve) => void scene.cluster.clock.setTimer(ms, () => resolve(result)));
  };
  class Slow extends MemoryList {
    slow = this.command({ '~standard': { version: 1, vendor: 'test', validate } }, (item) => this.push(item));
  }
  const scene = await start(Slow, { clients: {} });
  const list = (await scene.cluster.connect()).machine(Slow);
  await scene.done(list.limit({}));
  await scene.cluster.advance(20);
  return { ...scene, list, checked, other: scene.leader.machine(Slow) };
};

test('each schema runs once, all at the same time, and commands without a wait keep their place', async () => {
  const { cluster, list, done, checked } = await startSlow();
  const calls = range(200).map((item) =>
    item % 5 === 4 ? list.add(item) : list.slow({ item, ms: (item * 37) % 50 }),
  );
  await cluster.complete(Promise.all(calls), 300);
  expect(await done(list.items())).toEqual(range(200));
  expect(checked).toEqual(range(200).filter((item) => item % 5 !== 4));
});

test('a command that is refused or times out lets no later one pass an earlier one', async () => {
  const { list, done } = await startSlow();
  const calls = [
    list.slow({ item: 1, ms: 100 }),
    list.slow({ item: 'wrong', ms: 1 }),
    list.slow({ item: 'late', ms: 1 }, { timeoutMs: 50 }),
    list.add(2),
  ];
  expect(await done(Promise.all(calls.map((call) => call.catch((error) => error))))).toMatchObject([
    1,
    { code: 'INVALID_ARGUMENT', outcome: 'not-executed' },
    { code: 'TIMEOUT', outcome: 'not-executed' },
    2,
  ]);
});

test('a schema that hangs holds up no other session, nor its own once the call is given up', async () => {
  const { cluster, list, other, failure } = await startSlow();
  const controller = new AbortController();
  const hanging = list.slow({ item: 0, ms: 60_000 }, { signal: controller.signal });
  await cluster.advance(10);
  expect(await cluster.complete(other.add(1), 50)).toBe(1);
  controller.abort();
  expect(await failure(hanging)).toMatchObject({ code: 'ABORTED' });
  expect(await cluster.complete(list.add(2), 50)).toBe(2);
});
