/** What producers and workers do, in the same terms for Gaios and for BullMQ. */

import { connect } from '@gaios/client';
import { Queue } from '@gaios/recipes/client';
import { requireFrom } from '../harness/programs.ts';
import { TOKEN } from '../harness/work-dir.ts';

export type Target =
  | { readonly system: 'Gaios'; readonly address: string }
  | { readonly system: 'BullMQ'; readonly port: number; readonly packages: string };

export interface JobQueue {
  /** All producers share one connection. */
  add(body: string): Promise<unknown>;
  /** Starts a worker with a connection of its own, which runs one job at a time. Its failure ends the process. */
  startWorker(handle: (body: string) => void): Promise<void>;
  /** The jobs that the server has, in any state. */
  size(): Promise<number>;
}

export interface BullMq {
  Queue: new (
    name: string,
    options: object,
  ) => {
    add(name: string, body: string): Promise<unknown>;
    close(): Promise<void>;
    getJobCounts(): Promise<Record<string, number>>;
  };
  Worker: new (
    name: string,
    process: (job: { data: string }) => Promise<void>,
    options: object,
  ) => {
    waitUntilReady(): Promise<unknown>;
    close(): Promise<void>;
    on(event: 'error', listener: (error: Error) => void): void;
  };
}

/** Earlier releases have no `work`. */
type Worker = Queue<string> & { work?: (handler: (job: { body: string }) => void) => Promise<void> };

const NAME = 'jobs';

const work = async (queue: Worker, handle: (body: string) => void): Promise<void> => {
  if (queue.work !== undefined) return queue.work(({ body }) => handle(body));
  for (;;) {
    const job = await queue.take();
    handle(job.body);
    await job.finish();
  }
};

const toGaios = async (address: string): Promise<JobQueue> => {
  const open = async (): Promise<Queue<string>> =>
    new Queue(await connect(address, { token: TOKEN, timeoutMs: 60_000 }), NAME);
  const queue = await open();
  return {
    add: (body) => queue.add(body),
    startWorker: async (handle) => void work(await open(), handle),
    size: async () => {
      const { delayed, ready, taken, dead } = await queue.counts();
      return delayed + ready + taken + dead;
    },
  };
};

const toBullMq = (port: number, packages: string): JobQueue => {
  const bullmq = requireFrom(packages)('bullmq') as BullMq;
  const connection = { host: '127.0.0.1', port };
  // Gaios does not keep finished jobs either.
  const queue = new bullmq.Queue(NAME, { connection, defaultJobOptions: { removeOnComplete: true } });
  return {
    add: (body) => queue.add('job', body),
    startWorker: async (handle) => {
      const worker = new bullmq.Worker(NAME, ({ data }) => Promise.resolve(handle(data)), { connection });
      worker.on('error', (error) => {
        throw error;
      });
      await worker.waitUntilReady();
    },
    size: async () => Object.values(await queue.getJobCounts()).reduce((sum, count) => sum + count, 0),
  };
};

export const openQueue = async (target: Target): Promise<JobQueue> =>
  target.system === 'Gaios' ? toGaios(target.address) : toBullMq(target.port, target.packages);
