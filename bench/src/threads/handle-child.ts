/** The callers of the row `threads/handle`, in their own process. They share one client. */

import { randomBytes } from 'node:crypto';
import { connect, type Client } from '@gaios/client';
import { runWrites } from '../harness/load.ts';
import { serveChild } from '../harness/serve-child.ts';
import { TOKEN } from '../harness/work-dir.ts';
import { BYTE_COUNTER, StrictCounter } from './handle-server.ts';

export interface HandleLoad {
  readonly of: 'bytes' | 'strict';
  readonly measureMs: number;
}

const VALUE = new Uint8Array(randomBytes(100));
const CALLERS = 100;

let client: Client;

/** Returns the calls a second. */
const load = async ({ of, measureMs }: HandleLoad): Promise<number> => {
  const [bytes, strict] = [
    client.stateMachine<number, void, number>(BYTE_COUNTER),
    client.machine(StrictCounter),
  ];
  const { calls } = await runWrites(
    of === 'bytes' ? () => bytes.propose(VALUE) : () => strict.add(VALUE),
    of === 'bytes' ? () => bytes.read() : () => strict.total(),
    { clients: CALLERS, groups: 1, warmMs: measureMs / 2, measureMs, pids: [] },
  );
  return (1000 * calls) / measureMs;
};

serveChild({
  start: async (address: string) =>
    void (client = await connect(address, { token: TOKEN, timeoutMs: 60_000 })),
  load,
});
