/** A node with the placement 'everywhere', whose group 1 has a state of any size. */

import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { Node, SnapshotStateMachine, type Snapshot } from 'gaios/engine';
import { serveChild } from '../harness/serve-child.ts';

const MB = 1_000_000;

/** Keeps the values of a megabyte. */
class Pieces extends SnapshotStateMachine<void> {
  readonly smId = 1;
  #pieces: Uint8Array[] = [];

  execute(value: Uint8Array): void {
    if (value.length === MB) this.#pieces.push(Buffer.from(value));
  }

  beginSnapshot(): Snapshot {
    const pieces = [...this.#pieces];
    async function* bytes(): AsyncGenerator<Uint8Array> {
      yield* await Promise.resolve(pieces);
    }
    return { bytes: bytes(), abort: () => {} };
  }

  async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    this.#pieces = [];
    for await (const piece of bytes) this.#pieces.push(piece);
  }
}

let node: Node;

serveChild({
  start: async (options: { discover: string[]; address: string; dataDir: string }) => {
    node = await Node.run({
      ...options,
      secret: 'the secret of this benchmark',
      groupCount: 2,
      placement: 'everywhere',
      balanceMasters: false,
      timeoutMs: 60_000,
      stateMachines: () => [new Pieces()],
    });
  },
  isMaster: () => node.isMaster(1),
  /** Returns this process's CPU time for one proposal, in microseconds. */
  propose: async ({ callers, count }: { callers: number; count: number }) => {
    const before = process.cpuUsage();
    const call = async (): Promise<void> => {
      for (let left = count / callers; left > 0; left--) await node.propose(1, new Uint8Array(100), 1);
    };
    await Promise.all(Array.from({ length: callers }, call));
    const { user, system } = process.cpuUsage(before);
    return (user + system) / count;
  },
  fill: async (megabytes: number) => {
    for (let left = megabytes; left > 0; left--) await node.propose(1, randomBytes(MB), 1);
  },
  catchUp: () => node.readBarrier(1),
  isQuiet: () => node.status().progress === undefined,
  /** From files and sockets. */
  bytesRead: () => Number(/rchar: (\d+)/.exec(readFileSync('/proc/self/io', 'utf8'))?.[1]),
  votes: () =>
    node.showMembership(1).members.some(({ nodeId, role }) => nodeId === node.nodeId && role === 'voter'),
  close: () => node.close(),
});
