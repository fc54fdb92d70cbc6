/**
 * Checks a replay that runs without a node, as in a restore, against the hashes that the replicas have written to the
 * log (packages/engine/README.md, "Comparing replicas"). The replay hashes its machines in the same rounds as the
 * replicas did, and finds their reports a little later in the log.
 */

import { votersOf, type Configuration } from '@gaios/core';
import { AUDIT_SM_ID, CHECKPOINT_SM_ID, decodeBatch, GaiosError, type StateMachine } from '@gaios/sm-base';
import { isTyped } from '@gaios/sm-base/internal';
import { CONTEXT, isHintOnly, RESULTS } from './bytes/aspects.ts';
import { ReplayedMachine } from './bytes/replayed-machine.ts';
import type { Hashes, HashRow } from './comparison-values.ts';
import { decodeJson } from './encoding.ts';
import { subjectOf } from './fork.ts';
import { HashedMachine } from './hashed-machine.ts';
import { excusedText, Round, ROUNDS_KEPT, STATE, type RowVerdict } from './round.ts';
import { NODE_WORK } from './round-budget.ts';
import { decodeAudit, hasKeptState } from './values.ts';

export interface OfflineComparisonParts {
  readonly groupIdx: number;
  /** The replay's state, as of the last instance that the replay has begun to execute. */
  readonly state: {
    readonly nowMs: number;
    readonly checksum: number;
    readonly configuration: Configuration;
    versionOf(smId: number): number;
  };
  /** The instance of the checkpoint from which the replay begins, or 0. */
  readonly startsAfter: number;
  /** Returns the machines that have a state at this instance, and are not ahead of it. */
  readonly used: (instanceId: number) => readonly StateMachine[];
  /** Called with REPLICA_DIFFERS if the replay does not have the cluster's state. Only the first difference is told. */
  readonly onDifference: (error: GaiosError) => void;
  readonly warn: (text: string) => void;
}

const isMarker = (payload: Uint8Array): boolean =>
  decodeJson(payload, ({ kind }: { readonly kind?: unknown }) => kind) === 'take';

interface TimedRound {
  readonly round: Round;
  readonly nowMs: number;
  /** The replay's hashes of whole states. Each counts only if a voter has reported a hash with the same scheme. */
  readonly wholeStates: readonly HashRow[];
}

interface Difference {
  readonly why: string;
  readonly instanceId: number;
  readonly restorableMs: number;
}

/** The request of a `compare` value for the state hashes of these machines, and the value's position in its batch. */
interface AskedStates {
  readonly batchIndex: number;
  readonly smIds: readonly number[];
}

const askedStates = (value: Uint8Array): AskedStates | undefined => {
  for (const [batchIndex, { smId, payload }] of decodeBatch(value).proposals.entries()) {
    const said = smId === AUDIT_SM_ID ? decodeAudit(payload) : undefined;
    if (said?.kind === 'compare' && said.states !== undefined) return { batchIndex, smIds: said.states };
  }
  return undefined;
};

export class OfflineComparison {
  readonly #parts: OfflineComparisonParts;
  readonly #machines = new Map<number, HashedMachine>();
  /** The ids of the machines for which a warning has been given that they differ from an earlier version of Gaios. */
  readonly #excused = new Set<number>();
  /**
   * The plain `StateMachine`s whose results have differed, and for which no later state has shown yet whether that
   * matters.
   */
  readonly #suspects = new Map<number, Difference>();
  /**
   * The machines whose results have differed although their state then proved right. Their results are ignored from
   * then on.
   */
  readonly #cleared = new Set<number>();
  /** For each plain `StateMachine`: the agreed time of the last round in which it had the cluster's state. */
  readonly #agreedMs = new Map<number, number>();
  readonly #startMs: number;
  #rounds: readonly TimedRound[] = [];
  #asked: AskedStates | undefined;
  #wholeStates: HashRow[] = [];
  /**
   * The agreed time of the last round in which nothing differed. Before the first such round, it is the time at which
   * the replay starts.
   */
  #soundMs: number;
  /** The agreed time of the instance before the present one. */
  #beforeMs: number;
  #executedUpTo = 0;
  #hasDiffered = false;
  #hasWarned = false;

  constructor(parts: OfflineComparisonParts) {
    this.#parts = parts;
    this.#startMs = this.#soundMs = this.#beforeMs = parts.state.nowMs;
  }

  /** Call before the operations of an instance. Returns the place in its batch at which to call `hashStates`, if any. */
  begin(value: Uint8Array): number | undefined {
    this.#asked = this.#hasDiffered ? undefined : askedStates(value);
    this.#wholeStates = [];
    return this.#asked?.batchIndex;
  }

  async hashStates(instanceId: number): Promise<void> {
    const { used, state } = this.#parts;
    for (const machine of used(instanceId - 1).map((each) => this.#hashed(each)))
      if (machine instanceof ReplayedMachine && this.#asked?.smIds.includes(machine.smId) === true)
        this.#wholeStates.push(...(await machine.wholeStates(state.versionOf(machine.smId))));
  }

  /** Adds a result to its machine's running hash. Call it for each operation. */
  returned(machine: StateMachine, result: unknown): void {
    this.#hashed(machine).results?.add(result);
  }

  /**
   * Collects the instance's reports, and takes the hashes if the instance begins a round. Call it when all operations
   * of the instance are executed.
   */
  executed(instanceId: number, value: Uint8Array): void {
    if (this.#hasDiffered) return;
    this.#executedUpTo = instanceId;
    if (hasKeptState(value)) {
      this.end();
      const why = `an operator resolved a fork at instance ${instanceId}`;
      return this.#differs({ why, instanceId, restorableMs: this.#beforeMs });
    }
    if (this.hear(value)) this.#take(instanceId);
    this.#beforeMs = this.#parts.state.nowMs;
  }

  /**
   * Collects the voters' reports from a log value, which may lie beyond the replay's end. Returns whether the value
   * begins a round.
   */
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
    for (const difference of this.#suspects.values()) this.#differs(difference);
  }

  #take(instanceId: number): void {
    const { state, used } = this.#parts;
    const round = new Round({ instanceId, checksum: state.checksum, voters: votersOf(state.configuration) });
    const wholeStates = this.#wholeStates;
    for (const machine of used(instanceId).map((each) => this.#hashed(each)))
      round.mine.push(...machine.takeOutcomes(), ...machine.releaseRows(), ...machine.smallState(NODE_WORK));
    if (this.#rounds.length === ROUNDS_KEPT) this.#judge(this.#rounds[0]!);
    this.#rounds = [...this.#rounds, { round, nowMs: state.nowMs, wholeStates }].slice(-ROUNDS_KEPT);
  }

  #hashed(machine: StateMachine): HashedMachine {
    const known = this.#machines.get(machine.smId);
    if (known !== undefined) return known;
    const { groupIdx, warn } = this.#parts;
    const onFailure = (): void => warn(`machine ${machine.smId} could not be hashed, and is not checked`);
    const Hashed = isTyped(machine) ? HashedMachine : ReplayedMachine;
    const hashed = new Hashed(machine, { groupIdx, onFailure });
    this.#machines.set(machine.smId, hashed);
    return hashed;
  }

  #heard(report: Hashes): void {
    const { round, wholeStates = [] } =
      this.#rounds.find((each) => each.round.instanceId === report.instanceId) ?? {};
    if (round?.checksum !== report.checksum) return;
    const rows = report.rows.map((row) => {
      const machine = this.#machines.get(row[0]);
      return machine instanceof ReplayedMachine ? machine.comparable(row) : row;
    });
    round.hear({ ...report, rows });
    for (const own of wholeStates) {
      const [smId, , scheme] = own;
      if (!rows.some((row) => row[0] === smId && row[2] === scheme)) continue;
      // The hash of the whole state replaces the hash of a small state in the round, as it does on a replica.
      const at = round.mine.findIndex((row) => row[0] === smId && row[1] === STATE);
      round.mine[at < 0 ? round.mine.length : at] = own;
    }
  }

  /**
   * Judges a round. The replay differs if a majority outvotes it. If no hash has a majority, it is enough that some
   * voter had the replay's hash.
   */
  #judge({ round, nowMs }: TimedRound): void {
    const { voters } = round;
    for (const smId of round.excused) {
      if (!this.#excused.has(smId)) this.#parts.warn(excusedText(smId));
      this.#excused.add(smId);
    }
    const verdicts = round.verdicts();
    for (const verdict of verdicts) this.#weighResults(round, verdict, nowMs);
    const wrong = verdicts.filter(
      ({ kind, smId, aspect }) =>
        !isHintOnly({ aspect }) &&
        (kind === 'outvoted' ||
          (kind !== 'unknown' && !voters.some((nodeId) => round.agreesWith(nodeId, smId, aspect) === true))),
    );
    const [first] = wrong;
    if (first === undefined) {
      this.#soundMs = nowMs;
      return;
    }
    const { smId } = first;
    const aspects = wrong.filter((each) => each.smId === smId).map(({ aspect }) => aspect);
    // For a plain `StateMachine`, go back to the last round in which its state agreed, since most rounds do not hash
    // that state.
    const isOnBytes = this.#machines.get(smId) instanceof ReplayedMachine;
    const restorableMs = isOnBytes ? (this.#agreedMs.get(smId) ?? this.#startMs) : this.#soundMs;
    this.#differs({ ...this.#differenceIn(round, smId, aspects), restorableMs });
  }

  /**
   * Tracks the plain `StateMachine`s whose results a majority contradicts. A result may contain its node's id, or
   * depend on an `smCtx`. So a difference counts only until a later state hash shows that it was harmless. An `smCtx`
   * excuses the difference only if a single voter has reported the other results, since no two nodes share a context.
   */
  #weighResults(round: Round, { smId, aspect, kind, majority }: RowVerdict, nowMs: number): void {
    if (!(this.#machines.get(smId) instanceof ReplayedMachine)) return;
    if (aspect === STATE && kind === 'agreed') {
      this.#agreedMs.set(smId, nowMs);
      if (this.#suspects.delete(smId)) this.#cleared.add(smId);
    }
    if (aspect !== RESULTS || kind !== 'outvoted') return;
    if (majority.length === 1 && round.hasAny(smId, CONTEXT)) return;
    if (!this.#cleared.has(smId) && !this.#suspects.has(smId))
      this.#suspects.set(smId, this.#differenceIn(round, smId, [RESULTS]));
  }

  #differenceIn({ instanceId }: Round, smId: number, all: readonly string[]): Difference {
    const aspects = Object.fromEntries(all.map((aspect) => [aspect, 0]));
    const subject = subjectOf({ smId, name: this.#machines.get(smId)!.name, aspects });
    const why = `at instance ${instanceId}, the replay differs from the cluster in ${subject}`;
    return { why, instanceId, restorableMs: this.#soundMs };
  }

  #differs({ why, instanceId, restorableMs: own }: Difference): void {
    if (this.#hasDiffered) return;
    this.#hasDiffered = true;
    const restorableMs = Math.min(own, ...[...this.#suspects.values()].map((each) => each.restorableMs));
    const facts = { groupIdx: this.#parts.groupIdx, instanceId, restorableMs };
    this.#parts.onDifference(new GaiosError('REPLICA_DIFFERS', why, { facts }));
  }

  /**
   * Warns once if the replicas were split within the replayed part of the log. The replay may then not have the state
   * that the cluster kept: Gaios 0.6.0 did not record whose state that was, and some states have no hashes that would
   * tell.
   */
  #split({ instanceId }: { readonly instanceId: number }): void {
    if (this.#hasWarned || instanceId <= this.#parts.startsAfter || instanceId > this.#executedUpTo) return;
    this.#hasWarned = true;
    this.#parts.warn(
      `the replicas differed at instance ${instanceId}, and no state had a majority. The cluster may have kept another state than this one`,
    );
  }
}
