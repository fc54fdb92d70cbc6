/** A follower is copying its store for a checkpoint when it falls behind, and needs one of the others. */

import { StateMachine, type CheckpointFiles } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';
import { checkOverlaps } from '@gaios/testkit-base/internal';

class Store extends StateMachine {
  readonly smId = 1;
  /** Makes a copy, and resolves when that is done. */
  copy = (): Promise<void> => Promise.resolve();
  #instanceId = 0;

  execute(): void {}

  override getCheckpointInstanceId(): number {
    return this.#instanceId;
  }

  override async lockCheckpointState(_groupIdx: number, executedUpTo = 0): Promise<void> {
    this.#instanceId = executedUpTo;
    await this.copy();
  }

  override getCheckpointState(): CheckpointFiles {
    return { directory: '.', files: [] };
  }

  override unlockCheckpointState(): void {}

  override loadCheckpointState(_groupIdx: number, _from: string, _files: unknown, instanceId: number): void {
    this.#instanceId = instanceId;
  }
}

export const loadDuringCopy = async (): Promise<void> => {
  const violations: Error[] = [];
  let endCopy: (() => void) | undefined;
  const cluster = await TestCluster.start({
    stateMachines: (_groupIdx, nodeId) => {
      const store = new Store();
      if (nodeId === 3) store.copy = () => new Promise((resolve) => (endCopy = resolve));
      checkOverlaps(store, (violation) => violations.push(violation));
      return [store];
    },
    node: { tuning: { holdLogCount: 0, cleanSettleMs: 0, cleanLagMax: 0 } },
  });
  const writeAndCut = async (): Promise<void> => {
    const { instanceId } = await cluster.complete(cluster.node(1).propose(0, Uint8Array.of(1), 1));
    await cluster.complete(cluster.node(1).checkpoint(0));
    const isCut = (nodeId: number): boolean => cluster.node(nodeId).getMinChosenInstanceId(0) > instanceId;
    await cluster.until('the log is cut', () => isCut(1) && isCut(2));
  };
  await writeAndCut();
  await cluster.until('node 3 copies', () => endCopy !== undefined);
  cluster.partition([[1, 2], [3]]);
  await writeAndCut();
  cluster.heal();
  const isInstalling = (): boolean =>
    cluster.node(3).status().groups[0]?.checkpoints?.receiving === 'installing';
  await cluster.until('the checkpoint has arrived', () => isInstalling() || violations.length > 0);
  await cluster.advance(1_000);
  endCopy?.();
  await cluster.waitForConvergence();
  await cluster.close();
  if (violations[0] !== undefined) throw violations[0];
};
