/**
 * Asks for the trial of a migration in one group, and waits for its verdict (packages/typed/serving/README.md, "Trials"). Every
 * node asks the same voter, so a new leader finds the verdict that its predecessor has asked for.
 */

import { sleep } from '@gaios/engine/internal';
import { GaiosError, type Clock, type ErrorCode } from '@gaios/sm-base';
import type { ReleaseWait, Decision, NodeAnswer, NodeRequest } from '@gaios/services/internal';
import type { AllGroups } from './all-groups.ts';

const POLL_MS = 250;
/** Status leaves out shorter trials, so that the retries of a failing one do not hide its error. */
const SHOWN_FROM_MS = 1_000;
/** A node that runs a trial looks as if it were down. */
const SILENCE: ReadonlySet<ErrorCode> = new Set(['TIMEOUT', 'UNAVAILABLE']);

type Request = NodeRequest<'trySwitch'>;

export interface Asking {
  readonly decision: Decision | undefined;
  /** False ends the wait. */
  readonly isWanted: () => boolean;
}

export class TrialRequests {
  readonly #groups: AllGroups;
  readonly #clock: Clock;
  readonly #underWay = new Set<{ readonly request: Request; readonly sinceMs: number; nodeId: number }>();
  #isStopped = false;

  constructor(groups: AllGroups, clock: Clock) {
    this.#groups = groups;
    this.#clock = clock;
  }

  /** The trial for which this node has waited longest. */
  get waiting(): ReleaseWait | undefined {
    const [oldest] = this.#underWay;
    if (oldest === undefined) return undefined;
    const { request, nodeId, sinceMs } = oldest;
    const { groupIdx, smId } = request;
    const waitedMs = this.#clock.monotonicMs() - sinceMs;
    if (waitedMs < SHOWN_FROM_MS) return undefined;
    const message =
      `node ${nodeId} was asked ${Math.round(waitedMs / 1000)} s ago to try the migration of machine ${smId} in group ${groupIdx}. ` +
      'That node does not answer during the trial. If its process has ended for good, repeat the trial with `gaios machine upgrade`';
    return { reason: 'trial', message, nodeIds: [nodeId], groupIdx, smId };
  }

  /** It has no time limit. Silence must not pass the trial on, or a fatal one would end one node after the other. */
  async verdict(request: Request, { decision, isWanted }: Asking): Promise<NodeAnswer<'trySwitch'>> {
    const passedOver = [...(decision?.without ?? [])];
    const asked = { request, sinceMs: this.#clock.monotonicMs(), nodeId: 0 };
    this.#underWay.add(asked);
    try {
      let retries = decision !== undefined;
      /** The node whose trial the voter waits for. */
      let runner: number | undefined;
      while (!this.#isStopped && isWanted()) {
        const voters = this.#groups.votersOf(request.groupIdx).filter((each) => !passedOver.includes(each));
        if (voters.length === 0) break;
        const voter = Math.max(...voters);
        asked.nodeId = runner ?? voter;
        try {
          return await this.#groups.askNode(voter, { ...request, retries });
        } catch (error) {
          if (!(error instanceof GaiosError)) throw error;
          runner = error.facts['runner'] as number | undefined;
          // An operator's word is good for one trial. A voter that waits has begun none.
          retries &&= runner !== undefined;
          if (error.code === 'GROUP_STALLED' && voters.length > 1) passedOver.push(voter);
          else if (SILENCE.has(error.code)) await sleep(this.#clock, POLL_MS);
          else throw error;
        }
      }
      throw new GaiosError('UNAVAILABLE', `no voter of group ${request.groupIdx} has tried the release`);
    } finally {
      this.#underWay.delete(asked);
    }
  }

  stop(): void {
    this.#isStopped = true;
  }
}
