/** What the callers do, in the same terms for Gaios and for etcd. */

import { connect } from '@gaios/client';
import { Locks, ReplicatedMap } from '@gaios/recipes/client';
import { EtcdClient } from '../peers/etcd-client.ts';
import { TOKEN } from '../harness/work-dir.ts';

export interface Connection {
  /** Resolves with a number that each write raises by one. */
  set(key: string, value: Uint8Array): Promise<number>;
  /** Linearizable. Undefined if there is no such key. */
  get(key: string): Promise<unknown>;
  /** Resolves, once the caller holds the lock, with the function that releases it. */
  lock(name: string, caller: number): Promise<() => Promise<unknown>>;
  /** Resolves when later writes will be seen. */
  watch(prefix: string, changed: (key: string) => void): Promise<void>;
}

/** So long that neither side has to renew anything during a run. */
const TTL_SECONDS = 3_600;

const toGaios = async (address: string): Promise<Connection> => {
  const client = await connect(address, { token: TOKEN, timeoutMs: 60_000 });
  const [map, locks] = [new ReplicatedMap(client), new Locks(client)];
  return {
    set: (key, value) => map.set(key, value),
    get: (key) => map.get(key),
    lock: async (name) => {
      const lock = await locks.acquire(name, { ttlMs: TTL_SECONDS * 1000 });
      return () => lock.release();
    },
    watch: async (prefix, changed) => {
      const { cursor } = await map.range(prefix);
      // A failure ends the process, and with it the run.
      void (async () => {
        for await (const { event } of map.watch(prefix, { after: cursor })) changed(event.key);
      })();
    },
  };
};

const toEtcd = (url: string): Promise<Connection> => {
  const etcd = new EtcdClient(url);
  const leased = new Set<number>();
  return Promise.resolve({
    set: (key, value) => etcd.put(key, value),
    get: (key) => etcd.get(key),
    lock: async (name, caller) => {
      // Callers with the same lease would share the lock. Each gets its own during the warm-up.
      if (!leased.has(caller)) await etcd.grantLease(caller + 1, TTL_SECONDS);
      leased.add(caller);
      return etcd.lock(name, caller + 1);
    },
    watch: (prefix, changed) => etcd.watch(prefix, changed),
  });
};

export const connectors = { Gaios: toGaios, etcd: toEtcd };
export type System = keyof typeof connectors;
