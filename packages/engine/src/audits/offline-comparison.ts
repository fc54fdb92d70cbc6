/**
 * Checks a replay without a node against the hashes that the replicas have written to the log (docs/internals/machines.md,
 * "Comparing replicas"). It takes the same rounds as they did, and meets their reports a little later.
 */

import { votersOf, type Configuration } from '@gaios/core';
import { AUDIT_SM_ID, CHECKPOINT_SM_ID, decodeBatch, GaiosError, type StateMachine } from '@gaios/sm-base';
import type { Hashes } from './comparison-values.ts';
import { decodeJson } from './encoding.ts';
import { subjectOf } from './fork.ts';
import { HashedMachine } from './hashed-machine.ts';
import { excusedText, Round, ROUNDS_KEPT } from './round.ts';
import { NODE_WORK } from './round-budget.ts';
import type { TypedMachines } from './types.ts';
import { decodeAudit, hasKeptState } from './values.ts';

export interface OfflineComparisonParts {
  readonly groupIdx: number;
  /** The replay's state, as of the last instance that it has opened. */
  readonly state: {
    readonly nowMs: number;
    readonly checksum: number;
    readonly configuration: Configuration;
  };
  /** The instance of the checkpoint from which the replay begins, or 0. */
  readonly startsAfter: number;
  readonly typedMachines: TypedMachines;
  /** The machines that have a state so far. */
  readonly used: () => readonly StateMachine[];
  /** Called with REPLICA_DIFFERS if the replay does not have the cluster's state. Only the first difference is told. */
  readonly onDifference: (error: GaiosError) => void;
  readonly warn: (text: string) => void;
}

const isMarker = (payload: Uint8Array): boolean =>
  decodeJson(payload, ({ kind }: { readonly kind?: unknown }) => kind) === 'take';

interface TimedRound {
  readonly round: Round;
  readonly nowMs: number;
}

export class OfflineComparison {
  readonly #parts: OfflineComparisonParts;
  readonly #machines = new Map<number, HashedMachine>();
  /** The machines of which it has said that they differ from an earlier version. */
  readonly #excused = new Set<number>();
  #rounds: readonly TimedRound[] = [];
  /** The agreed time of the last round that nothing has contradicted, or else of the start. */
  #soundMs: number;
  /** The agreed time of the instance before the present one. */
  #beforeMs: number;
  #executedUpTo = 0;
  #hasDiffered = false;
  #hasWarned = false;

  constructor(parts: OfflineComparisonParts) {
    this.#parts = parts;
    this.#soundMs = this.#beforeMs = parts.state.nowMs;
  }

  /** Call when all operations of an instance are executed. */
  executed(instanceId: number, value: Uint8Array): void {
    if (this.#hasDiffered) return;
    this.#executedUpTo = instanceId;
    if (hasKeptState(value)) {
      this.end();
      return this.#differs(
        `an operator resolved a fork at instance ${instanceId}`,
        instanceId,
        this.#beforeMs,
      );
    }
    if (this.hear(value)) this.#take(instanceId);
    this.#beforeMs = this.#parts.state.nowMs;
  }

  /** Takes the reports in a value, which may come after the replay's end. Returns whether the value begins a round. */
  hear(value: Uint8Array): boolean {
    let beginsRound = false;
    for (const { smId, payload } of decodeBatch(value).proposals) {
      const said = smId === AUDIT_SM_ID ? decodeAudit(payload) : undefined;
      if (said?.kind === 'hashes') this.#heard(said);
      if (said?.kind === 'forks')
        for (const fork of said.forks) if (fork.cause === 'split') this.#split(fork);
      beginsRound ||= said?.kind === 'compare' || (smId === CHECKPOINT_SM_ID && isMarker(payload));
    }
    return beginsRound;
  }

  /** Judges the rounds whose reports were still awaited. */
  end(): void {
    for (const each of this.#rounds) this.#judge(each);
    this.#rounds = [];
  }

  #take(instanceId: number): void {
    const { state, used } = this.#parts;
    const round = new Round({ instanceId, checksum: state.checksum, voters: votersOf(state.configuration) });
    for (const machine of used().map((each) => this.#hashed(each)))
      if (machine.replica !== undefined)
        round.mine.push(
          ...machine.takeOutcomes(),
          ...machine.releaseRows(),
          ...machine.smallState(NODE_WORK),
        );
    if (this.#rounds.length === ROUNDS_KEPT) this.#judge(this.#rounds[0]!);
    this.#rounds = [...this.#rounds, { round, nowMs: state.nowMs }].slice(-ROUNDS_KEPT);
  }

  #hashed(machine: StateMachine): HashedMachine {
    const { groupIdx, typedMachines, warn } = this.#parts;
    const onFailure = (): void => warn(`machine ${machine.smId} could not be hashed, and is not checked`);
    const hashed =
      this.#machines.get(machine.smId) ?? new HashedMachine(machine, { groupIdx, typedMachines, onFailure });
    this.#machines.set(machine.smId, hashed);
    return hashed;
  }

  #heard(report: Hashes): void {
    const { round } = this.#rounds.find((each) => each.round.instanceId === report.instanceId) ?? {};
    if (round?.checksum === report.checksum) round.hear(report);
  }

  /** Without a majority, the replay is sound if some replica had the same. */
  #judge({ round, nowMs }: TimedRound): void {
    const { instanceId, voters } = round;
    for (const smId of round.excused) {
      if (!this.#excused.has(smId)) this.#parts.warn(excusedText(smId));
      this.#excused.add(smId);
    }
    const wrong = round
      .verdicts()
      .filter(
        ({ kind, smId, aspect }) =>
          kind === 'outvoted' ||
          (kind !== 'unknown' && !voters.some((nodeId) => round.agreesWith(nodeId, smId, aspect) === true)),
      );
    const [first] = wrong;
    if (first === undefined) {
      this.#soundMs = nowMs;
      return;
    }
    const { smId } = first;
    const aspects = Object.fromEntries(
      wrong.filter((each) => each.smId === smId).map((each) => [each.aspect, 0]),
    );
    const subject = subjectOf({ smId, name: this.#machines.get(smId)!.name, aspects });
    this.#differs(
      `at instance ${instanceId}, the replay differs from the cluster in ${subject}`,
      instanceId,
      this.#soundMs,
    );
  }

  #differs(why: string, instanceId: number, restorableMs: number): void {
    if (this.#hasDiffered) return;
    this.#hasDiffered = true;
    const facts = { groupIdx: this.#parts.groupIdx, instanceId, restorableMs };
    this.#parts.onDifference(new GaiosError('REPLICA_DIFFERS', why, { facts }));
  }

  /** Gaios 0.6.0 has not recorded whose state was kept, and some states have no hashes to tell. */
  #split({ instanceId }: { readonly instanceId: number }): void {
    if (this.#hasWarned || instanceId <= this.#parts.startsAfter || instanceId > this.#executedUpTo) return;
    this.#hasWarned = true;
    this.#parts.warn(
      `the replicas differed at instance ${instanceId}, and no state had a majority. The cluster may have kept another state than this one`,
    );
  }
}
