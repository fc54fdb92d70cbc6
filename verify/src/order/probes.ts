/** The cancellations that the workload `order` reaches only by luck. */

import type { TestCluster } from '@gaios/testkit/cluster';
import { expectEqual, onCluster } from '../harness/probe.ts';
import { FIRST_LEDGER, machinesOf, ON_BYTES, SECOND_LEDGER } from './machines.ts';
import type { Ledger } from './payer.ts';

const VALUES = 40;
const COST_MS = 100;

export const orderProbes = {
  /** A node's own handle cancels a command that its replica has not sent yet. Another lane calls at the same time. */
  cancellationBeforeSending: (): Promise<void> => {
    const executed = new Set<string>();
    let running!: TestCluster;
    const witness = {
      executed: (id: string) => void executed.add(id),
      clock: () => running.clock,
      costMs: 0,
    };
    return onCluster({ stateMachines: () => machinesOf(witness) }, async (cluster) => {
      running = cluster;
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
    });
  },

  /** The caller cancels its values, and then calls another machine through another node, as if it released a lock. */
  commandAfterLostCancellation: (): Promise<void> => {
    const executed = new Set<string>();
    let running!: TestCluster;
    const witness = {
      executed: (id: string) => void executed.add(id),
      clock: () => running.clock,
      costMs: COST_MS,
    };
    return onCluster(
      { clients: { expose: [ON_BYTES] }, stateMachines: () => machinesOf(witness) },
      async (cluster) => {
        running = cluster;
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
        // Once the node knows what the values cost, it keeps the next ones in the line.
        await cluster.advance(0.8 * VALUES * COST_MS);
        propose('late');
        await cluster.advance(COST_MS);
        cluster.clientNetwork.block(leader);
        leaving.abort();
        await cluster.complete(ledger.pay('release', {}));
        await cluster.advance(2 * VALUES * COST_MS);
        expectEqual('the last command', [...executed].at(-1), 'release');
        expectEqual('whether the last value was dropped', executed.has(`late ${VALUES - 1}`), false);
      },
    );
  },
};
