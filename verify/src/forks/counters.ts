/** Machines on bytes whose state has a place for a flaw. The simulator's own checkers see neither the flaw nor the node. */

import { json } from 'node:stream/consumers';
import { SnapshotStateMachine, type Snapshot } from '@gaios/sm-base';
import type { State } from './machines.ts';

export const COUNTER = 1;

/** It has no hash, so only its results and its snapshots show the flaw. */
export class Counter extends SnapshotStateMachine {
  readonly smId = COUNTER;
  state: State = { count: 0, flaw: 0 };
  protected readonly nodeId: number;
  /** Whether this object has ever loaded a state with the flaw. */
  hasLoadedFlaw = false;

  constructor(nodeId: number) {
    super();
    this.nodeId = nodeId;
  }

  execute(): unknown {
    const count = ++this.state.count;
    return { ...this.shown, toJSON: () => count };
  }

  beginSnapshot(): Snapshot {
    const copy = Buffer.from(this.text);
    async function* bytes(): AsyncGenerator<Uint8Array> {
      yield await Promise.resolve(copy);
    }
    return { bytes: bytes(), abort: () => {} };
  }

  async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    this.state = (await json(bytes)) as State;
    this.hasLoadedFlaw ||= this.state.flaw === 1;
  }

  protected get shown(): object {
    return this.state;
  }

  protected get text(): string {
    return JSON.stringify(this.state);
  }
}

/** The checkers compare an `async` hash only at the end. */
export class HashedCounter extends Counter {
  override async stateHash(): Promise<Uint8Array> {
    return Uint8Array.from(await Promise.resolve(Buffer.from(JSON.stringify(this.state))));
  }
}

/** Only its hash shows the flaw. */
export class SilentCounter extends HashedCounter {
  protected override get shown(): object {
    return {};
  }
}

/** It gets no flaw. It is correct and has no hash, although one node in three returns other results. */
export class ZonedCounter extends Counter {
  protected override get shown(): object {
    return { zone: this.nodeId % 3 === 0 };
  }
}

/** It gets no flaw. It is correct, although its results and its snapshots differ on each node. */
export class OddCounter extends HashedCounter {
  protected override get shown(): object {
    return { nodeId: this.nodeId };
  }

  protected override get text(): string {
    return super.text + ' '.repeat(this.nodeId);
  }
}
