/**
 * The startup check, which compares a replica with the voters as soon as it has started. It covers the plain
 * `StateMachine`s that have a `stateHash` or a database. Until the check ends, the replica gets no vote, and its node
 * is not ready. If no comparison is possible, the check ends without one.
 */

import { votersOf } from '@gaios/core';
import { isOnlyVoter } from '@gaios/core/internal';
import { waitUntil } from '../../util/sleep.ts';
import type { ComparedMachine, ComparedMachines } from '../compared-machine.ts';
import type { Forks } from '../forks.ts';
import { proposeAuditValue } from '../propose.ts';
import { isMajority, PATIENCE_MS, type Round } from '../round.ts';
import { isHintOnly } from './aspects.ts';
import { throwingLine, type StateRounds } from './state-rounds.ts';
import type { AuditParts } from '../types.ts';

/**
 * How long the check waits for the voters' reports, as a multiple of the time limit of one hash. It must not wait for
 * ever, since a voter that takes no hash sends no report.
 */
const ANSWER_LIMITS = 4;

interface Comparers {
  readonly machines: ComparedMachines;
  readonly stateRounds: StateRounds;
  readonly forks: Forks;
  readonly rounds: () => readonly Round[];
}

export class StartupCheck {
  readonly #parts: AuditParts;
  readonly #machines: ComparedMachines;
  readonly #rounds: StateRounds;
  readonly #forks: Forks;
  readonly #kept: () => readonly Round[];
  #hasBegun = false;
  #heldSinceMs: number | undefined;
  /** The machines whose hash has thrown in the startup check, and ever since. */
  #throwing: readonly ComparedMachine[] = [];

  constructor(parts: AuditParts, { machines, stateRounds, forks, rounds }: Comparers) {
    this.#parts = parts;
    this.#machines = machines;
    this.#rounds = stateRounds;
    this.#forks = forks;
    this.#kept = rounds;
    stateRounds.onHashed = (machine) => this.#setThrowing(this.#throwing.filter((each) => each !== machine));
  }

  /** Whether the startup check has not ended, and a majority could judge this replica. */
  get isPending(): boolean {
    if (this.#forks.checkEndedAt < Infinity || !this.#mayPropose) return false;
    if (this.#rounds.smIds.length === 0 && !this.#hasRows) return false;
    return isMajority(this.#judges.length, this.#voters);
  }

  /**
   * Whether automatic checkpoints have to wait, because the code that would write them has not passed the startup check
   * yet.
   */
  get holdsCheckpoints(): boolean {
    const { group, clock } = this.#parts;
    if (this.#forks.checkEndedAt < Infinity || this.#machines.withStateHash.length === 0) return false;
    if (this.#hasBegun || this.isPending || !group.hasReplayed) return true;
    // Wait a little longer, since the replica may not have reached the voters yet. The wait is limited, so that a
    // replica that takes long to catch up does not have to keep its whole log.
    return clock.monotonicMs() < (this.#heldSinceMs ??= clock.monotonicMs()) + PATIENCE_MS;
  }

  /** Why this replica has failed its startup check, if it has and still serves. */
  get failure(): string | undefined {
    const fork = this.#forks.failedCheck;
    const [throwing] = this.#throwing;
    if (fork !== undefined || throwing === undefined) return fork?.text;
    // A throwing hash fails the check only if a majority of the voters are free of that fault. Otherwise, as after a
    // restart of the whole cluster, no node would be ready.
    const { liveness, self } = this.#parts;
    const sound = this.#voters.filter(
      (nodeId) => nodeId !== self.nodeId && liveness.heartbeatOf(nodeId)?.failedChecks === undefined,
    );
    return isMajority(sound.length, this.#voters) ? throwingLine(throwing.inWords) : undefined;
  }

  /**
   * Begins the check once the replica is ready for it. Call it when the replica has executed something, or may have
   * found its leader.
   */
  review(): void {
    const { group, hashTurns, self } = this.#parts;
    if (this.#hasBegun || !group.hasReplayed || group.lacksState || !this.#mayPropose) return;
    const isAlone = isOnlyVoter(group.view.configuration, self.nodeId);
    if (!isAlone && !group.leadership.isKnown) return;
    this.#hasBegun = true;
    const { limitMs } = this.#rounds;
    if (this.isPending) void hashTurns.addCheck((hasTime) => this.#run(hasTime), limitMs);
    else this.#end();
  }

  stop(): void {
    this.#setThrowing([]);
  }

  /** Asks for a round, waits for the voters' reports, and ends the check. Never rejects. */
  async #run(hasTime: boolean): Promise<void> {
    const { group, clock } = this.#parts;
    const limitMs = ANSWER_LIMITS * this.#rounds.limitMs;
    // A replica with a known fork is checked even if the node's time for checks is used up. Only a comparison can show
    // that the restart has fixed the fork.
    const isWanted = (): boolean => this.isPending && (hasTime || this.#forks.isForked);
    // Wait until this node may take its first hash. It may not have reached a voter yet, or another voter may be busy
    // with its own first hash.
    await waitUntil(clock, () => !isWanted() || group.leads || this.#rounds.mayTry, limitMs);
    const ask = async (): Promise<number | undefined> => (isWanted() ? this.#ask() : undefined);
    // Ask up to twice, because a change of leader may lose the first proposal.
    const instanceId = (await ask()) ?? (await ask());
    const isOver = (): boolean => instanceId === undefined || !this.isPending || this.#isAnswered(instanceId);
    await waitUntil(clock, isOver, limitMs);
    if (isWanted()) this.#setThrowing(this.#machines.withStateHash.filter(({ hashFailure }) => hashFailure));
    this.#end();
  }

  #end(): void {
    this.#forks.checkEndedAt = this.#parts.group.executor.executedUpTo;
  }

  #setThrowing(machines: readonly ComparedMachine[]): void {
    const { group, liveness } = this.#parts;
    this.#throwing = machines;
    liveness.hashes.throwing[machines.length > 0 ? 'add' : 'delete'](group.groupIdx);
  }

  get #voters(): readonly number[] {
    return votersOf(this.#parts.group.view.configuration);
  }

  /**
   * Asks for a round, and resolves with its instance, if it has begun. If there is no `stateHash` to ask for, an
   * ordinary round is enough, since each round hashes the rows of a small database.
   */
  async #ask(): Promise<number | undefined> {
    const instanceId = await this.#rounds.askAtOnce();
    if (instanceId !== undefined || !this.#hasRows) return instanceId;
    const end = await proposeAuditValue(this.#parts, { kind: 'compare' });
    return typeof end === 'number' ? end : undefined;
  }

  get #hasRows(): boolean {
    return this.#machines.used.some(({ hasRows }) => hasRows);
  }

  #isAnswered(instanceId: number): boolean {
    const round = this.#kept().find((each) => each.instanceId === instanceId);
    if (round === undefined) return false;
    const isAgreed = round.verdicts().every((each) => each.kind === 'agreed' || isHintOnly(each));
    return isAgreed || this.#judges.every((nodeId) => round.hasHeard(nodeId));
  }

  get #mayPropose(): boolean {
    return this.#parts.group.view.bound && this.#parts.group.refusal(true) === undefined;
  }

  /** The other voters that can report a hash. */
  get #judges(): number[] {
    const { self, executes } = this.#parts;
    return this.#voters.filter((nodeId) => nodeId !== self.nodeId && executes(nodeId));
  }
}
