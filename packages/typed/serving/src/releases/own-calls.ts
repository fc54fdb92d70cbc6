/**
 * Holds back the first calls of a node's own handles while the cluster is about to switch to the node's release. A program
 * that calls its machines as soon as it has started would otherwise meet the old code, and might end before the switch.
 * The calls never wait for a deployment on other nodes, or for an operator.
 */

import type { AttemptOptions, MachineService } from '@gaios/handles/internal';
import { limited, notExecuted, sleep, timeLeft } from '@gaios/engine/internal';
import { readRegistry, type ChoiceParts } from './choice.ts';

export interface SwitchProgress {
  /** Whether a replica of this node runs another release, and its switch has not failed. */
  isPending(): boolean;
  /** Whether this node, as the leader of group 0, has found that the release must wait. */
  isBlocked(): boolean;
}

const POLL_MS = 50;
/**
 * The most polls. They are counted, because a migration blocks this node for any length of time. Among several voters, only
 * the leader knows what a release waits for, so a node gives up sooner there.
 */
const POLLS_MAX = { soleVoter: 400, amongVoters: 40 };

export class OwnCalls {
  readonly #parts: ChoiceParts;
  readonly #progress: SwitchProgress;
  /** Resolves when the calls may go on, in their order. The first call sets it. */
  #opened: Promise<void> | undefined;
  #resolve: (() => void) | undefined;
  #isOpen = false;

  constructor(parts: ChoiceParts, progress: SwitchProgress) {
    this.#parts = parts;
    this.#progress = progress;
  }

  before(service: MachineService): MachineService {
    return {
      request: (request, options) =>
        this.#mustWait()
          ? this.#wait(options).then((left) => service.request(request, left))
          : service.request(request, options),
    };
  }

  readonly open = (): void => {
    this.#isOpen = true;
    this.#resolve?.();
  };

  #mustWait(): boolean {
    if (this.#opened === undefined && !this.#isOpen && !this.#progress.isPending()) this.open();
    return !this.#isOpen;
  }

  /** Resolves with the options for the rest of the attempt. */
  async #wait(options: AttemptOptions): Promise<AttemptOptions> {
    const { clock } = this.#parts.context;
    const left = timeLeft(clock, options);
    this.#opened ??= new Promise((resolve) => {
      this.#resolve = resolve;
      void this.#awaitSwitch().then(this.open, this.open);
    });
    // What other nodes do must not cost a call more than half of its time.
    const timer = this.#isSoleVoter ? undefined : clock.setTimer(options.timeoutMs / 2, this.open);
    try {
      await limited(clock, this.#opened, { ...options, facts: {} });
    } catch (error) {
      throw notExecuted(error);
    } finally {
      timer?.cancel();
    }
    return { ...options, ...left() };
  }

  /** Rejects as a read in group 0 does. */
  async #awaitSwitch(): Promise<void> {
    const { context, released } = this.#parts;
    await readRegistry(context);
    const polls = POLLS_MAX[this.#isSoleVoter ? 'soleVoter' : 'amongVoters'];
    for (let poll = 0; poll < polls && !this.#isOpen && this.#progress.isPending(); poll++) {
      if (!released.isTarget && (this.#progress.isBlocked() || (await this.#waitsForVoter()))) return;
      await sleep(context.clock, POLL_MS);
    }
  }

  /** A voter that does not answer is no reason yet, since this node may still be connecting to it. */
  async #waitsForVoter(): Promise<boolean> {
    const { peers, groups, released } = this.#parts;
    const answers = [...(await peers.survey(groups.nodeIds.voters)).values()];
    return answers.some((each) => each && (each.hash !== released.own.hash || each.holdsUpgrades));
  }

  get #isSoleVoter(): boolean {
    const { context, groups } = this.#parts;
    return groups.nodeIds.voters.every((nodeId) => nodeId === context.nodeId);
  }
}
