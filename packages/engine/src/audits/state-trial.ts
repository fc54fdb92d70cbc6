/**
 * The trial of the machines with a `stateHash`: a replica that has started asks for a round at once. Until the voters have
 * answered, the replica gets no vote, and its node is not ready. Where no comparison is possible, the trial ends without one.
 */

import { votersOf } from '@gaios/core';
import { waitUntil } from '../util/sleep.ts';
import type { ComparedMachines } from './compared-machine.ts';
import type { DivergenceDetector } from './divergence-detector.ts';
import type { Forks } from './forks.ts';
import { STATE, type Round } from './round.ts';
import type { StateRounds } from './state-rounds.ts';
import type { AuditParts } from './types.ts';
import { isMajority } from './verdict.ts';

/** How long the voters have for their reports, in limits of one hash. A voter that takes no hash sends no report. */
const ANSWER_LIMITS = 4;

interface TrialParts {
  readonly machines: ComparedMachines;
  readonly rounds: StateRounds;
  readonly detector: DivergenceDetector;
  readonly forks: Forks;
  readonly roundAt: (instanceId: number) => Round | undefined;
}

export class StateTrial {
  readonly #parts: AuditParts;
  readonly #comparison: TrialParts;
  #step: 'catches up' | 'compares' | 'over' = 'catches up';
  /** The instance at which the trial has ended. A fork that begins later is not the fault of the start. */
  #endedAt = Infinity;

  constructor(parts: AuditParts, comparison: TrialParts) {
    this.#parts = parts;
    this.#comparison = comparison;
  }

  get isPending(): boolean {
    return this.#step !== 'over' && this.#isPossible;
  }

  /** Whether a majority has had another state ever since the trial. */
  get hasFailed(): boolean {
    const { machines, forks } = this.#comparison;
    return machines.withStateHash.some(({ smId }) => forks.isOutvotedSince(smId, this.#endedAt));
  }

  /** Call when the replica has executed something, or may have found its leader. */
  review(): void {
    if (this.#step !== 'catches up') return;
    const { group, hashTurns } = this.#parts;
    if (!group.hasReplayed || group.lacksState || !group.leadership.isKnown || !this.#mayPropose) return;
    this.#step = 'compares';
    if (this.#isPossible)
      hashTurns.addTrial((hasTime) => this.#run(hasTime), this.#comparison.rounds.limitMs);
    else this.#end();
  }

  /** Never rejects. */
  async #run(hasTime: boolean): Promise<void> {
    const { rounds, forks } = this.#comparison;
    // Only a comparison can show that a restart has mended a fork.
    const mayAsk = (): boolean => this.#isPossible && (hasTime || forks.isForked);
    const ask = async (): Promise<number | undefined> => (mayAsk() ? rounds.askAtOnce() : undefined);
    // A change of the leader may lose a value.
    const instanceId = (await ask()) ?? (await ask());
    if (instanceId !== undefined) {
      const isDone = (): boolean => !this.#isPossible || this.#isAnswered(instanceId);
      await waitUntil(this.#parts.clock, isDone, ANSWER_LIMITS * rounds.limitMs);
    }
    this.#end();
  }

  #end(): void {
    this.#step = 'over';
    this.#endedAt = this.#parts.group.executor.executedUpTo;
  }

  #isAnswered(instanceId: number): boolean {
    const { rounds, detector, roundAt } = this.#comparison;
    const round = roundAt(instanceId);
    if (round === undefined) return false;
    const isOpen = (smId: number): boolean =>
      round.has(smId, STATE) && !detector.hasDecided(smId, instanceId);
    return !rounds.smIds.some(isOpen) || this.#judges.every((nodeId) => round.hasHeard(nodeId));
  }

  get #mayPropose(): boolean {
    const { group } = this.#parts;
    return group.view.bound && group.refusal(true) === undefined;
  }

  get #isPossible(): boolean {
    if (this.#comparison.rounds.smIds.length === 0 || !this.#mayPropose) return false;
    return isMajority(this.#judges.length, votersOf(this.#parts.group.view.configuration));
  }

  /** The other voters that can report a hash. */
  get #judges(): number[] {
    const { group, self, executes } = this.#parts;
    return votersOf(group.view.configuration).filter((nodeId) => nodeId !== self.nodeId && executes(nodeId));
  }
}
