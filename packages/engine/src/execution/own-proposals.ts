/**
 * Reports what became of this process's own proposals while the log is executed. The callers get their results. The
 * replica learns which proposals are finished, and which came too early and must be proposed again.
 */

import { appended, NONE, type ClientResult } from '@gaios/core';
import type { Skip, WaitingProposals } from './types.ts';
import { fateOf } from './restore.ts';
import type { ReplayState } from './replay-state.ts';
import { decodeResult } from './result-bytes.ts';

/** The remembered answer to a request that was executed before. `result` is undefined if it is lost. */
export type Remembered =
  Pick<ClientResult<Uint8Array | undefined>, 'instanceId' | 'batchIndex' | 'result'> | 'expired';

export class OwnProposals {
  readonly #proposals: WaitingProposals;
  #done: readonly number[] = NONE;
  #early: readonly number[] = NONE;

  constructor(proposals: WaitingProposals) {
    this.#proposals = proposals;
  }

  /** Whether nothing was reported since the last `take`. */
  get isEmpty(): boolean {
    return this.#done.length === 0 && this.#early.length === 0;
  }

  take(): { readonly done: readonly number[]; readonly early: readonly number[] } {
    const taken = { done: this.#done, early: this.#early };
    this.#done = NONE;
    this.#early = NONE;
    return taken;
  }

  executed(seq: number, instanceId: number, batchIndex: number, result: unknown): void {
    this.#proposals.executed(seq, instanceId, batchIndex, result);
    this.#done = appended(this.#done, seq);
  }

  skipped(seq: number, why: Skip): void {
    this.#proposals.skipped(seq, why);
    this.#done = appended(this.#done, seq);
  }

  early(seq: number): void {
    this.#early = appended(this.#early, seq);
  }

  /**
   * Answers a proposal with the remembered result of its request, which this node has executed before or a checkpoint
   * contains.
   */
  answered(seq: number, answer: Remembered): void {
    if (answer === 'expired') return this.skipped(seq, 'expired');
    const { instanceId, batchIndex, result } = answer;
    if (result === undefined) this.skipped(seq, 'repeat');
    else this.executed(seq, instanceId, batchIndex, decodeResult(result));
  }

  /**
   * Settles this process's waiting proposals after a checkpoint was restored, since the checkpoint may contain some of
   * them. Proposals that may still be executed are proposed again. `state` is the state of the checkpoint.
   */
  restored(state: ReplayState): void {
    for (const [seq, request] of this.#proposals.waiting()) {
      const fate = fateOf(state, seq, request);
      if (fate.kind === 'waits') this.early(seq);
      if (fate.kind === 'executed') this.answered(seq, fate);
      if (fate.kind === 'over') this.skipped(seq, fate.why);
    }
  }
}
