/** What the simulator does not reach of the handles for machines on bytes: the end of sessions, and what they leave. */

import { ByteSessions } from '@gaios/services/internal';
import { StateMachine } from '@gaios/sm-base';
import type { TestCluster } from '../link/typed-link.ts';
import { expectEqual, onCluster } from '../harness/probe.ts';
import { leftInMemory } from '../leftovers/inside.ts';
import { silenceClients } from '../request-ids/probes.ts';

const [ONE, NOTHING] = [Uint8Array.of(1), Uint8Array.of(0)];
const RESULT_BYTES = 50_000;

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

/** Its results are large. */
class Echo extends StateMachine<string> {
  readonly smId = 1;

  execute([letter = 0]: Uint8Array): string {
    return String.fromCharCode(letter).repeat(RESULT_BYTES);
  }
}

/** Lets the next session open without an entry, as Gaios 0.12.0 did while a member was down. */
const openOnceWithoutEntry = (cluster: TestCluster): void => {
  const { prototype } = ByteSessions;
  const original = Object.getOwnPropertyDescriptor(prototype, 'open')!;
  prototype.open = () => {
    Object.defineProperty(prototype, 'open', original);
    const { gid, executedUpTo } = cluster.node(1).status().groups[0]!;
    return Promise.resolve({ gid, id: executedUpTo.toString(16).padStart(12, '0').padEnd(32, 'a') });
  };
};

/** A command is executed and its answer is lost. Its repeat arrives after `forget` has made the group forget its session. */
const repeatAfter = (
  isOldSession: boolean,
  forget: (cluster: TestCluster) => Promise<void>,
): Promise<void> => {
  const sum = new Sum();
  const stateMachines = (_: number, nodeId: number): Sum[] => [nodeId === 1 ? sum : new Sum()];
  const options = { voters: 1, stateMachines, clients: { expose: [1] } };
  return onCluster(options, async (cluster) => {
    if (isOldSession) openOnceWithoutEntry(cluster);
    const handle = (await cluster.connect({ via: [1] })).stateMachine(1);
    await cluster.complete(handle.propose(NOTHING));
    const end = handle.propose(ONE, { timeoutMs: 7_200_000 }).catch(({ code, outcome }) => [code, outcome]);
    await cluster.until('the command is executed', () => sum.sum === 1);
    cluster.clientNetwork.block(1);
    cluster.clientNetwork.reset(1);
    await forget(cluster);
    cluster.clientNetwork.heal();
    expectEqual('the end of the repeat', await cluster.complete(end), ['SESSION_EXPIRED', 'unknown']);
    expectEqual('the sum after one more command', await cluster.complete(handle.propose(ONE)), 2);
  });
};

/** A session of an earlier release is outside the table. Other clients displace that session, and its hour passes. */
const forgottenSession = (): Promise<void> =>
  repeatAfter(true, async (cluster) => {
    await silenceClients(cluster);
    await cluster.advance(62 * 60_000);
  });

/** The node's clock is two hours ahead after a restart, so the next session that opens ends the old one. */
const expiredSession = (): Promise<void> =>
  repeatAfter(false, async (cluster) => {
    await cluster.stop(1);
    const clock = cluster.clock.view({ wallOffsetMs: 7_200_000 });
    const node = await cluster.complete(
      cluster.boot(1, { ports: { clock }, stateMachines: () => [new Sum()] }),
    );
    await cluster.complete(node.stateMachine(1).propose(NOTHING));
  });

/** One client stays and awaits each call. The others close. */
const keptResults = (): Promise<void> =>
  onCluster({ voters: 1, stateMachines: () => [new Echo()], clients: { expose: [1] } }, async (cluster) => {
    const staying = (await cluster.connect()).stateMachine(1);
    for (let count = 0; count < 10; count++) {
      const client = await cluster.connect();
      await cluster.complete(Promise.all([staying.propose(ONE), client.stateMachine(1).propose(ONE)]));
      await cluster.complete(client.close());
    }
    const left = leftInMemory(cluster.node(1), []).map(({ what }) => what);
    expectEqual(
      'the large tables',
      left.filter((what) => what.includes(' bytes ')),
      [],
    );
  });

export const byteProbes = { forgottenSession, expiredSession, keptResults } as const;
