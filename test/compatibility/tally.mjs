/** A class that was written against 0.12.0; `classes.mjs` runs it. It returns no result, so only its `stateHash` shows its state. */
import { text } from 'node:stream/consumers';
import { SnapshotStateMachine } from 'gaios/engine';

export class Tally extends SnapshotStateMachine {
  smId = 1;
  #count = 0;

  execute() {
    this.#count += 1;
  }

  query() {
    return this.#count;
  }

  stateHash() {
    return Buffer.from(String(this.#count));
  }

  beginSnapshot() {
    return { bytes: ReadableStream.from([this.stateHash()]), abort() {} };
  }

  async loadSnapshot(_groupIdx, bytes) {
    this.#count = Number(await text(bytes));
  }
}
