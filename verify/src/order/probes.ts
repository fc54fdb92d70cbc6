/** The situations that the workload `order` reaches only by luck. */

import type { TestClusterOptions } from '@gaios/testkit-base/cluster/internal';
import type { TestCluster } from '../link/typed-link.ts';
import { expectEqual, onCluster } from '../harness/probe.ts';
import { FIRST_LEDGER, machinesOf, ON_BYTES, SECOND_LEDGER } from './machines.ts';
import type { Ledger } from './payer.ts';

const VALUES = 40;
const COST_MS = 100;

/** Runs a probe on the machines of the workload. `executed` has the ids in the order in which they have first run. */
const onLedgers = (
  { costMs = 0, ...options }: TestClusterOptions & { readonly costMs?: number },
  probe: (cluster: TestCluster, executed: ReadonlySet<string>) => Promise<void>,
): Promise<void> => {
  const executed = new Set<string>();
  let running!: TestCluster;
  const witness = { executed: (id: string) => void executed.add(id), clock: () => running.clock, costMs };
  return onCluster({ ...options, stateMachines: () => machinesOf(witness) }, (cluster) => {
    running = cluster;
    return probe(cluster, executed);
  });
};

export const orderProbes = {
  /** A node's own handle cancels a command that its replica has not sent yet. Another lane calls at the same time. */
  cancellationBeforeSending: (): Promise<void> =>
    onLedgers({}, async (cluster, executed) => {
      const node = cluster.node(3);
      const [first, second, other] = [
        node.machine(FIRST_LEDGER),
        node.machine(SECOND_LEDGER),
        node.machine(SECOND_LEDGER, { lane: 'other' }),
      ] as unknown as [Ledger, Ledger, Ledger];
      for (const [at, ledger] of [first, second, other].entries())
        await cluster.complete(ledger.pay(`opening ${at}`, {}));
      cluster.partition([[3], [1, 2]]);
      await cluster.advance(5_000);
      const leaving = new AbortController();
      const patient = { timeoutMs: 60_000 };
      const calls = Promise.allSettled([
        first.pay('cancelled', { ...patient, signal: leaving.signal }),
        first.pay('own earlier', patient),
        other.pay('other', patient),
        second.pay('own later', patient),
      ]);
      await cluster.advance(100);
      leaving.abort();
      await cluster.advance(100);
      cluster.heal();
      await cluster.complete(calls);
      const own = [...executed].filter((id) => id.startsWith('own'));
      expectEqual('the order of the commands', own, ['own earlier', 'own later']);
      expectEqual('what else has run', [executed.has('cancelled'), executed.has('other')], [false, true]);
    }),

  /** A client and the leader's own handles call two machines in the same turns, while an import of the leader is paced. */
  commandsBesideImport: (): Promise<void> =>
    onLedgers({ clients: {} }, async (cluster, executed) => {
      const leader = cluster.leaderOf(0) ?? cluster.node(1);
      const client = await cluster.connect({ via: [leader.nodeId] });
      const own = [leader.machine(FIRST_LEDGER), leader.machine(SECOND_LEDGER)] as unknown as Ledger[];
      const remote = [client.machine(FIRST_LEDGER), client.machine(SECOND_LEDGER)] as unknown as Ledger[];
      for (const ledger of [...own, ...remote]) await cluster.complete(ledger.pay('opening', {}));
      cluster.network.setBehaviour({ delayMs: [5, 5] });
      cluster.clientNetwork.delayMs = [1, 1];
      const called: string[] = [];
      const calls: Promise<unknown>[] = [];
      const pay = (caller: string, ledgers: readonly Ledger[], at: number): void => {
        const id = `${caller} ${called.length}`;
        called.push(id);
        calls.push((ledgers[at % ledgers.length] as Ledger).pay(id, {}));
      };
      for (let count = 0; count < 8; count++) calls.push(leader.propose(0, Buffer.alloc(500_000), ON_BYTES));
      for (let step = 0; step < 24; step++) {
        // That is when the client's command arrives. In half of the steps, both commands are for the same machine.
        const payThen = (): void =>
          void cluster.clock.setTimer(1, () => pay('own', own, Math.floor(step / 2)));
        const isOwnFirst = step % 3 === 1;
        if (isOwnFirst) payThen();
        pay('remote', remote, step);
        await cluster.advance(0);
        if (!isOwnFirst) payThen();
        await cluster.advance(2);
      }
      await cluster.complete(Promise.all(calls));
      for (const caller of ['own', 'remote']) {
        const ofCaller = (ids: Iterable<string>): string[] => [...ids].filter((id) => id.startsWith(caller));
        expectEqual('the order of the commands', ofCaller(executed), ofCaller(called));
      }
    }),

  /** The caller cancels its values, and then calls another machine through another node, as if it released a lock. */
  commandAfterLostCancellation: (): Promise<void> =>
    onLedgers({ clients: { expose: [ON_BYTES] }, costMs: COST_MS }, async (cluster, executed) => {
      const leader = cluster.leaderOf(0)?.nodeId ?? 1;
      const client = await cluster.connect({ via: [leader] });
      const payments = client.stateMachine(ON_BYTES);
      const ledger = client.machine(FIRST_LEDGER) as unknown as Ledger;
      await cluster.complete(ledger.pay('first', {}));
      const leaving = new AbortController();
      const propose = (name: string): void => {
        for (let count = 0; count < VALUES; count++)
          payments
            .propose(Buffer.from(`${name} ${count}`), { timeoutMs: 60_000, signal: leaving.signal })
            .catch(() => {});
      };
      propose('early');
      // Once the node knows what the values cost, it keeps the next ones in the admission queue.
      await cluster.advance(0.8 * VALUES * COST_MS);
      propose('late');
      await cluster.advance(COST_MS);
      cluster.clientNetwork.block(leader);
      leaving.abort();
      await cluster.complete(ledger.pay('release', {}));
      await cluster.advance(2 * VALUES * COST_MS);
      expectEqual('the last command', [...executed].at(-1), 'release');
      expectEqual('whether the last value was dropped', executed.has(`late ${VALUES - 1}`), false);
    }),
};
