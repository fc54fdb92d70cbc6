/** The callers and watchers of the rows `machine/live/…`: one process outside the cluster. Each watcher has one account. */

import { setTimeout as sleep } from 'node:timers/promises';
import { connect, type Handle } from '@gaios/client';
import { Histogram } from '../harness/histogram.ts';
import { runLoad, type LoadOptions } from '../harness/load.ts';
import { serveChild } from '../harness/serve-child.ts';
import { TOKEN } from '../harness/work-dir.ts';
import type { MemoryAccounts } from './live-machines.ts';

export type Store = 'memory' | 'sqlite';
export type Delays = Readonly<Record<'rate' | 'p50Ms' | 'p99Ms', number>>;

const COMMANDS_PER_SECOND = 1_000;
const WATCHERS_PER_CLIENT = 500;
/** For commands without watchers. */
const ACCOUNTS = 10_000;

let open: () => Promise<Handle<MemoryAccounts>>;
let accounts: Handle<MemoryAccounts>;
/** By account: when each command began that its watcher has not seen. */
const unseen: number[][] = [];
let delays = new Histogram();
let failure: Error | undefined;

const failed = (error: Error): void => void (failure = error);

/** A watcher that has failed would be cheaper. */
const checked = <T>(result: T): T => {
  if (failure !== undefined) throw failure;
  return result;
};

const anyAccount = (): number => Math.floor(Math.random() * (unseen.length || ACCOUNTS));

/** Resolves with the first result. */
const watchNextAccount = async (handle: Handle<MemoryAccounts>): Promise<void> => {
  const began: number[] = [];
  const results = handle.live('balance', unseen.push(began) - 1);
  let seen = (await results.next()).value as number;
  const follow = async (): Promise<void> => {
    for await (const balance of results) {
      for (const beganMs of began.splice(0, balance - seen)) delays.record(performance.now() - beganMs);
      seen = balance;
    }
  };
  follow().catch(failed);
};

serveChild({
  start: async ({ address, store }: { address: string; store: Store }) => {
    const smId = store === 'memory' ? 1 : 2;
    open = async () =>
      (await connect(address, { token: TOKEN, timeoutMs: 60_000 })).machine<typeof MemoryAccounts>(smId);
    accounts = await open();
    await accounts.add(0);
  },
  /** Adds watchers until there are so many. */
  watch: async (count: number) => {
    while (unseen.length < count) {
      const handle = await open();
      const length = Math.min(WATCHERS_PER_CLIENT, count - unseen.length);
      await Promise.all(Array.from({ length }, () => watchNextAccount(handle)));
    }
  },
  load: async (options: LoadOptions) => checked(await runLoad(() => accounts.add(anyAccount()), options)),
  /** From the call of a command to the result that includes it. */
  delays: async (measureMs: number): Promise<Delays> => {
    const startMs = performance.now();
    let sent = 0;
    delays = new Histogram();
    for (; performance.now() - startMs < measureMs; await sleep(1))
      for (; sent < ((performance.now() - startMs) * COMMANDS_PER_SECOND) / 1_000; sent++) {
        const account = anyAccount();
        unseen[account]?.push(performance.now());
        accounts.add(account).catch(failed);
      }
    while (checked(unseen).some((each) => each.length > 0)) await sleep(50);
    return {
      rate: (1_000 * sent) / measureMs,
      p50Ms: delays.percentileMs(0.5),
      p99Ms: delays.percentileMs(0.99),
    };
  },
});
