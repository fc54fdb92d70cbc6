/** What the simulator's runs are too short for: the hour for which a group keeps a request id. */

import { CLIENTS_MAX } from '@gaios/core';
import { NO_BYTES, StateMachine } from '@gaios/sm-base';
import type { TestCluster } from '@gaios/testkit/cluster';
import { expectEqual, onCluster } from '../harness/probe.ts';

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
export const silenceClients = async (cluster: TestCluster, prefix = 'other'): Promise<void> => {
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

export const requestIdProbes = { requestIdsHour } as const;
