/** What the simulator does not reach of versions: the steps of a `SqliteStateMachine`. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { QueryContext } from '@gaios/sm-base';
import { SqliteStateMachine, type MachineDatabase } from '@gaios/sm-sqlite-base';
import { endOf, expectEqual, onCluster } from '../harness/probe.ts';

const SEED = 'INSERT INTO prices SELECT 1 + total(amount) FROM prices';

class Prices extends SqliteStateMachine<void> {
  readonly smId = 1;
  readonly migrations: SqliteStateMachine['migrations'] = ['CREATE TABLE prices (amount)'];

  protected apply(database: MachineDatabase): void {
    database.run('INSERT INTO prices VALUES (10)');
  }

  override query(_: unknown, { groupIdx }: QueryContext): unknown {
    return this.read(groupIdx, (database) => database.value('SELECT total(amount) FROM prices'));
  }
}

class WithPlainStep extends Prices {
  override readonly migrations = ['CREATE TABLE prices (amount)', SEED];
}

class WithUniqueIndex extends Prices {
  override readonly migrations = [
    'CREATE TABLE prices (amount)',
    'CREATE UNIQUE INDEX one ON prices (amount)',
  ];
}

class WithVersion extends Prices {
  static readonly version = 2;
  override readonly migrations = ['CREATE TABLE prices (amount)', { version: 2, step: SEED }];
}

/** A step that changes rows is deployed without a version, and then with one, under writes. */
const stepsThatChangeRows = async (): Promise<void> => {
  const root = mkdtempSync(join(tmpdir(), 'gaios-probe-'));
  const machines = new Map<number, Prices>();
  const open = (nodeId: number, Class: typeof Prices, folder = `${nodeId}`): Prices[] => {
    machines.get(nodeId)?.close();
    machines.set(nodeId, new Class({ directory: join(root, folder) }));
    return [machines.get(nodeId)!];
  };
  try {
    await onCluster({ stateMachines: (_, nodeId) => open(nodeId, Prices) }, async (cluster) => {
      const add = (): Promise<unknown> => cluster.complete(cluster.node(1).propose(0, Uint8Array.of(1), 1));
      const sumOn = (nodeId: number): Promise<unknown> =>
        endOf(async () => (await cluster.complete(cluster.node(nodeId).read(0, 1, undefined))).result);
      const deploy = async (nodeId: number, Class: typeof Prices, folder?: string): Promise<unknown> => {
        if (cluster.isRunning(nodeId)) await cluster.stop(nodeId);
        const stateMachines = (): Prices[] => open(nodeId, Class, folder);
        return endOf(async () => void (await cluster.complete(cluster.boot(nodeId, { stateMachines }))));
      };
      await add();
      await sumOn(3);
      expectEqual('the start with a unique index', await deploy(3, WithUniqueIndex), 'MACHINE_SCHEMA_FAILED');
      expectEqual('the start with a plain step', await deploy(3, WithPlainStep), 'MACHINE_SCHEMA_FAILED');
      await deploy(3, WithPlainStep, 'empty');
      await cluster.advance(1_000);
      expectEqual('a read on a new database with that step', await sumOn(3), 'GROUP_STALLED');
      for (const nodeId of [3, 2, 1]) {
        await add();
        await deploy(nodeId, WithVersion);
      }
      await cluster.advance(5_000);
      for (const nodeId of [1, 2, 3]) expectEqual(`the sum on node ${nodeId}`, await sumOn(nodeId), 81);
    });
  } finally {
    for (const machine of machines.values()) machine.close();
    rmSync(root, { recursive: true, force: true });
  }
};

export const stepProbes = { stepsThatChangeRows } as const;
