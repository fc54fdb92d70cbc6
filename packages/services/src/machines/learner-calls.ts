/**
 * Passes requests to this node's own replicas. A group does not wait for its learners before it switches to new code, so a
 * learner may stall while it has calls. Those calls fail with UNAVAILABLE, and their handles repeat them at another node.
 */

import { GaiosError } from '@gaios/sm-base';
import type { MachinesContext } from './context.ts';
import type { Locator } from './locator.ts';
import {
  outcomeOf,
  type NodeAnswer,
  type NodeKind,
  type NodeRequest,
  type NodeService,
  type RequestOptions,
} from './requests.ts';

export class LearnerCalls implements NodeService {
  readonly #context: MachinesContext;
  readonly #local: NodeService;
  readonly #locator: Locator;
  /** The functions that end the waiting calls, by group. */
  readonly #waiting = new Map<number, Set<() => void>>();

  constructor(context: MachinesContext, local: NodeService, locator: Locator) {
    this.#context = context;
    this.#local = local;
    this.#locator = locator;
  }

  request<K extends NodeKind>(
    request: NodeRequest<K> & { readonly kind: K },
    options: RequestOptions,
  ): Promise<NodeAnswer<K>> {
    const answer = this.#local.request(request, options);
    const isLearner = this.#context.groups.at(request.groupIdx)?.view.votes === false;
    return isLearner ? this.#untilOutdated(request, answer) : answer;
  }

  /** Ends the group's calls if it has stalled for lack of the new code. */
  stalled(groupIdx: number): void {
    if (this.#locator.serves(groupIdx)) return;
    const calls = this.#waiting.get(groupIdx);
    for (const end of calls ?? []) end();
    calls?.clear();
    this.#waiting.delete(groupIdx);
  }

  #untilOutdated<Answer>({ groupIdx, kind }: NodeRequest, answer: Promise<Answer>): Promise<Answer> {
    const calls = this.#waiting.get(groupIdx) ?? new Set();
    return new Promise((resolve, reject) => {
      const end = (): void =>
        reject(
          new GaiosError('UNAVAILABLE', `this node lacks the code that group ${groupIdx} now runs`, {
            facts: { groupIdx },
            outcome: outcomeOf(kind),
          }),
        );
      const fail = (error: unknown): void => {
        // A machine refuses views from its first failure on, but the group reports a stall only after a second attempt.
        if (error instanceof GaiosError && error.code === 'GROUP_STALLED') this.stalled(groupIdx);
        reject(error);
      };
      this.#waiting.set(groupIdx, calls.add(end));
      void answer.then(resolve, fail).finally(() => {
        if (calls.delete(end) && calls.size === 0) this.#waiting.delete(groupIdx);
      });
    });
  }
}
