/** What callers are told while the nodes of a cluster have different versions, of SQLite or of Gaios. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isRejection } from '@gaios/handles/internal';
import {
  isRejectionError,
  reject,
  StrictMachine,
  StrictSqliteMachine,
  TestCluster,
} from '../link/typed-link.ts';
import { decodePayload, encodePayload } from '@gaios/proto';
import { SMCtx } from '@gaios/sm-base';
import { SqliteStateMachine, type MachineDatabase } from '@gaios/sm-sqlite-base';
import type { MemoryNetwork } from '@gaios/testkit-base';
import { keepClusterVersion } from '../harness/last-release.ts';
import { endOf, expectEqual } from '../harness/probe.ts';

/** The node whose SQLite is another. Its `due` stands for SQL on which the versions disagree. */
const NEWER = 3;

class Bills extends StrictSqliteMachine {
  static readonly smId = 1;
  static readonly nodeIds = new WeakMap<object, number>();
  readonly migrations = ['CREATE TABLE bills (cents INTEGER)'];
  add = this.command(() => this.database.run('INSERT INTO bills VALUES (1)').changes);
  fail = this.command(() => this.database.run('INSERT INTO missing VALUES (1)').changes);
  due = this.command(() => Bills.nodeIds.get(this) === NEWER);
}

class Dates extends SqliteStateMachine {
  readonly smId = 2;
  readonly migrations = [];
  nodeId = 0;

  protected apply(_: MachineDatabase, [kind]: Uint8Array): unknown {
    return [1, new Date(0), this.nodeId === NEWER][kind!];
  }
}

/** One process has only one SQLite, so the heartbeats between the two sides are made to name another. */
const giveAnotherSqlite = (network: MemoryNetwork): void => {
  const carry = network.carry.bind(network);
  network.carry = (transport, to, sent) => {
    const decoded = [to, transport.self?.nodeId].includes(NEWER) ? decodePayload(sent.payload) : undefined;
    if (decoded?.kind !== 'pair' || decoded.message.kind !== 'Heartbeat') return carry(transport, to, sent);
    const message = { ...decoded.message, sqliteVersion: decoded.message.sqliteVersion! + 1 };
    return carry(transport, to, { ...sent, payload: encodePayload({ kind: 'pair', message }) });
  };
};

const mixedSqlite = async (): Promise<void> => {
  const root = mkdtempSync(join(tmpdir(), 'gaios-probe-'));
  const machines: { close(): void }[] = [];
  const cluster = new TestCluster({
    // No comparison is in time to stop the node that differs.
    node: { tuning: { compareIntervalMs: 600_000 } },
    stateMachines: (_, nodeId) => {
      const options = (name: string): { directory: string } => ({
        directory: join(root, `${name}-${nodeId}`),
      });
      const own = [
        new Bills(options('bills')),
        Object.assign(new Dates(options('dates')), { nodeId }),
      ] as const;
      Bills.nodeIds.set(own[0], nodeId);
      machines.push(...own);
      return [...own];
    },
  });
  const run = (call: Promise<unknown>): Promise<unknown> => endOf(() => cluster.complete(call));
  const propose = (nodeId: number, kind: number): Promise<unknown> =>
    run(
      cluster
        .node(nodeId)
        .propose(0, Uint8Array.of(kind), 2)
        .then(({ result }) => String(result !== undefined)),
    );
  giveAnotherSqlite(cluster.network);
  try {
    await cluster.startAll();
    await cluster.waitForLeaders();
    for (const node of cluster.nodes) {
      const bills = node.machine(Bills);
      const ends = [
        await run(bills.add()),
        await run(bills.fail()),
        await propose(node.nodeId, 0),
        await propose(node.nodeId, 1),
      ];
      expectEqual(`calls with equal results, on node ${node.nodeId}`, ends, [
        1,
        'COMMAND_FAILED',
        'true',
        'true',
      ]);
    }
    const ends = (nodeId: number): Promise<unknown[]> =>
      Promise.all([
        endOf(() => cluster.node(nodeId).machine(Bills).due()),
        endOf(() =>
          cluster
            .node(nodeId)
            .propose(0, Uint8Array.of(2), new SMCtx(2, {}))
            .then(({ result }) => result),
        ),
      ]);
    const [ofMajority, ofMinority] = await cluster.complete(Promise.all([ends(1), ends(NEWER)]));
    expectEqual('results that the majority has', ofMajority, [false, false]);
    expectEqual('results that only one node has', ofMinority, ['NOT_CONFIRMED', 'NOT_CONFIRMED']);
  } finally {
    await cluster.close();
    for (const machine of machines) machine.close();
    rmSync(root, { recursive: true, force: true });
  }
};

class Till extends StrictMachine {
  static readonly smId = 1;
  override state = {};
  refuse = this.command(() => {
    // oxlint-disable-next-line typescript/only-throw-error
    throw reject('NO');
  });
}

/** The reply is a part of the state, so an entry of cluster version 1 must keep the reply that it had. */
const thrownRejections = async (): Promise<void> => {
  const cluster = new TestCluster({ stateMachines: () => [new Till()] });
  const refuse = (): Promise<unknown> =>
    cluster.complete(
      (cluster.node(1).machine(Till).refuse() as Promise<unknown>).then(
        (result) => isRejection(result) && 'returned',
        (error) => isRejectionError(error) && 'thrown',
      ),
    );
  const upgrade = keepClusterVersion(1);
  try {
    await cluster.startAll();
    const before = await refuse();
    upgrade();
    await cluster.until('the upgrade', () => cluster.node(1).status().groups[0]?.clusterVersion === 3);
    expectEqual(
      'a thrown rejection before and after the upgrade',
      [before, await refuse()],
      ['returned', 'thrown'],
    );
  } finally {
    upgrade();
    await cluster.close();
  }
};

export const mixedProbes = { mixedSqlite, thrownRejections } as const;
