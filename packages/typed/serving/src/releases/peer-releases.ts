/** Asks the running processes of other nodes which release they have. Only hashes travel this way, and never code. */

import type { MachineTarget } from '@gaios/handles/internal';
import { pollMembers, type MachinesContext, type PeerHandler, type Survey } from '@gaios/services/internal';
import type { PeerAsker } from '../machines/trials/all-groups.ts';

export interface PeerRelease {
  /**
   * The hash of the node's own release. Undefined if it runs without the option `machines`.
   */
  readonly hash?: string;
  /** The API level of that release. Absent: 1. */
  readonly level?: number;
  readonly holdsUpgrades: boolean;
  /** The node's replicas that have not adopted releases, or still have the log from before. */
  readonly needClasses: readonly MachineTarget[];
  /** What keeps one of them from deleting that log until the user acts. */
  readonly obstacle?: string;
}

/** What each node says about its release. It is undefined for a node that is down, or has not answered. */
export type ReleaseSurvey = Survey<PeerRelease>;

export const RELEASE_TOPIC = 'release';

const NO_RELEASE: PeerRelease = { holdsUpgrades: false, needClasses: [] };

export class PeerReleases implements PeerHandler {
  readonly #context: MachinesContext;
  readonly #router: PeerAsker;
  readonly #own: () => PeerRelease;

  constructor(context: MachinesContext, router: PeerAsker, own: () => PeerRelease) {
    this.#context = context;
    this.#router = router;
    this.#own = own;
  }

  accepts(): boolean {
    return true;
  }

  answer(): Promise<PeerRelease> {
    return Promise.resolve(this.#own());
  }

  /** Asks these nodes about their releases. This node may be among them. Never rejects. */
  survey(nodeIds: readonly number[]): Promise<ReleaseSurvey> {
    const request = { kind: 'peer', topic: RELEASE_TOPIC, groupIdx: 0, body: { groupIdx: 0 } } as const;
    return pollMembers(this.#context, nodeIds, {
      own: this.#own,
      send: (nodeId, options) => this.#router.send(nodeId, request, options),
      ifAbsent: { codes: ['NOT_DEPLOYED'], answer: NO_RELEASE },
    });
  }
}
