/** Rules of checking checkpoints, each with one fixed schedule. The machine only pretends to have files that can be damaged. */

import { EXAMINER, type Examiner } from '@gaios/sm-base/internal';
import { SnapshotStateMachine, type Snapshot } from 'gaios';
import { endOf, expectEqual, Stage } from '../harness/probe.ts';

class Examined extends SnapshotStateMachine<void> {
  readonly smId = 1;
  /** What the examination of a checkpoint comes to. */
  verdict: Promise<string | undefined> = Promise.resolve(undefined);
  examinations = 0;

  execute(): void {}

  override beginSnapshot(): Snapshot {
    // oxlint-disable-next-line typescript/require-await -- readers expect an async iterable
    async function* bytes(): AsyncGenerator<Uint8Array> {
      yield Uint8Array.of(1);
    }
    return { bytes: bytes(), abort: () => {} };
  }

  override async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    for await (const piece of bytes) void piece;
  }

  [EXAMINER](): Examiner {
    return {
      open: () => undefined,
      watch: () => {},
      examine: () => Promise.resolve(undefined),
      examineCheckpoint: () => {
        this.examinations++;
        return this.verdict;
      },
    };
  }
}

class Checks extends Stage<Examined> {
  get first(): Examined {
    return this.machines.get(1) as Examined;
  }

  /** Node 1 executes an operation, and makes a checkpoint. */
  async checkpoint(): Promise<{ readonly id: string; readonly instanceId: number }> {
    const node = this.cluster.node(1);
    await this.cluster.complete(node.propose(0, Uint8Array.of(1), 1));
    const made = await this.cluster.complete(node.checkpoint(0));
    await this.cluster.advance(3_000);
    return made;
  }
}

const TUNING = { checkpointRestMs: 0, holdLogCount: 0, cleanSettleMs: 0, cleanLagMax: 0 };

const staged = (voters: number, probe: (stage: Checks) => Promise<void>) => (): Promise<void> =>
  new Checks().run(() => new Examined(), { voters, node: { tuning: TUNING } }, probe);

export const damageProbes = {
  equalCheckpoints: staged(3, async (stage) => {
    await stage.checkpoint();
    expectEqual('the examinations of a checkpoint that others have, too', stage.first.examinations, 0);
  }),

  checkpointAlone: staged(1, async (stage) => {
    stage.first.verdict = Promise.resolve('a page is garbage');
    const { id } = await stage.checkpoint();
    const node = stage.cluster.node(1);
    expectEqual(
      'the damaged checkpoint',
      await endOf(() => node.verifyCheckpoint(0, id)),
      'CHECKPOINT_NOT_FOUND',
    );
  }),

  uncheckedCheckpoint: staged(3, async (stage) => {
    const { cluster } = stage;
    await cluster.stop(3);
    const checked = await stage.checkpoint();
    // Node 2 makes no further one, so node 1 has to examine its own. That never ends.
    Object.assign(stage.machines.get(2) as Examined, { beginSnapshot: () => undefined });
    stage.first.verdict = new Promise(() => {});
    await stage.checkpoint();
    await cluster.advance(15_000);
    expectEqual('the start of the log', cluster.node(1).getMinChosenInstanceId(0), checked.instanceId + 1);
    await cluster.stop(2);
    const sent: string[] = [];
    cluster.node(1).on('checkpointSent', ({ id }) => sent.push(id));
    await cluster.complete(cluster.boot(3));
    await cluster.until('a checkpoint is sent', () => sent.length > 0);
    expectEqual('the checkpoints that were sent', sent, [checked.id]);
  }),
} as const;
