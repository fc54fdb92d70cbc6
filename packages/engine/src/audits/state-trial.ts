/**
 * The trial of the machines with a `stateHash`: a replica that has started asks for a round at once. Until the voters have
 * answered, the replica gets no vote, and its node is not ready. Where no comparison is possible, the trial ends without one.
 */

import { votersOf } from '@gaios/core';
import { waitUntil } from '../util/sleep.ts';
import type { Forks } from './forks.ts';
import type { Round } from './round.ts';
import type { StateRounds } from './state-rounds.ts';
import type { AuditParts } from './types.ts';
import { isMajority } from './verdict.ts';

/** How long the voters have for their reports, in limits of one hash. A voter that takes no hash sends no report. */
const ANSWER_LIMITS = 4;

export class StateTrial {
  readonly #parts: AuditParts;
  readonly #rounds: StateRounds;
  readonly #forks: Forks;
  readonly #kept: () => readonly Round[];
  #hasBegun = false;

  constructor(parts: AuditParts, rounds: StateRounds, forks: Forks, kept: () => readonly Round[]) {
    this.#parts = parts;
    this.#rounds = rounds;
    this.#forks = forks;
    this.#kept = kept;
  }

  /** Whether the trial has not ended, and a majority could judge this replica. */
  get isPending(): boolean {
    if (this.#forks.trialEndedAt < Infinity || this.#rounds.smIds.length === 0 || !this.#mayPropose)
      return false;
    return isMajority(this.#judges.length, votersOf(this.#parts.group.view.configuration));
  }

  /** Call when the replica has executed something, or may have found its leader. */
  review(): void {
    const { group, hashTurns } = this.#parts;
    if (this.#hasBegun || !group.hasReplayed || group.lacksState) return;
    if (!group.leadership.isKnown || !this.#mayPropose) return;
    this.#hasBegun = true;
    if (this.isPending) hashTurns.addTrial((hasTime) => this.#run(hasTime), this.#rounds.limitMs);
    else this.#forks.trialEndedAt = group.executor.executedUpTo;
  }

  /** Never rejects. */
  async #run(hasTime: boolean): Promise<void> {
    const { group, clock } = this.#parts;
    const limitMs = ANSWER_LIMITS * this.#rounds.limitMs;
    // Only a comparison can show that a restart has mended a fork.
    const isWanted = (): boolean => this.isPending && (hasTime || this.#forks.isForked);
    // This node may have yet to reach a voter, or a voter may be in its first hash.
    await waitUntil(clock, () => !isWanted() || group.leads || this.#rounds.mayTry, limitMs);
    const ask = async (): Promise<number | undefined> => (isWanted() ? this.#rounds.askAtOnce() : undefined);
    // A change of the leader may lose a value.
    const instanceId = (await ask()) ?? (await ask());
    const isOver = (): boolean => instanceId === undefined || !this.isPending || this.#isAnswered(instanceId);
    await waitUntil(clock, isOver, limitMs);
    this.#forks.trialEndedAt = group.executor.executedUpTo;
  }

  #isAnswered(instanceId: number): boolean {
    const round = this.#kept().find((each) => each.instanceId === instanceId);
    if (round === undefined) return false;
    const isAgreed = round.verdicts().every(({ kind }) => kind === 'agreed');
    return isAgreed || this.#judges.every((nodeId) => round.hasHeard(nodeId));
  }

  get #mayPropose(): boolean {
    return this.#parts.group.view.bound && this.#parts.group.refusal(true) === undefined;
  }

  /** The other voters that can report a hash. */
  get #judges(): number[] {
    const { group, self, executes } = this.#parts;
    return votersOf(group.view.configuration).filter((nodeId) => nodeId !== self.nodeId && executes(nodeId));
  }
}
