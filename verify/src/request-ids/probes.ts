/** What the simulator's runs are too short for: the hour for which a group keeps a request id, and its limit of clients. */

import { CLIENTS_MAX } from '@gaios/core';
import { NO_BYTES, StateMachine } from '@gaios/sm-base';
import type { BaseCluster } from '@gaios/testkit-base/cluster/internal';
import type { Node } from 'gaios/engine';
import { expectEqual, onCluster } from '../harness/probe.ts';
import { privateFieldsOf } from '../leftovers/private-fields.ts';

const [MINUTE_MS, DAY_MS] = [60_000, 86_400_000];
const STEP = 1_000;

class Count extends StateMachine<number> {
  readonly smId = 1;
  count = 0;

  execute(): number {
    return ++this.count;
  }
}

/** Lets so many new clients call that all earlier ones are silent. */
export const silenceClients = async (cluster: BaseCluster, prefix = 'other'): Promise<void> => {
  for (let first = 0; first < CLIENTS_MAX; first += STEP) {
    const others = Array.from({ length: STEP }, (_, at) =>
      cluster.nodes[0]!.propose(0, NO_BYTES, 0, {
        requestId: { clientId: `${prefix} ${first + at}`, number: 1 },
      }),
    );
    await cluster.complete(Promise.all(others));
  }
};

/** The clock of the only voter jumps a day ahead. The request id lasts for an hour of true time all the same, and then goes. */
const requestIdsHour = (): Promise<void> =>
  onCluster({ voters: 1, stateMachines: () => [new Count()] }, async (cluster) => {
    const requestId = { clientId: 'first', number: 1 };
    const repeat = async (): Promise<unknown> =>
      (await cluster.complete(cluster.node(1).propose(0, NO_BYTES, 1, { requestId }))).result;
    await repeat();
    await silenceClients(cluster);
    await cluster.stop(1);
    const clock = cluster.clock.view({ wallOffsetMs: DAY_MS });
    await cluster.complete(cluster.boot(1, { ports: { clock } }));
    await cluster.advance(60 * MINUTE_MS);
    expectEqual('the result of a repeat after an hour', await repeat(), 1);
    await cluster.advance(2 * MINUTE_MS);
    const { state } = await cluster.complete(cluster.node(1).outcome(0, requestId));
    expectEqual('the outcome two minutes later', state, 'expired');
  });

/** What the next probe uses of the engine's `RequestTable`. */
interface RequestTable {
  readonly recent: { state(): unknown };
  record(clientId: string, result: object, place: { clusterVersion: number; nowMs: number }): void;
  silentState(): { readonly buckets: readonly Uint8Array[] };
  restore(recent: unknown, silent: object): void;
}

const fieldOf = (object: object, name: string): unknown => new Map(privateFieldsOf(object)).get(name);

const requestTableOf = (node: Node): RequestTable => {
  type Assembly = { runtime: { groups: { at(groupIdx: number): { executor: object } } } };
  const { executor } = (fieldOf(node, '#assembly') as Assembly).runtime.groups.at(0);
  return (fieldOf(executor, '#parts') as { state: { clients: RequestTable } }).state.clients;
};

/**
 * A million calls would take minutes. So the probe writes 999 silent clients into the table, and repeats their records 1,001
 * times. That leaves room for one more, and the next to fall silent is the client `first`.
 */
const requestIdsFull = (): Promise<void> =>
  onCluster({ voters: 1, stateMachines: () => [new Count()] }, async (cluster) => {
    const node = cluster.node(1);
    const table = requestTableOf(node);
    const call = (clientId: string, number = 1): Promise<unknown> =>
      cluster.complete(node.propose(0, NO_BYTES, 1, { requestId: { clientId, number } })).then(
        ({ result }) => result,
        ({ code, outcome }) => `${code}, ${outcome}`,
      );
    const record = (prefix: string, count: number): void => {
      const place = { clusterVersion: 2, nowMs: cluster.clock.wallMs() };
      for (let at = 0; at < count; at++)
        table.record(`${prefix} ${at}`, { number: 1, smId: 0, instanceId: 1, batchIndex: 0 }, place);
    };
    record('silent', 999);
    await call('first');
    record('recent', CLIENTS_MAX - 1);
    const silent = table.silentState();
    const buckets = silent.buckets.map((bucket) => Buffer.alloc(1_001 * bucket.length, bucket));
    table.restore(table.recent.state(), { ...silent, buckets });

    const FULL = 'REQUEST_IDS_FULL, not-executed';
    expectEqual('the last client that has room', await call('last'), 2);
    expectEqual('a new client', await call('new'), FULL);
    expectEqual('the next request of a known client', await call('last', 2), 3);
    await cluster.advance(59 * MINUTE_MS);
    expectEqual('a repeat within the hour', await call('first'), 1);
    expectEqual('a new client within the hour', await call('new'), FULL);
    await cluster.advance(4 * MINUTE_MS);
    expectEqual('a new client after the hour', await call('new'), 4);
  });

export const requestIdProbes = { requestIdsHour, requestIdsFull } as const;
