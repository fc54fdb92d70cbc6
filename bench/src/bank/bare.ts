/** The side of `bench bank` that is bare Node.js (bare-child.ts): its processes, and its callers. */

import { once } from 'node:events';
import { join } from 'node:path';
import { WebSocket } from 'ws';
import { Child } from '../harness/child.ts';
import { orStop } from '../harness/turns.ts';
import { makeFolder, removeFolder } from '../harness/work-dir.ts';
import type { Totals } from './accounts.ts';
import { connectAll, type Bank } from './bank.ts';

export interface BareTarget {
  readonly system: 'bare';
  readonly port: number;
}

/** The request for the totals. Every other request is a transfer as JSON. */
export const TOTALS = 'totals';
/** This limit only detects hangs. */
const START_MS = 60_000;

export const dial = async (port: number): Promise<WebSocket> => {
  const socket = new WebSocket(`ws://127.0.0.1:${port}`);
  await once(socket, 'open');
  return socket;
};

export const startBare = async (
  parentFolder: string,
  accounts: number,
): Promise<{ servers: { pids: number[]; stop(): Promise<void> }; target: BareTarget }> => {
  const folder = makeFolder(parentFolder);
  const children = [1, 2, 3].map(
    (id) => new Child(new URL('bare-child.js', import.meta.url), `bare process ${id}`),
  );
  const servers = {
    pids: children.map(({ pid }) => pid),
    stop: async (): Promise<void> => {
      await Promise.all(children.map((child) => child.stop()));
      await removeFolder(folder);
    },
  };
  const start = (at: number, followers?: number[]): Promise<number> =>
    orStop(
      servers,
      children[at]!.ask('start', { file: join(folder, `log-${at}`), accounts, followers }, START_MS),
    );
  const port = await start(0, [await start(1), await start(2)]);
  return { servers, target: { system: 'bare', port } };
};

/** Each caller has one request under way, so an answer needs no id. */
export const openBare = async ({ port }: BareTarget): Promise<Bank> => {
  const sockets = await connectAll(() => dial(port));
  const ask = (caller: number, request: string): Promise<unknown> =>
    new Promise((resolve) =>
      sockets[caller]!.once('message', (answer: Buffer) => resolve(JSON.parse(answer.toString()))).send(
        request,
      ),
    );
  return {
    transfer: (transfer, caller) => ask(caller, JSON.stringify(transfer)),
    balance: () => Promise.reject(new Error('the bare side has no reads')),
    totals: () => ask(0, TOTALS) as Promise<Totals>,
  };
};
