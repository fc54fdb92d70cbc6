/**
 * The startup check of the machines on bytes that have a `stateHash` or a database. A replica that has started asks for a round at once.
 * Meanwhile it gets no vote, and its node is not ready. Where no comparison is possible, the startup check
 * ends without one.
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

/** How long the voters have for their reports, in limits of one hash. A voter that takes no hash sends no report. */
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

  /** Whether no automatic checkpoint may be made yet, since the code that would write it has yet to be tried. */
  get holdsCheckpoints(): boolean {
    const { group, clock } = this.#parts;
    if (this.#forks.checkEndedAt < Infinity || this.#machines.withStateHash.length === 0) return false;
    if (this.#hasBegun || this.isPending || !group.hasReplayed) return true;
    // The replica may have yet to reach the voters. But one that catches up for long must not keep its whole log.
    return clock.monotonicMs() < (this.#heldSinceMs ??= clock.monotonicMs()) + PATIENCE_MS;
  }

  /** Why this replica has failed its startup check, if it has and still serves. */
  get failure(): string | undefined {
    const fork = this.#forks.failedCheck;
    const [throwing] = this.#throwing;
    if (fork !== undefined || throwing === undefined) return fork?.text;
    // If most voters have that fault, as after a restart of the whole cluster, no node would be ready.
    const { liveness, self } = this.#parts;
    const sound = this.#voters.filter(
      (nodeId) => nodeId !== self.nodeId && liveness.heartbeatOf(nodeId)?.failedChecks === undefined,
    );
    return isMajority(sound.length, this.#voters) ? throwingLine(throwing.inWords) : undefined;
  }

  /** Call when the replica has executed something, or may have found its leader. */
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

  /** Never rejects. */
  async #run(hasTime: boolean): Promise<void> {
    const { group, clock } = this.#parts;
    const limitMs = ANSWER_LIMITS * this.#rounds.limitMs;
    // Only a comparison can show that a restart has mended a fork.
    const isWanted = (): boolean => this.isPending && (hasTime || this.#forks.isForked);
    // This node may have yet to reach a voter, or a voter may be in its first hash.
    await waitUntil(clock, () => !isWanted() || group.leads || this.#rounds.mayTry, limitMs);
    const ask = async (): Promise<number | undefined> => (isWanted() ? this.#ask() : undefined);
    // A change of the leader may lose a value.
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

  /** Resolves with the instance of the round, if there is one. Each round hashes the rows of a small database. */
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
