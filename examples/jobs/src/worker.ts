/** A worker: a client outside the cluster. If it dies with a job, another worker gets that job. */

import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@gaios/client';
import { Queue } from '@gaios/recipes/client';

if (!process.connected) process.exit();
process.on('disconnect', () => process.exit());

const firstPort = Number(process.argv[3]);
const addresses = [1, 2, 3].map((id) => `ws://127.0.0.1:${firstPort + id}/gaios`);
const client = await connect(addresses, { token: process.env['JOBS_TOKEN'], timeoutMs: 60_000 });
const jobs = new Queue(client, 'jobs');

await jobs.work(
  async ({ body, signal }) => {
    await sleep(500 + Math.random() * 1_000, undefined, { signal }); // The work.
    if (body === 'fail') throw new Error('this job always fails');
  },
  { concurrency: 2, visibilityMs: 5_000 },
);
