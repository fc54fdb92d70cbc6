/**
 * Checks in true time that a leader whose machines lag yields to a voter that is current, while nothing else changes in the
 * cluster. That leaders do not change too often is checked in leadership.ts.
 */

import { violated } from '@gaios/testkit-base/internal';

export interface ReplicaSeen {
  readonly nodeId: number;
  readonly chosenUpTo: number;
  readonly executedUpTo: number;
}

export interface LagSeen {
  readonly groupIdx: number;
  /** All nodes that believe that they lead. */
  readonly leaders: readonly number[];
  /** The only leader, if it is sound apart from its machines. */
  readonly leader: ReplicaSeen | undefined;
  /** The sound voters that could take over from it. */
  readonly others: readonly ReplicaSeen[];
}

/** A leader may take this many times `executeLagMs` to notice its lag and to hand over. */
const YIELDING = 4;
/** A node that has yielded may refuse to lead for this many times `executeLagMs`. */
const RESTING = 16;

interface Watched {
  readonly nodeId: number;
  /** What the leader knew to be chosen at `sinceMs`, and at the last look. */
  readonly target: number;
  readonly sinceMs: number;
  lastUpTo: number;
}

export class Lag {
  #state: string | undefined;
  readonly #groups = new Map<number, Watched>();
  /** When each node last led each group. */
  readonly #ledMs = new Map<string, number>();

  /** `state` stays the same while nothing changes (`WorldSeen`). */
  look(nowMs: number, lagMs: number, state: string | undefined, groups: readonly LagSeen[]): void {
    if (state === undefined || state !== this.#state) this.#groups.clear();
    this.#state = state;
    for (const seen of groups) {
      for (const nodeId of seen.leaders) this.#ledMs.set(`${seen.groupIdx}/${nodeId}`, nowMs);
      this.#lookAt(seen, nowMs, lagMs);
    }
  }

  #lookAt({ groupIdx, leader, others }: LagSeen, nowMs: number, lagMs: number): void {
    if (leader === undefined) return void this.#groups.delete(groupIdx);
    const { nodeId, chosenUpTo, executedUpTo } = leader;
    const watched = this.#groups.get(groupIdx);
    const isCurrent = (other: ReplicaSeen): boolean =>
      other.executedUpTo >= (watched?.lastUpTo ?? 0) &&
      nowMs > (this.#ledMs.get(`${groupIdx}/${other.nodeId}`) ?? -Infinity) + RESTING * lagMs;
    const current = others.find(isCurrent);
    if (watched?.nodeId !== nodeId || executedUpTo >= watched.target || current === undefined)
      return void this.#groups.set(groupIdx, {
        nodeId,
        target: chosenUpTo,
        sinceMs: nowMs,
        lastUpTo: chosenUpTo,
      });
    watched.lastUpTo = chosenUpTo;
    const forMs = Math.round(nowMs - watched.sinceMs);
    if (forMs <= YIELDING * lagMs) return;
    violated(
      'lag',
      `node ${nodeId} leads group ${groupIdx} with machines that are ${forMs} ms behind, although node ${current.nodeId} is current`,
    );
  }
}
