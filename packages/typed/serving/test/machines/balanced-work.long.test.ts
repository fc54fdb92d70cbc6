/** What becomes of performers and `whileMaster` tasks when balancing hands their group to another node. */

import { afterEach, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { StrictMachine } from '../../../../node/src/index.ts';

class Shop extends StrictMachine {
  static smId = 1;
  state = { count: 0 };
  order = this.command(() => void this.mail.add(++this.state.count));
  upload = this.command(() => void this.video.add(++this.state.count));
  mail = this.effect();
  video = this.effect();
}

let cluster: TestCluster;
afterEach(() => cluster.close());

const sleep = (ms: number) => new Promise<void>((resolve) => cluster.clock.setTimer(ms, resolve));

/** Node 3 has the highest priority, and has just returned. It asks for the group in about five seconds. */
const start = async (prepare: (node) => void) => {
  const node = { balanceMasters: true, masterPriority: 1 };
  cluster = await TestCluster.start({ stateMachines: () => [new Shop()], node });
  await cluster.stop(3);
  await cluster.waitForLeaders();
  await cluster.complete(cluster.boot(3, { masterPriority: 10 }));
  for (const each of cluster.nodes) prepare(each);
  return cluster.node(2).machine(Shop);
};

const hasMoved = (): boolean => cluster.node(3).isMaster(0);

/** Records each attempt, and how long after its entry it began. */
const performer = (ms: number) => {
  const attempts: { id: string; ageMs: number }[] = [];
  const perform = (_, { id, ageMs }) => (attempts.push({ id, ageMs }), sleep(ms));
  const count = () => ({ attempts: attempts.length, entries: new Set(attempts.map(({ id }) => id)).size });
  return { perform, count, longestWaitMs: () => Math.max(...attempts.map(({ ageMs }) => ageMs)) };
};

const everySecond = async (seconds: number, act: () => Promise<unknown>): Promise<void> => {
  for (let second = 0; second < seconds; second++) {
    await cluster.complete(act());
    await cluster.advance(1_000);
  }
};

test('a steady stream of performers is handed over, and none is repeated', async () => {
  const mail = performer(2_500);
  const shop = await start((node) => node.perform(Shop, 'mail', mail.perform));
  await everySecond(13, () => shop.order());
  expect(hasMoved()).toBe(true);
  expect(mail.count()).toEqual({ attempts: 13, entries: 13 });
});

test('a performer that hangs delays the hand-over until its timeout, and holds no other entry back', async () => {
  const mail = performer(10);
  const hangsOnce = (payload, context) =>
    payload === 1 && context.attempt === 1 && !hasMoved()
      ? new Promise(() => {})
      : mail.perform(payload, context);
  const shop = await start((node) => node.perform(Shop, 'mail', hangsOnce, { timeoutMs: 12_000 }));
  await everySecond(11, () => shop.order());
  expect([hasMoved(), mail.count()]).toEqual([false, { attempts: 10, entries: 10 }]);
  expect(mail.longestWaitMs()).toBeLessThan(500);
  await cluster.advance(2_000);
  expect([hasMoved(), mail.count()]).toEqual([true, { attempts: 11, entries: 11 }]);
});

test('a stream of performers that all hang does not prevent the hand-over', async () => {
  const shop = await start((node) =>
    node.perform(Shop, 'mail', () => new Promise(() => {}), { timeoutMs: 4_000 }),
  );
  await everySecond(16, () => shop.order());
  expect(hasMoved()).toBe(true);
});

test('a quick effect goes on while the hand-over waits for a slow one', async () => {
  const [mail, video] = [performer(10), performer(8_000)];
  const shop = await start((node) => {
    node.perform(Shop, 'mail', mail.perform);
    node.perform(Shop, 'video', video.perform);
  });
  await everySecond(25, () => Promise.all([shop.order(), shop.upload()]));
  expect([hasMoved(), video.count()]).toEqual([true, { attempts: 25, entries: 25 }]);
  expect(video.longestWaitMs()).toBeGreaterThan(5_000);
  expect(mail.longestWaitMs()).toBeLessThan(500);
});

const hang = () => new Promise(() => {});

test('a healthy effect goes on while another effect hangs again and again', async () => {
  const mail = performer(1_200);
  const shop = await start((node) => {
    node.perform(Shop, 'mail', mail.perform);
    node.perform(Shop, 'video', hang, { timeoutMs: 20_000 });
  });
  await cluster.complete(shop.upload());
  await everySecond(45, () => shop.order());
  expect(mail.longestWaitMs()).toBeLessThan(2_500);
  expect([hasMoved(), mail.count()]).toEqual([true, { attempts: 45, entries: 45 }]);
});

test('the healthy entries of an effect go on while a stream of its other entries hangs', async () => {
  const mail = performer(10);
  const someHang = (payload, context) => (payload % 8 === 1 ? hang() : mail.perform(payload, context));
  const shop = await start((node) => node.perform(Shop, 'mail', someHang, { timeoutMs: 15_000 }));
  await everySecond(40, () => shop.order());
  expect(mail.longestWaitMs()).toBeLessThan(1_500);
  expect([hasMoved(), mail.count()]).toEqual([true, { attempts: 35, entries: 35 }]);
});

test('performers that take longer and longer are not repeated', async () => {
  const ids: string[] = [];
  const slower = (payload, { id }) => (ids.push(id), sleep(Math.min(payload, 10) * 2_000));
  const shop = await start((node) => node.perform(Shop, 'mail', slower, { concurrency: 100 }));
  await everySecond(55, () => shop.order());
  expect([hasMoved(), ids.length, new Set(ids).size]).toEqual([true, 55, 55]);
});

test('effects go on while the hand-over waits for a task that ignores its signal', async () => {
  const mail = performer(300);
  const shop = await start((node) => {
    node.perform(Shop, 'mail', mail.perform);
    node.whileMaster(hang);
  });
  await everySecond(14, () => shop.order());
  expect(mail.longestWaitMs()).toBeLessThan(1_500);
  expect([hasMoved(), mail.count()]).toEqual([true, { attempts: 14, entries: 14 }]);
});

test('a task runs again while the hand-over waits for a slow performer that began as the task ended', async () => {
  const [video, signals] = [performer(25_000), [] as AbortSignal[]];
  const shop = await start((node) => {
    node.perform(Shop, 'video', video.perform);
    node.whileMaster(async ({ signal }) => {
      signals.push(signal);
      while (!signal.aborted) await sleep(100);
      await sleep(2_000);
    });
  });
  await cluster.until('the task is told to end', () => signals[0]?.aborted);
  await cluster.complete(shop.upload());
  await cluster.advance(11_000);
  expect([hasMoved(), signals.map(({ aborted }) => aborted)]).toEqual([false, [true, false]]);
  await cluster.advance(19_000);
  expect([hasMoved(), video.count()]).toEqual([true, { attempts: 1, entries: 1 }]);
});

test('the effects go on if the other node stops before the hand-over', async () => {
  const video = performer(4_000);
  const shop = await start((node) => node.perform(Shop, 'video', video.perform));
  let entries = 0;
  for (; entries < 20 && video.count().attempts === entries; entries++)
    await everySecond(1, () => shop.upload());
  expect([hasMoved(), video.count().attempts]).toEqual([false, entries - 1]);
  await cluster.stop(3);
  await cluster.advance(500);
  expect(video.count()).toEqual({ attempts: entries, entries });
});

test('a task finishes its step as the master, before it starts on the next node', async () => {
  const steps: string[] = [];
  await start((node) =>
    node.whileMaster(async ({ signal }) => {
      steps.push('begins');
      while (!signal.aborted) await sleep(2_000);
      steps.push(node.isMaster(0) ? 'ends as master' : 'ends too late');
    }),
  );
  await cluster.advance(9_000);
  expect([hasMoved(), steps]).toEqual([true, ['begins', 'ends as master', 'begins']]);
});

test('a task that ignores its signal delays the hand-over by five seconds', async () => {
  await start((node) => node.whileMaster(() => new Promise(() => {})));
  await cluster.advance(9_000);
  expect(hasMoved()).toBe(false);
  await cluster.advance(3_000);
  expect(hasMoved()).toBe(true);
});

test('a task starts again if the hand-over is given up', async () => {
  const signals: AbortSignal[] = [];
  await start((node) =>
    node.whileMaster(async ({ signal }) => {
      signals.push(signal);
      while (!signal.aborted) await sleep(100);
      await sleep(2_000);
    }),
  );
  await cluster.until('the task is told to end', () => signals[0]?.aborted);
  expect([1, 2].some((nodeId) => cluster.node(nodeId).isMaster(0))).toBe(true);
  await cluster.stop(3);
  await cluster.advance(3_000);
  expect(signals.map(({ aborted }) => aborted)).toEqual([true, false]);
});
