/** The machine of snapshot-tests.long.test.ts. Gaios can make no new object of it. Its load drops as many orders as its options say. */

import { json } from 'node:stream/consumers';
import { SnapshotStateMachine } from '@gaios/sm-base';

export class Orders extends SnapshotStateMachine {
  readonly smId = 1;
  #orders: number[] = [];
  readonly #drops: number;

  constructor({ options }: { readonly options: { readonly drops: number } }) {
    super();
    this.#drops = Math.abs(options.drops);
  }
  execute() {
    return this.#orders.push(this.#orders.length + 1);
  }
  override query() {
    return this.#orders;
  }
  override stateHash() {
    return JSON.stringify(this.#orders);
  }
  beginSnapshot() {
    return { bytes: ReadableStream.from([Buffer.from(JSON.stringify(this.#orders))]), abort() {} };
  }
  async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>) {
    this.#orders = ((await json(bytes)) as number[]).slice(this.#drops);
  }
}
