/** The callers outside the nodes: clients of the bank or the map, or users of the template's routes. Each has its own connections. */

import { setTimeout as sleep } from 'node:timers/promises';
import { connect, type StateMachineHandle } from '@gaios/client';
import { ReplicatedMap } from '@gaios/recipes/client';
import { transfersOf } from '../bank/accounts.ts';
import { CALLERS_MAX, type Bank } from '../bank/bank.ts';
import { openGaios } from '../bank/gaios.ts';
import { serveChild } from '../harness/serve-child.ts';
import { AUTHORIZATION, TOKEN } from '../harness/work-dir.ts';
import { HttpConnection } from '../http/connection.ts';
import { askerOf, draw, LISTED_ORDERS, placeOrder, readList, type Ask } from '../shop/customers.ts';
import { ACCOUNTS, makeCalls, VALUE, type Turn } from './calls.ts';

export type ClusterWork = keyof typeof calls;

/** The first users only read their lists, and the others only order. */
const READERS = 50;
/** The readers' orders are placed by a few callers, since the servers are still cold, and a repeat would lengthen a list. */
const FIRST_CALLERS = 5;
const REPEAT_MS = 100;

const KEYS = 10_000;
const ORDER = {
  id: 123_456,
  customer: { name: 'Ann Example', mail: 'ann@example.org', city: 'Springfield' },
  paid: true,
  lines: Array.from({ length: 8 }, (_, at) => ({
    sku: `sku-${1_000 + at}`,
    count: at + 1,
    cents: 1_999 + at,
  })),
};

const drawTransfer = transfersOf('even', ACCOUNTS);
let bank: Bank;
let counter: StateMachineHandle;
let shop = { addresses: [] as readonly string[], users: 0 };
let asks: Ask[] = [];
let map: ReplicatedMap;
let connections: Pick<HttpConnection, 'request'>[] = [];

/** With all processes on one core, a side may refuse calls. The repeats are a part of its cost. */
const repeating = async (call: () => Promise<unknown>): Promise<unknown> => {
  try {
    return await call();
  } catch (error) {
    if (!String(error).includes('OVERLOADED')) throw error;
    return sleep(REPEAT_MS).then(() => repeating(call));
  }
};

const order = (caller: number, user: number): Promise<unknown> =>
  repeating(() => placeOrder(asks[caller]!, user));

const list = (caller: number): Promise<void> => readList(asks[caller]!, draw(READERS));

const askBank = async (caller: number, path: string, json?: string): Promise<void> => {
  const { status, body } = await connections[caller]!.request(`/machines/1/${path}`, json, AUTHORIZATION);
  if (status !== 200) throw new Error(`the answer is ${status} ${body}`);
};

const calls = {
  setObject: () => map.set(`key-${draw(KEYS)}`, ORDER),
  postTransfer: (caller: number) => askBank(caller, 'transfer', JSON.stringify(drawTransfer())),
  getBalance: (caller: number) => askBank(caller, `balance?argument=${draw(ACCOUNTS)}`),
  transfer: (caller: number) => bank.transfer(drawTransfer(), caller, false),
  order: (caller: number) => order(caller, READERS + draw(shop.users - READERS)),
  list,
  proposeByClient: () => counter.propose(VALUE),
};

/** A server closes an idle connection after five seconds, and the other sides may take as long for their turns. */
const reopening = (address: string): Pick<HttpConnection, 'request'> => {
  let connection = new HttpConnection(address);
  return {
    request: (...request) =>
      connection.request(...request).catch((error: unknown) => {
        if (!connection.isClosed) throw error;
        connection = new HttpConnection(address);
        return connection.request(...request);
      }),
  };
};

serveChild({
  bank: async (target: { address: string; store: 'memory' | 'sqlite' }) => {
    bank = await openGaios({ system: 'Gaios', ...target }, ACCOUNTS);
  },
  counter: async (address: string) => {
    counter = (await connect(address, { token: TOKEN, timeoutMs: 120_000 })).stateMachine(1);
  },
  map: async (address: string) => {
    map = new ReplicatedMap(await connect(address, { token: TOKEN, timeoutMs: 120_000 }));
  },
  http: (address: string) => {
    connections = Array.from({ length: CALLERS_MAX }, () => reopening(address));
  },
  shop: async (given: typeof shop) => {
    shop = given;
    asks = Array.from({ length: CALLERS_MAX }, (_, caller) => askerOf(shop.addresses.map(reopening), caller));
    let count = 0;
    const turn = { callers: FIRST_CALLERS, calls: READERS * LISTED_ORDERS };
    await makeCalls((caller) => order(caller, count++ % READERS), turn);
  },
  turn: ({ work, ...turn }: Turn & { readonly work: ClusterWork }) => makeCalls(calls[work], turn),
});
