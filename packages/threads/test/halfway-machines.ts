/** The machines of halfway.long.test.ts. They throw halfway while the file that their options name exists, and delete it. */

import { existsSync, rmSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { SnapshotStateMachine, StateMachine } from '@gaios/sm-base';

interface Given {
  readonly options: { readonly trap: string };
}

const transfer = (cents: { ann: number; bob: number }, amount: number, trap: string) => {
  cents.ann -= amount;
  if (amount > 10 && existsSync(trap)) {
    rmSync(trap);
    throw new Error('no space left');
  }
  cents.bob += amount;
  return cents;
};

export class Bank extends SnapshotStateMachine {
  readonly smId = 1;
  cents = { ann: 100, bob: 0 };
  readonly trap: string;

  constructor({ options }: Given) {
    super();
    this.trap = options.trap;
  }
  execute([amount]: Uint8Array) {
    return transfer(this.cents, amount, this.trap);
  }
  override query() {
    return this.cents;
  }
  beginSnapshot() {
    return { bytes: ReadableStream.from([Buffer.from(JSON.stringify(this.cents))]), abort() {} };
  }
  async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>) {
    const saved = await text(bytes);
    if (existsSync(`${this.trap}.load`)) return false;
    this.cents = JSON.parse(saved);
    return undefined;
  }
}

export class Plain extends StateMachine {
  readonly smId = 2;
  cents = { ann: 100, bob: 0 };
  readonly trap: string;

  constructor({ options }: Given) {
    super();
    this.trap = options.trap;
  }
  execute([amount]: Uint8Array) {
    return transfer(this.cents, amount, this.trap);
  }
  override query() {
    return this.cents;
  }
}
