/**
 * Checks that trouble ends with its cause (verify/README.md, "Trouble ends with its cause"). It sees only calls,
 * events and the bytes on the wires. The cause says how much time and how many bytes the offered load needs.
 */

import type { BaseCluster } from '@gaios/testkit-base/cluster/internal';
import { violated } from '@gaios/testkit-base/internal';
import type { Wires } from './wires.ts';

/** For heartbeats, votes and small calls, in bytes per ms on each wire. */
const CHATTER = 10;

export class TroubleChecker {
  readonly #cluster: BaseCluster;
  readonly #wires: Wires;
  readonly #tell: (text: string) => void;
  readonly #sinceMs: number;
  readonly #carriedBefore: ReadonlyMap<string, number>;
  readonly #deposed: string[] = [];
  calls = 0;

  /** Create it when the cluster is calm, just before the trouble begins. */
  constructor(cluster: BaseCluster, wires: Wires, tell: (text: string) => void) {
    this.#cluster = cluster;
    this.#wires = wires;
    this.#tell = tell;
    this.#sinceMs = cluster.clock.monotonicMs();
    this.#carriedBefore = wires.carried;
    for (const node of cluster.nodes) {
      node.on('peerDown', ({ nodeId, reason }) => tell(`node ${node.nodeId} misses ${nodeId}: ${reason}`));
      node.on('steppedDown', ({ groupIdx, reason }) => {
        const text = `node ${node.nodeId} has stepped down in group ${groupIdx}: ${reason}`;
        this.#deposed.push(text);
        tell(text);
      });
    }
  }

  /** Z1: lets time pass until these calls have ended. All must succeed within `limitMs` from now. */
  async succeed(what: string, calls: readonly Promise<unknown>[], limitMs: number): Promise<void> {
    const { clock } = this.#cluster;
    const beganMs = clock.monotonicMs();
    let [open, failure]: [number, unknown] = [calls.length, undefined];
    for (const call of calls) call.then(() => open--).catch((error: unknown) => (failure ??= error));
    this.calls += calls.length;
    await this.#cluster.until(what, () => open === 0 || failure !== undefined, limitMs).catch(() => {});
    if (failure !== undefined)
      violated('trouble', `${what}: a call has failed: ${(failure as Error).message}`);
    if (open > 0)
      violated(
        'trouble',
        `${what}: ${open} of ${calls.length} calls are open after ${Math.round(limitMs)} ms`,
      );
    this.#tell(`${what}: ${Math.round(clock.monotonicMs() - beganMs)} of ${Math.round(limitMs)} ms`);
  }

  /** Z2: no leader has stepped down. */
  leadersStay(): void {
    const [first] = this.#deposed;
    if (first !== undefined) violated('trouble', `${first} (${this.#deposed.length} times in all)`);
  }

  /** Z8: this node leads no group any more. */
  leadHasLeft(nodeId: number): void {
    const kept = this.#cluster
      .node(nodeId)
      .status()
      .groups.find(({ leader }) => leader === nodeId);
    if (kept !== undefined)
      violated(
        'trouble',
        `node ${nodeId} still leads group ${kept.groupIdx}, although others would do better`,
      );
  }

  /** Z3: this node has not fetched these bytes from two peers. */
  receivedOnce(nodeId: number, bytes: number): void {
    let received = 0;
    for (const [name, carried] of this.#wires.carried)
      if (name.endsWith(`>${nodeId}`)) received += carried - (this.#carriedBefore.get(name) ?? 0);
    const copies = (received - CHATTER * (this.#cluster.clock.monotonicMs() - this.#sinceMs)) / bytes;
    if (copies > 1.3)
      violated('trouble', `node ${nodeId} has received each value ${copies.toFixed(2)} times`);
  }

  /** Z3: no wire has carried more than `copiesMax` times these bytes. */
  crossedOnce(bytes: number, copiesMax = 1.2): void {
    const chatter = CHATTER * (this.#cluster.clock.monotonicMs() - this.#sinceMs);
    for (const [name, carried] of this.#wires.carried) {
      const copies = (carried - (this.#carriedBefore.get(name) ?? 0) - chatter) / bytes;
      const text = `each value has crossed the link ${name} ${copies.toFixed(2)} times`;
      if (copies > copiesMax) violated('trouble', text);
      if (copies > 0.1) this.#tell(text);
    }
  }
}
