/** Rules of checking checkpoints, each with one fixed schedule. The machine only pretends to have files that can be damaged. */

import { EXAMINER, type Examiner } from '@gaios/sm-base/internal';
import { SnapshotStateMachine, type Snapshot } from 'gaios/engine';
import { endOf, expectEqual, Stage } from '../harness/probe.ts';

class Examined extends SnapshotStateMachine<void> {
  readonly smId = 1;
  /** What the examination of a checkpoint comes to. */
  verdict: Promise<string | undefined> = Promise.resolve(undefined);
  /** The verdict is for the checkpoints after this instance. */
  soundUpTo = 0;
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
      examineCheckpoint: (_folder, instanceId) => {
        this.examinations++;
        return instanceId > this.soundUpTo ? this.verdict : Promise.resolve(undefined);
      },
    };
  }
}

class Checks extends Stage<Examined> {
  get first(): Examined {
    return this.machines.get(1) as Examined;
  }

  /** Makes the machine of a new process. It finds the checkpoints as the machine of the last process did. */
  make(): Examined {
    const made = new Examined();
    const { verdict, soundUpTo } = this.machines.get(1) ?? made;
    return Object.assign(made, { verdict, soundUpTo });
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

const staged = (voters: number, probe: (stage: Checks) => Promise<void>) => (): Promise<void> => {
  const stage = new Checks();
  const make = (): Examined => (voters === 1 ? stage.make() : new Examined());
  return stage.run(make, { voters, node: { tuning: TUNING } }, probe);
};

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

  // The examinations of the later checkpoints never end.
  fallbackAfterRestart: staged(1, async (stage) => {
    const { cluster } = stage;
    const checked = await stage.checkpoint();
    Object.assign(stage.first, { verdict: new Promise(() => {}), soundUpTo: checked.instanceId });
    await stage.checkpoint();
    await cluster.restart(1, 'kept');
    await stage.checkpoint();
    expectEqual('the oldest checkpoint', cluster.node(1).listCheckpoints(0)[0]?.id, checked.id);
  }),

  // The disk hangs, and the node dies before its log says that the instance of the checkpoint is chosen.
  damagedCheckpointAboveLog: staged(1, async (stage) => {
    const { cluster } = stage;
    const checked = await stage.checkpoint();
    Object.assign(stage.first, {
      verdict: Promise.resolve('a page is garbage'),
      soundUpTo: checked.instanceId,
    });
    const node = cluster.node(1);
    await cluster.complete(node.propose(0, Uint8Array.of(1), 1));
    const machine = stage.first;
    const begin = machine.beginSnapshot.bind(machine);
    machine.beginSnapshot = (): Snapshot => {
      cluster.disk(1).hang();
      return begin();
    };
    node.on('checkpointMade', () => cluster.crash(1, 'lost'));
    node.checkpoint(0).catch(() => {});
    await cluster.until('the node has died', () => !cluster.isRunning(1));
    cluster.disk(1).resume();
    await cluster.restart(1);
    await cluster.advance(3_000);
    const continues = cluster.node(1).getMinChosenInstanceId(0) <= checked.instanceId + 1;
    expectEqual('whether the log continues from the sound checkpoint', continues, true);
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
