/** A cluster in virtual time with the machine `Shards` in three groups. Slot 0 has many keys, so its copy takes a while. */

import { keysIn, Shards, SHARDS, valueOf } from '@gaios/test-harness/shards';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';

export const KEYS = keysIn(0, 30);
export const [KEY] = KEYS;

export class ShardsCluster {
  cluster: TestCluster;
  readonly warnings: string[] = [];
  readonly #machines = new Map<string, Shards>();

  static async start(
    make: (groupIdx: number, nodeId: number) => Shards = () => new Shards(),
    { node, clients, ...options }: TestClusterOptions = {},
  ): Promise<ShardsCluster> {
    const shards = new ShardsCluster();
    const log = (level: string, text: string): void =>
      void (['warn', 'error'].includes(level) && shards.warnings.push(text));
    shards.cluster = await TestCluster.start({
      groupCount: 3,
      stateMachines: (groupIdx, nodeId) => {
        const machine = make(groupIdx, nodeId);
        shards.#machines.set(`${groupIdx}/${nodeId}`, machine);
        return [machine];
      },
      clients: { expose: [SHARDS], ...clients },
      node: { logger: { log }, ...node },
      ...options,
    });
    await shards.complete(Promise.all(KEYS.map((key) => shards.handle(key).propose(valueOf(key, 1)))));
    return shards;
  }

  get node() {
    return this.cluster.nodes[0];
  }

  handle(key: string) {
    return this.node.stateMachine(SHARDS, { key });
  }

  complete<T>(promise: Promise<T>): Promise<T> {
    return this.cluster.complete(promise, 600_000);
  }

  failureOf(promise: Promise<unknown>) {
    return this.complete(
      promise.then(
        (result) => ({ hasSucceeded: true, result }),
        (error) => error,
      ),
    );
  }

  /** Slot 0, unless another is named. */
  move(to: number, options = {}, slot = 0): Promise<void> {
    return this.node.moveSlot(SHARDS, slot, to, options);
  }

  keysAt(groupIdx: number, nodeId = this.node.nodeId): string[] {
    return this.#machines.get(`${groupIdx}/${nodeId}`).keysOf(0);
  }

  /** Waits until the copy of slot 0 to this group has begun. */
  untilCopying(groupIdx: number): Promise<void> {
    return this.cluster.until('the copy', () => this.keysAt(groupIdx).length > 1);
  }

  /** Writes to slot 0 during its early copy, and waits until it is frozen for the second. The write adds no number to its key. */
  async untilFrozen(groupIdx: number): Promise<void> {
    await this.untilCopying(groupIdx);
    await this.complete(this.handle(KEY).propose(valueOf(KEY)));
    await this.cluster.until('the freeze', () => this.states.includes('leaving'));
  }

  /** The states of all open rows, on any node. */
  get states(): string[] {
    const groups = this.cluster.nodes.flatMap((node) => node.status().groups);
    return groups.flatMap(({ movingSlots = [] }) => movingSlots.map(({ state }) => state));
  }

  machineAt(groupIdx: number, nodeId: number): Shards {
    return this.#machines.get(`${groupIdx}/${nodeId}`);
  }

  /** Waits until no move is under way. Resolves with the groups that have keys of slot 0, and how many. */
  async settled(): Promise<Record<number, number>> {
    const groups = () => this.cluster.nodes.flatMap((node) => node.status().groups);
    await this.cluster.until('all moves have ended', () => groups().every(({ movingSlots }) => !movingSlots));
    const counts = this.node.status().groups.map(({ groupIdx }) => [groupIdx, this.keysAt(groupIdx).length]);
    return Object.fromEntries(counts.filter(([, count]) => count > 0));
  }

  get problems(): string[] {
    return this.cluster.nodes.flatMap((node) =>
      node.status().groups.flatMap(({ slotProblems = [] }) => slotProblems),
    );
  }
}
