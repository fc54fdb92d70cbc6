/** Gaios and etcd in three zones, as callers in those zones see them. */

import { connect } from '@gaios/client';
import { startGaiosServers } from '../clients/gaios-servers.ts';
import type { Build } from '../harness/builds.ts';
import { freePorts, TOKEN } from '../harness/work-dir.ts';
import { HttpConnection } from '../http/connection.ts';
import { EtcdClient } from '../peers/etcd-client.ts';
import { startEtcd } from '../peers/etcd.ts';
import type { FromAfar } from '../peers/relay.ts';

export interface Caller {
  write(): Promise<unknown>;
  /** Linearizable. */
  read(): Promise<unknown>;
  close(): unknown;
}

export interface Store {
  /** Calls the node in the leader's zone, or in a follower's, or uses the client library in a follower's zone. */
  connect(place: 'leader' | 'follower' | 'client'): Promise<Caller>;
  stop(): Promise<void>;
}

const [LEADER, FOLLOWER] = [0, 1];

const overHttp = (address: string): Caller => {
  const connection = new HttpConnection(address);
  return {
    write: () => connection.post('/machines/1/add', ''),
    read: () => connection.post('/machines/1/count', ''),
    close: () => connection.close(),
  };
};

const asClient = async (address: string): Promise<Caller> => {
  const client = await connect(address, { token: TOKEN });
  const counter = client.machine(1) as unknown as Record<'add' | 'count', () => Promise<number>>;
  return { write: () => counter.add(), read: () => counter.count(), close: () => client.close() };
};

export const startGaiosStore = async (
  build: Build,
  parentFolder: string,
  fromAfar: FromAfar,
): Promise<Store> => {
  const [adminPort] = await freePorts(1);
  const module = new URL('counter-server.js', import.meta.url);
  const { servers, addresses } = await startGaiosServers(
    build,
    parentFolder,
    module,
    { 'balance-masters': 'true' },
    {
      fromAfar,
      clientsNear: FOLLOWER,
      variablesOf: (at) =>
        at === LEADER ? { GAIOS_ADMIN_ADDRESS: `127.0.0.1:${adminPort}` } : { GAIOS_MASTER_PRIORITY: '0' },
    },
  );
  await servers.until('the first node leads', async () => {
    // In the first election, a node may lead for a moment and then lose to another. After a write, that is over.
    const caller = overHttp(addresses[LEADER]!);
    await caller.write().finally(() => caller.close());
    const metrics = await (await fetch(`http://127.0.0.1:${adminPort}/metrics`)).text();
    return /^gaios_groups_led(\{.*\})? 1$/m.test(metrics);
  });
  return {
    connect: (place) => {
      const address = addresses[place === 'leader' ? LEADER : FOLLOWER]!;
      return place === 'client' ? asClient(address) : Promise.resolve(overHttp(address));
    },
    stop: () => servers.stop(),
  };
};

/** Its client asks whichever member it is connected to. */
export const startEtcdStore = async (
  program: string,
  parentFolder: string,
  fromAfar: FromAfar,
): Promise<Store> => {
  const { servers, leaderUrl, members } = await startEtcd(program, parentFolder, {}, fromAfar);
  const followerUrl = [...members.keys()].find((url) => url !== leaderUrl)!;
  return {
    connect: (place) => {
      const client = new EtcdClient(place === 'leader' ? leaderUrl : followerUrl);
      return Promise.resolve({
        write: () => client.put('count', Uint8Array.of(1)),
        read: () => client.get('count'),
        close: () => client.close(),
      });
    },
    stop: () => servers.stop(),
  };
};
