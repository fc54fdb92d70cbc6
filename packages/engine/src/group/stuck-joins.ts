/**
 * Warns when the node has stopped making progress in joining a group. Joining as such is routine, and logs no warning.
 */

import { GRACE_MS } from '../api/limits.ts';
import { ownBytes } from '../membership/join-progress.ts';
import type { NodeContext } from '../context/node-context.ts';
import type { Group } from './group.ts';

interface Parts {
  readonly node: NodeContext;
  readonly groups: { readonly all: readonly Group[] };
}

export class StuckJoins {
  readonly #parts: Parts;
  #checkedMs = -Infinity;
  #progress = '';
  #isStuck = false;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** The warning for the status and the log. The list is empty unless the node is stuck. */
  get lines(): readonly string[] {
    const [group] = this.#isStuck && this.#progressNow === this.#progress ? this.#joining : [];
    if (group === undefined) return [];
    const { nodeId } = this.#parts.node;
    return [`node ${nodeId} makes no progress in joining group ${group.groupIdx} (${group.state.reason})`];
  }

  check(nowMs: number): void {
    if (nowMs < this.#checkedMs + GRACE_MS) return;
    const progress = this.#progressNow;
    const wasStuck = this.#isStuck;
    this.#isStuck = progress === this.#progress;
    this.#progress = progress;
    this.#checkedMs = nowMs;
    if (!wasStuck) for (const line of this.lines) this.#parts.node.telemetry.log('warn', line, {});
  }

  get #joining(): Group[] {
    return this.#parts.groups.all.filter(
      ({ view, disk, state }) =>
        state.state === 'joining' && !view.bound && (disk.isAwaitingBinding || view.needsFrom > 0),
    );
  }

  /**
   * A fingerprint of the node's progress in joining, which `check` compares over time. It covers all joining groups
   * together, since they take turns. The position of a replica that has caught up does not count, since that replica
   * only waits to be bound.
   */
  get #progressNow(): string {
    const positions = this.#joining.map(({ groupIdx, view }) => [groupIdx, view.isBehind && view.chosenUpTo]);
    return JSON.stringify([positions, ownBytes(this.#parts.node.longOperations)]);
  }
}
