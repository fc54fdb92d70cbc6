/** A state machine for tests with real nodes: a list of texts, which its checkpoints contain in full. */

import { SnapshotStateMachine, type Snapshot } from 'gaios';

export const MACHINE = 1;

export class List extends SnapshotStateMachine<number> {
  readonly smId = MACHINE;
  readonly items: string[] = [];
  executed = 0;

  execute(value: Uint8Array): number | Promise<number> {
    this.executed++;
    return this.items.push(new TextDecoder().decode(value));
  }

  override query(): readonly string[] {
    return [...this.items];
  }

  override beginSnapshot(): Snapshot {
    const bytes = new TextEncoder().encode(JSON.stringify(this.items));
    const pieces = async function* (): AsyncGenerator<Uint8Array> {
      yield await Promise.resolve(bytes);
    };
    return { bytes: pieces(), abort: () => {} };
  }

  override async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    const pieces: Uint8Array[] = [];
    for await (const piece of bytes) pieces.push(piece);
    this.items.splice(0, Infinity, ...(JSON.parse(Buffer.concat(pieces).toString()) as string[]));
  }
}
