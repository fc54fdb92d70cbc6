/** The program of a worker thread that runs users' state machines (docs/threads.md). */

import { parentPort, workerData, type MessagePort } from 'node:worker_threads';
import { importMachines, WorkerSide, type MakeMachines } from '@gaios/engine/internal';

const url = workerData as string;

const load = async (): Promise<MakeMachines> => {
  // A worker does not inherit the loader of its process, and Node.js 20 has none of its own.
  if (/\.[cm]?ts$/.test(new URL(url).pathname)) (await import('tsx/esm/api')).register();
  return importMachines(url);
};

/** The error of a module that cannot be loaded is the answer to each call, so that it reaches the user as it is. */
const make = await load().catch((error: unknown) => (): never => {
  throw error;
});

// oxlint-disable-next-line no-new -- it serves the port from now on
new WorkerSide(parentPort as MessagePort, make);
