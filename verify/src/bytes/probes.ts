/** What the simulator does not reach of the handles for machines on bytes: a group that forgets its clients. */

import { CLIENTS_MAX } from '@gaios/core';
import { StateMachine } from '@gaios/sm-base';
import { expectEqual, onCluster } from '../harness/probe.ts';

const [ONE, NOTHING] = [Uint8Array.of(1), Uint8Array.of(0)];
const FLOOD_STEP = 1_000;

class Sum extends StateMachine<number> {
  readonly smId = 1;
  sum = 0;

  execute([added = 0]: Uint8Array): number {
    return (this.sum += added);
  }

  override query(): number {
    return this.sum;
  }
}

/** A command is executed and its answer is lost. Its repeat arrives after so many other clients that its session is forgotten. */
const forgottenSession = (): Promise<void> => {
  const sum = new Sum();
  return onCluster({ voters: 1, stateMachines: () => [sum], clients: { expose: [1] } }, async (cluster) => {
    const node = cluster.node(1);
    const handle = (await cluster.connect()).stateMachine(1);
    await cluster.complete(handle.propose(NOTHING));
    const end = handle.propose(ONE, { timeoutMs: 600_000 }).catch(({ code, outcome }) => [code, outcome]);
    await cluster.until('the command is executed', () => sum.sum === 1);
    cluster.clientNetwork.block(1);
    cluster.clientNetwork.reset(1);
    for (let first = 0; first < CLIENTS_MAX; first += FLOOD_STEP) {
      const others = Array.from({ length: FLOOD_STEP }, (_, at) =>
        node.propose(0, NOTHING, 1, { requestId: { clientId: `${first + at}`, number: 1 } }),
      );
      await cluster.complete(Promise.all(others));
    }
    cluster.clientNetwork.heal();
    expectEqual('the end of the repeat', await cluster.complete(end), ['SESSION_EXPIRED', 'unknown']);
    expectEqual('the sum after one more command', await cluster.complete(handle.propose(ONE)), 2);
  });
};

export const byteProbes = { forgottenSession } as const;
