/** What the simulator's machines never do: report the failure of a load by its result, as code from phxpaxos does. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { SnapshotStateMachine, StateMachine, type CheckpointFiles, type Snapshot } from '@gaios/sm-base';
import { endOf, expectEqual, onCluster } from '../harness/probe.ts';

/** The state of both machines. Its first loads lose the count, and return one of `failures` each. */
class Count {
  count = 0;
  readonly #failures: unknown[];

  constructor(failures: unknown[]) {
    this.#failures = failures;
  }

  /** The types allow no result, but plain JavaScript does. */
  load(count: number): void {
    this.count = this.#failures.length > 0 ? 0 : count;
    return this.#failures.shift() as void;
  }
}

class InSnapshot extends SnapshotStateMachine {
  readonly smId = 1;
  readonly #state: Count;

  constructor(state: Count) {
    super();
    this.#state = state;
  }

  execute(): void {
    this.#state.count++;
  }

  override query(): number {
    return this.#state.count;
  }

  beginSnapshot(): Snapshot {
    const copy = Buffer.from(`${this.#state.count}`);
    async function* bytes(): AsyncGenerator<Uint8Array> {
      yield await Promise.resolve(copy);
    }
    return { bytes: bytes(), abort: () => {} };
  }

  async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    return this.#state.load((await json(bytes)) as number);
  }
}

class InFile extends StateMachine<void> {
  readonly smId = 1;
  readonly #state: Count;
  readonly #directory: string;
  #instanceId = 0;

  constructor(state: Count, directory: string) {
    super();
    this.#state = state;
    this.#directory = directory;
  }

  execute(): void {
    this.#state.count++;
  }

  override query(): number {
    return this.#state.count;
  }

  override getCheckpointInstanceId(): number {
    return this.#instanceId;
  }

  override lockCheckpointState(_groupIdx: number, executedUpTo = 0): void {
    writeFileSync(join(this.#directory, 'count'), `${this.#state.count}`);
    this.#instanceId = executedUpTo;
  }

  override getCheckpointState(): CheckpointFiles {
    return { directory: this.#directory, files: ['count'] };
  }

  override loadCheckpointState(
    _groupIdx: number,
    directory: string,
    _files: unknown,
    instanceId: number,
  ): void {
    this.#instanceId = instanceId;
    return this.#state.load(Number(readFileSync(join(directory, 'count'), 'utf8')));
  }
}

/** A node restarts, and the first load of its checkpoint fails. */
const restartWith = (failure: unknown, make: (state: Count) => StateMachine): Promise<void> => {
  const failures: unknown[] = [];
  return onCluster({ voters: 1, stateMachines: () => [make(new Count(failures))] }, async (cluster) => {
    await cluster.complete(cluster.node(1).propose(0, Uint8Array.of(1), 1));
    await cluster.complete(cluster.node(1).checkpoint(0));
    await cluster.stop(1);
    failures.push(failure);
    await cluster.complete(cluster.boot(1));
    await cluster.advance(5_000);
    const count = await endOf(
      async () => (await cluster.complete(cluster.node(1).read(0, 1, undefined))).result,
    );
    expectEqual(
      `the count and the failures left after a load returned ${String(failure)}`,
      [count, failures],
      [1, []],
    );
  });
};

const failedLoads = async (): Promise<void> => {
  const directory = mkdtempSync(join(tmpdir(), 'gaios-probe-'));
  try {
    for (const failure of [false, -1]) {
      await restartWith(failure, (state) => new InSnapshot(state));
      await restartWith(failure, (state) => new InFile(state, directory));
    }
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
};

export const loadProbes = { failedLoads } as const;
