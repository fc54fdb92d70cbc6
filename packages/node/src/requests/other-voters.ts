/** The other voters of a group, as this node sees them. Explains to people why there is no leader. */

import type { Identity } from '@gaios/sm-base';
import { memberOf, votersOf, type ReplicaView } from '@gaios/core';
import type { LeaderlessFacts } from './no-leader.ts';

export interface OtherVotersHost {
  readonly self: Identity;
  isUp(nodeId: number): boolean;
  speaker(nodeId: number): { readonly storageId: string } | undefined;
}

export class OtherVoters {
  readonly #host: OtherVotersHost;
  readonly #view: () => ReplicaView;
  /** Nodes that have sent anything about this group. Needed only until the group is founded, which takes all voters. */
  #heard: Set<number> | undefined = new Set();

  constructor(host: OtherVotersHost, view: () => ReplicaView) {
    this.#host = host;
    this.#view = view;
  }

  get down(): number[] {
    return this.#others.filter((nodeId) => !this.#host.isUp(nodeId));
  }

  get unbound(): number[] {
    const { configuration } = this.#view();
    if (configuration.version === 0) return [];
    return votersOf(configuration).filter((id) => {
      const present = this.#host.speaker(id)?.storageId;
      return present !== undefined && present !== memberOf(configuration, id)?.storageId;
    });
  }

  /**
   * Voters that are up but have sent nothing about this group. Empty while a voter is down: until all are up, silence
   * is normal.
   */
  get silent(): number[] {
    const heard = this.#heard;
    if (heard === undefined || this.#view().configuration.version > 0 || this.down.length > 0) return [];
    return this.#others.filter((id) => this.#host.isUp(id) && !heard.has(id));
  }

  get facts(): LeaderlessFacts {
    const { down, unbound, silent } = this;
    return { isFounded: this.#view().configuration.version > 0, down, unbound, silent };
  }

  hear(nodeId: number): void {
    if (this.#heard === undefined) return;
    if (this.#view().gid === 0) this.#heard.add(nodeId);
    else this.#heard = undefined;
  }

  get #others(): number[] {
    return votersOf(this.#view().configuration).filter((nodeId) => nodeId !== this.#host.self.nodeId);
  }
}
