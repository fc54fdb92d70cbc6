/** What a `SqliteStateMachine` reads of an INTEGER that a number cannot hold, across an upgrade. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ExecuteContext, QueryContext } from '@gaios/sm-base';
import { SqliteStateMachine, type MachineDatabase } from '@gaios/sm-sqlite-base';
import { TestCluster } from '../link/typed-link.ts';
import { keepClusterVersion } from '../harness/last-release.ts';
import { expectEqual } from '../harness/probe.ts';

const ID = 2n ** 53n + 1n;
const SELECT_ID = `SELECT ${ID}`;

class Ids extends SqliteStateMachine<void> {
  readonly smId = 1;
  readonly migrations = ['CREATE TABLE seen (ids TEXT)'];

  /** `read` reaches the database by another way. */
  protected apply(database: MachineDatabase, _: Uint8Array, { groupIdx }: ExecuteContext): void {
    const ids = [database.value(SELECT_ID), this.read(groupIdx, (reads) => reads.value(SELECT_ID))];
    database.run('INSERT INTO seen VALUES (?)', ids.join());
  }

  override query(_: unknown, { groupIdx }: QueryContext): unknown {
    return this.read(groupIdx, (database) => database.all('SELECT ids FROM seen').map((row) => row['ids']));
  }
}

const largeIntegers = async (): Promise<void> => {
  const root = mkdtempSync(join(tmpdir(), 'gaios-probe-'));
  const machines: Ids[] = [];
  const cluster = new TestCluster({
    // Each start gets an empty database, and so executes the whole log.
    stateMachines: () => {
      machines.push(new Ids({ directory: join(root, `${machines.length}`) }));
      return machines.slice(-1);
    },
  });
  const propose = (): Promise<unknown> => cluster.complete(cluster.node(1).propose(0, Uint8Array.of(1), 1));
  const upgrade = keepClusterVersion(1);
  try {
    await cluster.startAll();
    await propose();
    upgrade();
    await cluster.until('the upgrade', () => cluster.node(1).status().groups[0]?.clusterVersion === 3);
    await propose();
    await cluster.restart(2);
    const expected = [Number(ID), ID].map((id) => `${id},${id}`);
    for (const node of cluster.nodes) {
      const { result } = await cluster.complete(node.read(0, 1, undefined));
      expectEqual(`the ids on node ${node.nodeId}`, result, expected);
    }
  } finally {
    upgrade();
    await cluster.close();
    for (const machine of machines) machine.close();
    rmSync(root, { recursive: true, force: true });
  }
};

export const integerProbes = { largeIntegers } as const;
