/** A client whose node is silently cut off goes on elsewhere within three seconds, if a healthy quorum is in reach. */

import { violated, type World } from '@gaios/testkit-base/internal';
import type { Host } from '@gaios/verify/harness/host';
import { clusterView } from '@gaios/verify/sim/cluster-view';

export const FAIL_OVER_MS = 3_000;

interface Watched {
  /** While this text stays the same, nothing has happened but that one node was cut off from the client. */
  condition: string | undefined;
  /** The last answer under this condition. */
  answeredMs: number | undefined;
  isAsking: boolean;
}

export class FailOver {
  readonly #world: World;
  readonly #failedOver: () => void;
  readonly #watched: Map<Host, Watched>;

  /** `failedOver`: a client was answered after more than a second, while one node was cut off from it. */
  constructor(world: World, hosts: readonly Host[], failedOver: () => void) {
    this.#failedOver = failedOver;
    this.#world = world;
    this.#watched = new Map(
      hosts.map((host) => [host, { condition: undefined, answeredMs: undefined, isAsking: false }]),
    );
  }

  /** Called a few times a second. Keeps one read of each client under way. @throws SimViolation */
  look(read: (host: Host) => Promise<unknown>): void {
    const { nowMs } = this.#world;
    const cluster = this.#cluster();
    for (const [host, watched] of this.#watched) {
      const isFit = cluster !== undefined && host.isSound && host.cut.length <= 1;
      const condition = isFit ? `${cluster} ${host.troubles}` : undefined;
      if (condition === undefined || condition !== watched.condition) {
        // The read of a client that has died never ends.
        watched.isAsking &&= condition === undefined;
        watched.answeredMs = undefined;
      }
      watched.condition = condition;
      if (nowMs - (watched.answeredMs ?? nowMs) > FAIL_OVER_MS)
        violated(
          'fail-over',
          `${host.name} has had no answer for three seconds; cut off: [${host.cut.join()}]`,
        );
      if (condition !== undefined && !watched.isAsking && host.incarnation.client !== undefined)
        void this.#ask(host, watched, read);
    }
  }

  async #ask(host: Host, watched: Watched, read: (host: Host) => Promise<unknown>): Promise<void> {
    const { condition } = watched;
    watched.isAsking = true;
    const isAnswered = await read(host).then(
      () => true,
      () => false,
    );
    if (watched.condition !== condition) return;
    watched.isAsking = false;
    if (!isAnswered) return;
    const { nowMs } = this.#world;
    if (host.cut.length > 0 && nowMs - (watched.answeredMs ?? nowMs) > 1_000) this.#failedOver();
    watched.answeredMs = nowMs;
  }

  /** Undefined unless at least two nodes run, and all that run are sound members that hear each other and one leader. */
  #cluster(): string | undefined {
    const world = this.#world;
    const { state, isSound, groups } = clusterView(world);
    const leader = groups[0]?.leader ?? '';
    const up = world.nodes.filter(({ isUp }) => isUp);
    if (state === undefined || !isSound || leader === '' || up.length < 2) return undefined;
    const isWell = up.every(
      (node) =>
        world.roster.isMember(node.nodeId, 0) &&
        node.status(0)?.leader === world.leaderOf(0) &&
        node.status(0)?.state === 'running' &&
        up.every((other) => world.links.isClear(node.nodeId, other.nodeId)),
    );
    return isWell ? `${state} ${leader}` : undefined;
  }
}
