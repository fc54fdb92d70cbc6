/** The callers of `bench overload` that are outside the nodes. */

import { connect, type Client } from '@gaios/client';
import { serveChild } from '../harness/serve-child.ts';
import { AUTHORIZATION, TOKEN } from '../harness/work-dir.ts';
import { HttpConnection } from '../http/connection.ts';
import { loadHandlers, offerBeside, type Call, type Offer, type Target } from './offer.ts';

export interface RemoteTarget extends Target {
  readonly via: 'clients' | 'http';
  readonly address: string;
}

type Handle = Record<'work', (steps: number, options: { timeoutMs: number }) => Promise<number>>;

const CLIENTS = 4;
/** The size of a proxy's pool. A call that finds no connection fails at once. */
const CONNECTIONS_MAX = 4_000;

let clients: Client[] | undefined;
const idle: HttpConnection[] = [];
let connections = 0;

/** One for each client. */
const callsOfClients = async ({ address, smId, steps }: RemoteTarget): Promise<Call[]> => {
  clients ??= await Promise.all(Array.from({ length: CLIENTS }, () => connect(address, { token: TOKEN })));
  const handles = clients.map((client) => client.machine(smId) as unknown as Handle);
  return handles.map((handle) => (timeoutMs) => handle.work(steps, { timeoutMs }));
};

const throughClients = async (target: RemoteTarget): Promise<Call> => {
  const calls = await callsOfClients(target);
  let count = 0;
  return (timeoutMs) => calls[count++ % CLIENTS]!(timeoutMs);
};

const overHttp =
  ({ address, smId, steps }: RemoteTarget): Call =>
  async (timeoutMs) => {
    // A node that has too many connections closes idle ones.
    for (; idle.at(-1)?.isClosed === true; idle.pop()) connections--;
    if (idle.length === 0 && connections >= CONNECTIONS_MAX) return Promise.reject(NO_CONNECTION);
    if (idle.length === 0) connections++;
    const connection = idle.pop() ?? new HttpConnection(address);
    const timer = setTimeout(() => connection.close(), timeoutMs);
    const { status } = await connection
      .request(`/machines/${smId}/work?timeoutMs=${timeoutMs}`, `${steps}`, AUTHORIZATION)
      .catch(() => ({ status: 0 }));
    clearTimeout(timer);
    if (status === 0) connections--;
    else idle.push(connection);
    // An error with a stack would take longer than the call.
    return status === 200 ? undefined : Promise.reject({ code: status === 0 ? 'closed' : `${status}` });
  };

const NO_CONNECTION = { code: 'no connection' };

serveChild({
  ...loadHandlers((target: RemoteTarget) =>
    target.via === 'http' ? overHttp(target) : throughClients(target),
  ),
  offerBeside: async (asked: RemoteTarget & Offer) => {
    const [bulk, short] = await callsOfClients(asked);
    return offerBeside(bulk!, short!, asked);
  },
});
