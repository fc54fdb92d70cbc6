/** The groups of the whole cluster, wherever they run: who their members are, and the way to a trial in each. */

import { votersOf } from '@gaios/core';
import { absentLearners } from '@gaios/engine/internal';
import type { AttemptOptions } from '@gaios/handles/internal';
import { GaiosError } from '@gaios/sm-base';
import type {
  MachinesContext,
  Locator,
  NodeAnswer,
  NodeKind,
  NodeRequest,
  NodeService,
  PeerRequest,
} from '@gaios/services/internal';

/** The part of the router that asks one peer. */
export interface PeerAsker {
  send(to: number, request: NodeRequest | PeerRequest, options: AttemptOptions): Promise<unknown>;
}

const ATTEMPT = { timeoutMs: 10_000 };

export class AllGroups {
  readonly #context: MachinesContext;
  readonly #local: NodeService;
  readonly #router: PeerAsker;
  readonly #locator: Locator;

  constructor(context: MachinesContext, local: NodeService, router: PeerAsker, locator: Locator) {
    this.#context = context;
    this.#local = local;
    this.#router = router;
    this.#locator = locator;
  }

  /**
   * The groups that exist, as far as this node has executed group 0. Groups that are being destroyed, or are not
   * bootstrapped, are left out.
   */
  get groupIdxs(): number[] {
    const { directory } = this.#context;
    return directory
      .show()
      .flatMap(({ groupIdx, state }) =>
        state === 'live' && !directory.awaitsBootstrap(groupIdx) ? groupIdx : [],
      );
  }

  /** Whether a group has no quorum without those of `nodeIds` that are down. */
  needs(groupIdx: number, nodeIds: readonly number[]): boolean {
    const { nodeId: self, peers } = this.#context;
    const voters = this.votersOf(groupIdx);
    const gone = voters.filter((id) => nodeIds.includes(id) && id !== self && !peers.liveness.isUp(id));
    return gone.length > 0 && gone.length * 2 >= voters.length;
  }

  /** Whoever is a member, or a voter, of any group that is bootstrapped. Absent learners do not count. */
  get nodeIds(): { readonly members: readonly number[]; readonly voters: readonly number[] } {
    const { directory, groups } = this.#context;
    const isBootstrapped = ({ groupIdx }: { readonly groupIdx: number }): boolean =>
      !directory.awaitsBootstrap(groupIdx);
    const running = groups.all.filter(isBootstrapped);
    const listed = directory.show().filter((entry) => entry.state === 'live' && isBootstrapped(entry));
    const all = [...listed, ...running].flatMap(({ members }) => members);
    const voters = [
      ...all.filter(({ role }) => role === 'voter').map(({ nodeId }) => nodeId),
      // An empty replica has its configuration from the options, which may name nodes that are gone.
      ...running.flatMap(({ historyId, view }) => (historyId === 0 ? [] : votersOf(view.configuration))),
    ];
    const members = sorted([...voters, ...all.map(({ nodeId }) => nodeId)]);
    const absent = absentLearners(this.#context, members, () => voters);
    return { members: members.filter((nodeId) => !absent.includes(nodeId)), voters: sorted(voters) };
  }

  votersOf(groupIdx: number): number[] {
    return this.#locator.votersOf(groupIdx);
  }

  /** `nodeId` may be this node. */
  async askNode<K extends NodeKind>(
    nodeId: number,
    request: NodeRequest<K> & { readonly kind: K },
  ): Promise<NodeAnswer<K>> {
    if (nodeId === this.#context.nodeId) return this.#local.request(request, ATTEMPT);
    if (!this.#context.peers.liveness.isUp(nodeId))
      throw new GaiosError('UNAVAILABLE', `node ${nodeId} is down`);
    return (await this.#router.send(nodeId, request, ATTEMPT)) as NodeAnswer<K>;
  }

  /**
   * Asks the nodes that run the group in turn, this node first, until one answers. Rejects with the error of the first.
   */
  async ask<K extends NodeKind>(request: NodeRequest<K> & { readonly kind: K }): Promise<NodeAnswer<K>> {
    const { groupIdx } = request;
    const { nodeId: self, peers } = this.#context;
    const others = this.#locator.locate(groupIdx).nodeIds.filter((nodeId) => nodeId !== self);
    const errors: Error[] = [];
    for (const nodeId of this.#locator.serves(groupIdx) ? [self, ...others] : others) {
      try {
        if (nodeId === self || peers.liveness.isUp(nodeId)) return await this.askNode(nodeId, request);
      } catch (error) {
        errors.push(error as Error);
      }
    }
    const detail = `no node that runs group ${groupIdx} is up`;
    throw errors[0] ?? new GaiosError('UNAVAILABLE', detail, { facts: { groupIdx } });
  }
}

const sorted = (nodeIds: readonly number[]): number[] => [...new Set(nodeIds)].toSorted((a, b) => a - b);
