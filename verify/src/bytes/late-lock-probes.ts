/** What the simulator's machines seldom do: give files that contain later instances than the checkpoint of their group. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import {
  SnapshotStateMachine,
  StateMachine,
  type CheckpointFiles,
  type ExecuteContext,
  type Snapshot,
} from '@gaios/sm-base';
import { expectEqual, onCluster } from '../harness/probe.ts';

class InSnapshot extends SnapshotStateMachine {
  readonly smId = 1;
  #count = 0;

  execute(): number {
    return ++this.#count;
  }

  beginSnapshot(): Snapshot {
    const copy = Buffer.from(`${this.#count}`);
    async function* bytes(): AsyncGenerator<Uint8Array> {
      yield await Promise.resolve(copy);
    }
    return { bytes: bytes(), abort: () => {} };
  }

  async loadSnapshot(_groupIdx: number, pieces: AsyncIterable<Uint8Array>): Promise<void> {
    this.#count = Number(await text(pieces));
  }
}

/** Gets its lock only when `locking` has resolved, and then writes the state that it has by then. */
class LockedLate extends StateMachine<number> {
  readonly smId = 2;
  readonly #directory: string;
  readonly #locking: Promise<void>;
  #count = 0;
  #executedAt = 0;
  #writtenAt = 0;

  constructor(directory: string, locking: Promise<void>) {
    super();
    this.#directory = directory;
    this.#locking = locking;
  }

  execute(_value: Uint8Array, { instanceId }: ExecuteContext): number {
    this.#executedAt = instanceId;
    return ++this.#count;
  }

  override getCheckpointInstanceId(): number {
    return this.#writtenAt;
  }

  override async lockCheckpointState(): Promise<void> {
    await this.#locking;
    writeFileSync(join(this.#directory, 'count'), `${this.#count}`);
    this.#writtenAt = this.#executedAt;
  }

  override getCheckpointState(): CheckpointFiles {
    return { directory: this.#directory, files: ['count'] };
  }

  override loadCheckpointState(_groupIdx: number, directory: string, _files: unknown, at: number): void {
    this.#count = Number(readFileSync(join(directory, 'count'), 'utf8'));
    this.#executedAt = this.#writtenAt = at;
  }
}

/** Both machines execute operations while the checkpoint is made. After a restart, each has them exactly once. */
const lateLock = async (): Promise<void> => {
  const directory = mkdtempSync(join(tmpdir(), 'gaios-late-lock-'));
  let lock = (): void => {};
  const locking = new Promise<void>((resolve) => (lock = resolve));
  const stateMachines = (): StateMachine[] => [new InSnapshot(), new LockedLate(directory, locking)];
  try {
    await onCluster({ voters: 1, stateMachines }, async (cluster) => {
      const countBoth = async (): Promise<unknown[]> => {
        const counts: unknown[] = [];
        for (const smId of [1, 2])
          counts.push((await cluster.complete(cluster.node(1).propose(0, Uint8Array.of(1), smId))).result);
        return counts;
      };
      await countBoth();
      const checkpoint = cluster.node(1).checkpoint(0);
      await cluster.advance(50);
      const { instanceId: laterId } = await cluster.complete(cluster.node(1).propose(0, Uint8Array.of(1), 1));
      await countBoth();
      lock();
      const { instanceId } = await cluster.complete(checkpoint);
      expectEqual('whether the checkpoint ends before what its snapshot lacks', instanceId < laterId, true);
      await cluster.stop(1);
      await cluster.complete(cluster.boot(1));
      expectEqual('the counts after a restart from a checkpoint with a late lock', await countBoth(), [4, 3]);
    });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
};

export const lateLockProbes = { lateLock } as const;
