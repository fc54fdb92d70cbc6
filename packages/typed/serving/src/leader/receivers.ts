/** How the relays of a node reach the groups to which they take messages, and what it knows of their incarnations. */

import type { AttemptOptions } from '@gaios/handles/internal';
import type {
  Router,
  Locator,
  NodeAnswer,
  NodeKind,
  NodeRequest,
  NodeService,
  MachinesContext,
} from '@gaios/services/internal';

export class Receivers implements NodeService {
  readonly #context: MachinesContext;
  readonly #router: Router;
  readonly #locator: Locator;
  /** The groups whose replica on this node has failed a request. It may be stalled, while the others are well. */
  readonly #avoided = new Set<number>();

  constructor(context: MachinesContext, router: Router, locator: Locator) {
    this.#context = context;
    this.#router = router;
    this.#locator = locator;
  }

  async request<K extends NodeKind>(
    request: NodeRequest<K> & { readonly kind: K },
    options: AttemptOptions,
  ): Promise<NodeAnswer<K>> {
    const { groups } = this.#context;
    const { groupIdx } = request;
    const isAvoided = this.#avoided.has(groupIdx) && groups.at(groupIdx)?.leads !== true;
    const peer = isAvoided ? (this.#locator.peerFor(groupIdx) ?? 0) : 0;
    try {
      return await (peer === 0
        ? this.#router.request(request, options)
        : this.#router.ask(peer, request, options));
    } catch (error) {
      if (peer === 0) this.#avoided.add(groupIdx);
      else this.#avoided.delete(groupIdx);
      throw error;
    }
  }

  /** The incarnation of a group, as far as this node knows. Undefined if there is no such group. */
  incarnationOf(groupIdx: number): number | undefined {
    return this.#context.directory.exists(groupIdx)
      ? (this.#context.directory.entryOf(groupIdx)?.life ?? 0)
      : undefined;
  }

  /** The same by a linearizable read. */
  async incarnationNow(groupIdx: number, options: AttemptOptions): Promise<number | undefined> {
    const directory = this.#context.groups.at(0);
    if (directory === undefined) throw this.#context.directory.absence(0);
    await directory.read(options);
    return this.incarnationOf(groupIdx);
  }
}
