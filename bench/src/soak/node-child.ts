/** A node of the soak. It also makes the calls that only a node can make. */

import { randomBytes } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { QueueMachine } from '@gaios/recipes';
import { StrictMachine, type Node } from 'gaios';
import { serveNode } from '../cluster/serve-node.ts';
import { Activities } from './activities.ts';
import { BACKUPS_KEPT, type ProcessUse } from './growth.ts';
import { archiveIn, machinesIn, SHOP, STORE, STORE_GROUP, type Shop } from './project.ts';
import { followTimers } from './timers.ts';
import { TOKEN } from '../harness/work-dir.ts';

const BACKUP_EVERY_MS = 30_000;
const MiB = 2 ** 20;
/** The last order stays, so that its id is not used again. */
const DELETE_SHIPPED = "DELETE FROM orders WHERE status = 'shipped' AND id < (SELECT max(id) FROM orders)";

/** Stands for the template's class, which only the release has. */
class ShopOfRelease extends StrictMachine {
  static readonly smId = SHOP;
  state = {};
  charge = this.effect<unknown, 'paid'>(() => {});
}

/** A replica that fell ever further behind would rightly keep ever more log. So the callers of the others wait for it. */
const LEAD_MAX = 64;

/** How many commands this node's store has executed, and that of the slowest node. */
const counts = { own: 0, slowest: 0 };
const countTimers = followTimers();
const activities = new Activities();
/** When this node has finished its backups. */
const backupsMs: number[] = [];
/** How often each warning and error was logged. */
const logged: Record<string, number> = {};

const shopOf = (node: Node, options: object = {}): Shop => node.machine(SHOP, options) as unknown as Shop;

const begin = (node: Node, valueBytes: number): void => {
  const value = randomBytes(valueBytes);
  node.on('backupMade', () => {
    backupsMs.push(Date.now());
    activities.ended('backups');
  });
  node.on('backupFailed', ({ reason }) => activities.ended('backups', reason.replaceAll(/\d+/g, 'N')));
  activities.repeat('store', 64, async () => {
    while (counts.own > counts.slowest + LEAD_MAX && !activities.signal.aborted) await sleep(20);
    counts.own = (await node.propose<number>(STORE_GROUP, value, STORE)).result;
  });
  activities.repeat('reads', 1, async () => {
    await node.read(STORE_GROUP, STORE, undefined, { timeoutMs: 1 }).catch(() => {});
    await node.read(STORE_GROUP, STORE, undefined);
  });
  if (node.nodeId === 2) {
    const operator = shopOf(node, { caller: { subject: 'operator', isOperator: true } });
    activities.repeat('deletions', 1, () =>
      operator.correct([{ sql: DELETE_SHIPPED }]).then(() => sleep(500)),
    );
  }
  if (node.nodeId !== 3) return;
  let made = 0;
  activities.repeat('groups', 1, async () => {
    const groupIdx = STORE_GROUP + 1 + (made++ % 4);
    try {
      await node.createGroup({ groupIdx, members: [1, 2, 3], kind: '' });
      await node.propose(groupIdx, value, STORE);
      await shopOf(node, { groupIdx }).addProducts([{ sku: 'tea', name: 'Tea', priceCents: 1, stock: 1 }]);
    } finally {
      await node.destroyGroup(groupIdx);
    }
  });
};

const useNow = (): ProcessUse => {
  const timers = countTimers();
  // Buffers are freed only after the collection that has found them.
  globalThis.gc?.();
  globalThis.gc?.();
  const { heapUsed, arrayBuffers, rss } = process.memoryUsage();
  const descriptors = readdirSync('/dev/fd').length;
  return { heap: (heapUsed + arrayBuffers) / MiB, resident: rss / MiB, descriptors, timers };
};

serveNode({
  options: ({ port, dataDir }) => ({
    secret: 'the secret of a soak on loopback',
    stateMachines: () => [new QueueMachine()],
    machines: pathToFileURL(machinesIn(dirname(dataDir))),
    threads: { module: new URL('store.js', import.meta.url), count: 2 },
    clients: { address: `127.0.0.1:${port}`, token: TOKEN },
    adminAddress: '127.0.0.1:0',
    backups: {
      to: archiveIn(dirname(dataDir)),
      everyMs: BACKUP_EVERY_MS,
      keep: BACKUPS_KEPT,
      logEveryMs: 1_000,
    },
    tuning: {
      // On a busy machine, constant elections would leave the nodes no time for calls.
      electionTimeoutMs: 10_000,
      campaignTimeoutMs: 10_000,
      retryMinMs: 2_000,
      // The store's whole backlog stays in memory, and the log is cut many times even in a short run.
      executeQueueBytes: 20 * MiB,
      checkpointEveryBytes: 8 * MiB,
      checkpointRestMs: 2_000,
      holdLogBytes: 2 * MiB,
      cleanSettleMs: 1_000,
    },
    logger: {
      log: (level, message) => {
        if (level === 'warn' || level === 'error') logged[message] = (logged[message] ?? 0) + 1;
      },
    },
  }),
  serve: (node) => {
    node.perform(ShopOfRelease, 'charge', () => 'paid' as const);
    return Promise.resolve({ stop: () => Promise.resolve() });
  },
  handlers: (running) => ({
    begin: (valueBytes: number) => begin(running(), valueBytes),
    backupsMs: () => backupsMs,
    pace: (slowest: number) => {
      counts.slowest = slowest;
      return counts.own;
    },
    use: useNow,
    end: async () => ({ tallies: await activities.stop(), logged }),
    state: async () => ({
      stored: (await running().read(STORE_GROUP, STORE, undefined)).result,
      stock: (await shopOf(running()).listProducts())[0]?.stock,
    }),
  }),
});
