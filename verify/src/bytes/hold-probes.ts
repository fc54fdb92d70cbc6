/** What the simulator's machines never do: keep their group waiting while a snapshot reads the state itself. */

import { text } from 'node:stream/consumers';
import { SnapshotStateMachine, type Clock, type Slices, type Snapshot } from '@gaios/sm-base';
import { expectEqual, Stage } from '../harness/probe.ts';

const READ_MS = 50;

class Holder extends SnapshotStateMachine {
  readonly smId = 1;
  count = 0;
  /** With a clock, a snapshot reads the count only after a while. */
  clock: Pick<Clock, 'setTimer'> | undefined;
  /** For each snapshot, the operations that ran between its beginning and that moment. */
  readonly overtaking: number[] = [];

  execute(): void {
    this.count++;
  }

  beginSnapshot(_groupIdx: number, slices?: Slices): Snapshot {
    const release = slices?.hold() ?? ((): void => {});
    return { bytes: this.#read(this.count, release), abort: release };
  }

  async loadSnapshot(_groupIdx: number, pieces: AsyncIterable<Uint8Array>): Promise<void> {
    this.count = Number(await text(pieces));
  }

  async *#read(countAtBeginning: number, release: () => void): AsyncGenerator<Uint8Array> {
    const { clock } = this;
    if (clock !== undefined) {
      await new Promise<void>((resolve) => void clock.setTimer(READ_MS, resolve));
      this.overtaking.push(this.count - countAtBeginning);
    }
    const bytes = Buffer.from(`${this.count}`);
    release();
    yield bytes;
  }
}

const heldSnapshot = (): Promise<void> =>
  new Stage<Holder>().run(
    () => new Holder(),
    {},
    async ({ cluster, machines }) => {
      const leader = cluster.leaderOf(0)!;
      const holder = machines.get(leader.nodeId)!;
      const add = (): Promise<unknown> => leader.propose(0, Uint8Array.of(1), 1);
      await cluster.complete(add());
      holder.clock = cluster.clock;
      const checkpoint = leader.checkpoint(0);
      await cluster.advance(READ_MS / 2);
      await cluster.complete(Promise.all([checkpoint, add()]));
      expectEqual('the operations during a snapshot that holds its group', holder.overtaking, [0]);
    },
  );

export const holdProbes = { heldSnapshot } as const;
