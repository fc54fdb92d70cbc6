/** A user's module for `gaios log`: a machine in memory that notes all that it executes. */

import { SnapshotStateMachine, type ExecuteContext, type Snapshot } from 'gaios';

export class Ledger extends SnapshotStateMachine<number> {
  readonly smId = 1;
  state = { lines: [] as { text: string; at: number; nowMs: number }[] };

  execute(value: Uint8Array, { instanceId: at, nowMs }: ExecuteContext): number {
    return this.state.lines.push({ text: Buffer.from(value).toString(), at, nowMs });
  }

  override query(): unknown {
    return this.state;
  }

  override beginSnapshot(): Snapshot {
    const bytes = Buffer.from(JSON.stringify(this.state));
    const pieces = async function* (): AsyncGenerator<Uint8Array> {
      yield await Promise.resolve(bytes);
    };
    return { bytes: pieces(), abort: () => {} };
  }

  override async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    const pieces: Uint8Array[] = [];
    for await (const piece of bytes) pieces.push(piece);
    this.state = JSON.parse(Buffer.concat(pieces).toString()) as Ledger['state'];
  }
}
