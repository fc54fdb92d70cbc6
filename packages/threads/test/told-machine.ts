/** A machine of threads.test.ts. Its state lists the versions that its snapshot methods were told. */

import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { SnapshotStateMachine, type Slices, type Snapshot, type StateContext } from '@gaios/sm-base';

export class Told extends SnapshotStateMachine {
  static readonly version = 3;
  readonly smId = 1;
  #told: number[] = [];

  execute(): void {}

  override query(): unknown {
    return this.#told;
  }

  beginSnapshot(_groupIdx: number, _slices?: Slices, at?: StateContext): Snapshot {
    return { bytes: Readable.from([Uint8Array.of(at!.version)]), abort() {} };
  }

  async loadSnapshot(
    _: number,
    bytes: AsyncIterable<Uint8Array>,
    _slices?: Slices,
    at?: StateContext,
  ): Promise<void> {
    this.#told = [...(await buffer(bytes)), at!.version];
  }
}
