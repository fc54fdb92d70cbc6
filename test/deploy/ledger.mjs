/**
 * The module of the played pods. Each pod adds entries all the time, and prints what became of each. At SIGUSR2 it
 * prints all entries of the cluster.
 */

import { randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { SnapshotStateMachine } from '../../packages/node/dist/index.js';

const GROUPS = Number(process.env.LEDGER_GROUPS ?? 1);
const PATIENT = { timeoutMs: 60_000 };

export class Ledger extends SnapshotStateMachine {
  smId = 1;
  #entries = [];
  execute(value) {
    this.#entries.push(Buffer.from(value).toString());
  }
  query() {
    return [...this.#entries];
  }
  beginSnapshot() {
    return { bytes: Readable.from([Buffer.from(JSON.stringify(this.#entries))]), abort() {} };
  }
  async loadSnapshot(_groupIdx, bytes) {
    this.#entries = await json(bytes);
  }
}

const print = (facts) => console.log(JSON.stringify(facts));

const printEntries = async (node) => {
  const reads = Array.from({ length: GROUPS }, (_, groupIdx) => node.read(groupIdx, 1, undefined, PATIENT));
  print({ entries: (await Promise.all(reads)).flatMap(({ result }) => result) });
};

export const start = async (node) => {
  process.on('SIGUSR2', () => void printEntries(node));
  // As behind a service, calls come only to a pod that is ready.
  while (!node.readiness().ready) await sleep(20);
  for (let count = 0; node.status().state === 'running'; count++) {
    const entry = randomUUID();
    await node.propose(count % GROUPS, Buffer.from(entry), 1, PATIENT).then(
      () => print({ acknowledged: entry }),
      ({ code }) => print({ failed: code }),
    );
    await sleep(200);
  }
};
