/**
 * Checks the liveness of leaders in true time, while nothing changes in the cluster. A group whose majority can
 * communicate must get a leader within a bounded time, also if links form a chain or a disk hangs. Candidates must not
 * keep deposing each other, and no member may keep following a node that has stopped leading (O27).
 */

import { violated } from '@gaios/testkit-base/internal';

export interface GroupSeen {
  readonly groupIdx: number;
  /** Whether a voter and the nodes that it can communicate with are a quorum, and all of them are sound. */
  readonly mayBeLed: boolean;
  /** The leader of such a quorum and its ballot; '' if there is none. */
  readonly leader: string;
  /** The sound members that follow a sound node which they can reach, and which does not lead. */
  readonly misled: readonly number[];
}

export interface WorldSeen {
  /**
   * Describes everything that affects elections. While this text stays the same, nothing has changed. Undefined if
   * something changes all the time.
   */
  readonly state: string | undefined;
  /** Whether no running process is held up. Then there is no reason to depose a leader. */
  readonly isSound: boolean;
  readonly groups: readonly GroupSeen[];
}

/** Maximum number of leaders of a group while nothing changes. Some of them result from earlier changes. */
const CHANGES_MAX = 6;

interface Watched {
  /** Undefined while the group has a leader. */
  withoutSinceMs: number | undefined;
  leader: string;
  changes: number;
  /** Since when each of the nodes in `misled` has been there. */
  misledSinceMs: ReadonlyMap<number, number>;
}

export class Leadership {
  #state: string | undefined;
  readonly #groups = new Map<number, Watched>();
  /** The longest time that a group was without a leader although it could have had one, ms. */
  longestMs = 0;

  /** `limitMs` is the longest time that a group may be without a leader. */
  look(nowMs: number, limitMs: number, { state, isSound, groups }: WorldSeen): void {
    if (state === undefined || state !== this.#state) this.#groups.clear();
    this.#state = state;
    if (state === undefined) return;
    for (const seen of groups) {
      const watched = this.#groups.get(seen.groupIdx) ?? {
        withoutSinceMs: undefined,
        leader: '',
        changes: 0,
        misledSinceMs: new Map(),
      };
      this.#groups.set(seen.groupIdx, watched);
      this.#without(watched, seen, nowMs, limitMs);
      this.#misled(watched, seen, nowMs, limitMs);
      if (isSound) this.#changes(watched, seen);
    }
  }

  #without(
    watched: Watched,
    { groupIdx, mayBeLed, leader }: GroupSeen,
    nowMs: number,
    limitMs: number,
  ): void {
    if (!mayBeLed || leader !== '') {
      watched.withoutSinceMs = undefined;
      return;
    }
    watched.withoutSinceMs ??= nowMs;
    const forMs = nowMs - watched.withoutSinceMs;
    this.longestMs = Math.max(this.longestMs, forMs);
    if (forMs > limitMs) {
      violated(
        'leaderless',
        `group ${groupIdx} has had no leader for ${Math.round(forMs)} ms, although a majority can communicate`,
      );
    }
  }

  #misled(watched: Watched, { groupIdx, misled }: GroupSeen, nowMs: number, limitMs: number): void {
    const before = watched.misledSinceMs;
    watched.misledSinceMs = new Map(misled.map((nodeId) => [nodeId, before.get(nodeId) ?? nowMs]));
    for (const [nodeId, sinceMs] of watched.misledSinceMs) {
      if (nowMs - sinceMs <= limitMs) continue;
      violated(
        'leaderless',
        `node ${nodeId} has followed a former leader of group ${groupIdx} for ${Math.round(nowMs - sinceMs)} ms`,
      );
    }
  }

  #changes(watched: Watched, { groupIdx, leader }: GroupSeen): void {
    if (leader === '' || leader === watched.leader) return;
    watched.leader = leader;
    if (++watched.changes > CHANGES_MAX) {
      violated('duel', `group ${groupIdx} has had ${watched.changes} leaders, although nothing changes`);
    }
  }
}
