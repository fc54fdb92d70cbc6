/** The clients of the soak: customers, producers and workers that stay, and visitors that come and go. */

import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@gaios/client';
import { Queue } from '@gaios/recipes/client';
import { isRejection } from 'gaios';
import { Activities, type Tallies } from './activities.ts';
import { SHOP, type Shop } from './project.ts';
import { TOKEN } from '../harness/work-dir.ts';

export const STOCK = 10 ** 15;
const OPTIONS = { token: TOKEN, timeoutMs: 60_000 };
/** A job that was added is lost if no worker has had it this long after the last one was added. */
const JOBS_END_MS = 180_000;
/** How often a customer asks whether its order can be shipped, and for how long. */
const SHIP_EVERY_MS = 50;
const SHIP_ATTEMPTS = 1_000;

export interface Customers {
  /** Also resolves with the number of jobs that were added, and never handled. */
  stop(): Promise<{ readonly tallies: Tallies; readonly lostJobs: number }>;
}

const visit = async (
  address: string,
  watches: (shop: Shop, signal: AbortSignal) => AsyncIterable<unknown>,
): Promise<void> => {
  const client = await connect(address, OPTIONS);
  try {
    const shop = client.machine(SHOP) as unknown as Shop;
    await shop.addProducts([]);
    // Callers that leave take other paths than those that wait.
    await Promise.allSettled([
      shop.latestOrders({ timeoutMs: 1 }),
      shop.listProducts({ signal: AbortSignal.timeout(1) }),
    ]);
    const signal = AbortSignal.timeout(300);
    try {
      for await (const _ of watches(shop, signal));
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  } finally {
    await client.close();
  }
};

export const startCustomers = async (addresses: readonly string[], count: number): Promise<Customers> => {
  const activities = new Activities();
  const client = await connect(addresses, OPTIONS);
  const shop = client.machine(SHOP) as unknown as Shop;
  await shop.addProducts([{ sku: 'tea', name: 'Tea', priceCents: 450, stock: STOCK }]);
  activities.repeat('shipments', count, async () => {
    const id = (await activities.count('orders', () => shop.place({ sku: 'tea', quantity: 1 }))) as number;
    for (let attempt = 0; attempt < SHIP_ATTEMPTS && isRejection(await shop.ship(id)); attempt++)
      await sleep(SHIP_EVERY_MS);
  });
  activities.repeat('live views', 2, async () => {
    for await (const _ of shop.live('latestOrders', { signal: activities.signal }))
      activities.ended('live results');
  });
  let visits = 0;
  activities.repeat('visits', Math.ceil(count / 25), () =>
    visit(addresses[++visits % addresses.length]!, (own, signal) =>
      visits % 2 === 0 ? own.live('latestOrders', { signal }) : own.watch({ signal }),
    ),
  );

  const queue = new Queue<number>(client, 'jobs');
  const unhandled = new Set<number>();
  const workers = new AbortController();
  const working = queue.work(({ body }) => void unhandled.delete(body), {
    concurrency: 10,
    signal: workers.signal,
  });
  let jobs = 0;
  activities.repeat('jobs', Math.ceil(count / 10), async () => {
    const job = ++jobs;
    unhandled.add(job);
    await queue.add(job).catch((error: unknown) => {
      unhandled.delete(job);
      throw error;
    });
    while (unhandled.has(job) && !activities.signal.aborted) await sleep(20);
  });

  return {
    stop: async () => {
      const tallies = await activities.stop();
      for (let waitedMs = 0; unhandled.size > 0 && waitedMs < JOBS_END_MS; waitedMs += 100) await sleep(100);
      workers.abort();
      await working;
      await client.close();
      return { tallies, lostJobs: unhandled.size };
    },
  };
};
