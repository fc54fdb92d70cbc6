/**
 * One of three processes that do the least which a replicated transfer needs in Node.js: `ws`, JSON, and one sync of each
 * batch on the leader and on one follower. The third process gets the batches late. Nothing is checked, and no fault is
 * handled. So its rate is a limit for Gaios, and not the rate of a rival.
 */

import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { WebSocketServer, type WebSocket } from 'ws';
import { Journal } from '../floor/journal.ts';
import { serveChild } from '../harness/serve-child.ts';
import { OPENING_CENTS, type Totals, type Transfer } from './accounts.ts';
import { dial, TOTALS } from './bare.ts';

export interface BareStart {
  readonly file: string;
  readonly accounts: number;
  /** Only for the leader: the ports of the follower that it waits for, and of the other. */
  readonly followers?: readonly number[];
}

interface Waiting {
  readonly caller: WebSocket;
  readonly transfer: Transfer;
}

const LATE_MS = 20;

let journal: Journal;
let accounts: { cents: number; sent: number }[] = [];

const execute = ({ from, to, cents }: Transfer): void => {
  accounts[from]!.cents -= cents;
  accounts[from]!.sent++;
  accounts[to]!.cents += cents;
};

const totals = (): Totals =>
  accounts.reduce((sum, { cents, sent }) => ({ cents: sum.cents + cents, sent: sum.sent + sent }));

const follow = (leader: WebSocket): void =>
  void leader.on('message', (batch: Buffer) => {
    journal.commit(batch);
    leader.send('');
    for (const transfer of JSON.parse(batch.toString()) as Transfer[]) execute(transfer);
  });

/** Returns the function that serves a caller. What arrives in one turn of the event loop is one batch. */
const lead = (near: WebSocket, late: WebSocket): ((caller: WebSocket) => void) => {
  const inFlight: Waiting[][] = [];
  const owed: Transfer[] = [];
  let batch: Waiting[] = [];
  const propose = (): void => {
    const transfers = batch.map(({ transfer }) => transfer);
    const bytes = Buffer.from(JSON.stringify(transfers));
    inFlight.push(batch);
    batch = [];
    owed.push(...transfers);
    near.send(bytes);
    journal.commit(bytes);
  };
  near.on('message', () => {
    for (const { caller, transfer } of inFlight.shift()!) {
      execute(transfer);
      caller.send('null');
    }
  });
  setInterval(() => owed.length > 0 && late.send(JSON.stringify(owed.splice(0))), LATE_MS);
  return (caller) =>
    caller.on('message', (bytes: Buffer) => {
      const text = bytes.toString();
      if (text === TOTALS) caller.send(JSON.stringify(totals()));
      else if (batch.push({ caller, transfer: JSON.parse(text) as Transfer }) === 1) setImmediate(propose);
    });
};

serveChild({
  start: async ({ file, accounts: length, followers }: BareStart): Promise<number> => {
    journal = new Journal(file);
    accounts = Array.from({ length }, () => ({ cents: OPENING_CENTS, sent: 0 }));
    const [near, late] = await Promise.all((followers ?? []).map(dial));
    const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
    server.on('connection', near === undefined || late === undefined ? follow : lead(near, late));
    await once(server, 'listening');
    return (server.address() as AddressInfo).port;
  },
});
