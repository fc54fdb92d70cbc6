/**
 * Follows up when the replicas of a plain `StateMachine` have returned different results. That alone proves no fork,
 * since a result may contain its node's id. So the states are compared, and they decide. If the states cannot be
 * compared, the differing results are reported as a fork, but they stop the replica only if a second witness confirms
 * them (result-evidence.ts).
 */

import type { ForkStatus } from '../../api/fork-types.ts';
import { sleep, waitUntil } from '../../util/sleep.ts';
import { limited } from '../../util/with-timeout.ts';
import type { CheckpointRounds } from '../checkpoint-rounds.ts';
import type { ComparedMachine, ComparedMachines } from '../compared-machine.ts';
import { CONTESTED_MS, type DivergenceDetector } from '../divergence-detector.ts';
import type { Forks } from '../forks.ts';
import { PATIENCE_MS, type Round, type RowVerdict } from '../round.ts';
import { CONTEXT, RESULTS } from './aspects.ts';
import type { StateRounds } from './state-rounds.ts';
import type { AuditedCheckpoints, AuditParts } from '../types.ts';

/**
 * The pause before a machine's differing results are followed up again. It grows each time, because the results of some
 * programs always differ, and each comparison may cost a checkpoint.
 */
const REST = { firstMs: 600_000, factor: 10, maxMs: 86_400_000 };
/** Each voter waits this much longer than the one before it, so that usually only one asks for a checkpoint. */
const STAGGER_MS = 500;
/**
 * How long to wait for a proposal of another node, when results that had an `smCtx` differ. That proposal may show that
 * the results differ only at the proposer.
 */
const CONTEXT_PATIENCE_MS = 30_000;

interface Comparers {
  readonly machines: ComparedMachines;
  readonly detector: DivergenceDetector;
  readonly forks: Forks;
  readonly stateRounds: StateRounds;
  readonly checkpointRounds: CheckpointRounds;
}

/**
 * The key of a machine's pause in `#rests`. It includes the strength of the evidence, so that an outvoted replica does
 * not sit out a pause that weaker evidence has begun.
 */
const restKeyOf = ({ smId, evidence }: ComparedMachine): string =>
  `${smId}/${evidence.isOutvoted}/${evidence.restsOnFiles}`;

export class ResultChecks {
  checkpoints: AuditedCheckpoints | undefined;
  /** The round whose results are being followed up. There is one at a time. */
  round: Round | undefined;
  readonly #parts: AuditParts;
  readonly #comparers: Comparers;
  /** The pauses between follow-ups, keyed by `restKeyOf`. */
  readonly #rests = new Map<string, { readonly ms: number; readonly untilMs: number }>();

  constructor(parts: AuditParts, comparers: Comparers) {
    this.#parts = parts;
    this.#comparers = comparers;
  }

  /**
   * Weighs a round's results, and begins a follow-up if they differ. Call it when the round has got a report. Rounds
   * before the end of the startup check get no follow-up, since other code may have produced their results.
   */
  heard(round: Round): void {
    const isLive = round.instanceId > this.#comparers.forks.checkEndedAt;
    this.#weigh(round, isLive);
    if (this.round !== undefined || !isLive || this.#differing(round).length === 0) return;
    this.round = round;
    void this.#followUp(round).finally(() => (this.round = undefined));
  }

  /** Resets the pauses and the evidence, after a checkpoint has replaced the machines' states. */
  restored(): void {
    const { machines, forks } = this.#comparers;
    this.#rests.clear();
    if (forks.isForked && machines.all.some(({ evidence }) => evidence.restsOnFiles))
      void this.#compareAfterReload();
    for (const { evidence } of machines.all)
      if (forks.isForked) evidence.forget();
      else evidence.replaced();
  }

  /**
   * Requests a checkpoint right after a reload, while the states are known to be equal. Comparing its files shows
   * whether loading a state changes the bytes that the machine writes.
   */
  async #compareAfterReload(): Promise<void> {
    const { clock, group } = this.#parts;
    await waitUntil(clock, () => group.refusal(true) === undefined, CONTESTED_MS);
    this.checkpoints?.request();
  }

  #weigh(round: Round, isLive: boolean): void {
    const { self, replayTo } = this.#parts;
    const hasCheckpoints = this.checkpoints?.areOffered === true;
    // Skip a round from before the end of the startup check, unless it is replayed in a group without checkpoints.
    // There, a restarted replica must stop again for a difference that its replay repeats.
    if (!isLive && (hasCheckpoints || round.instanceId > replayTo)) return;
    for (const machine of this.#comparers.machines.compared.filter(({ lacksHash }) => lacksHash)) {
      machine.evidence.weigh(round, { smId: machine.smId, nodeId: self.nodeId, isLive });
      if (!hasCheckpoints) this.#stopIfOutvoted(machine);
    }
  }

  /**
   * Stops this replica if a majority has other results and a witness confirms the fork. Returns whether it did so. Call
   * it only if no checkpoint can decide.
   */
  #stopIfOutvoted(machine: ComparedMachine): boolean {
    const { forks } = this.#comparers;
    const { smId, evidence } = machine;
    if (evidence.proof === undefined) return false;
    const { instanceId, majority } = evidence.proof;
    const hasStopped = ({ nodeId, reaction }: ForkStatus): boolean =>
      reaction !== 'serves' && majority.some((each) => each.nodeId === nodeId);
    // Do not stop if a node of that majority has itself stopped, after being outvoted in another round. Only a minority
    // may stop.
    if (forks.status.some(hasStopped)) return false;
    const verdicts = [{ aspect: RESULTS, kind: 'outvoted', majority }] as const;
    forks.outvoted({ smId, machine, instanceId, verdicts, isProven: true }, false);
    return true;
  }

  #differing(round: Round): ComparedMachine[] {
    const nowMs = this.#parts.clock.monotonicMs();
    // A replica that has not reported, such as a learner, counts as differing only if a majority outvotes it.
    const differs = (kind: RowVerdict['kind']): boolean =>
      kind === 'outvoted' || (round.isReported && (kind === 'split' || kind === 'contested'));
    return round
      .verdicts()
      .filter(({ aspect, kind }) => aspect === RESULTS && differs(kind))
      .flatMap(({ smId }) => this.#comparers.machines.get(smId) ?? [])
      .filter((machine) => nowMs >= (this.#rests.get(restKeyOf(machine))?.untilMs ?? nowMs));
  }

  async #followUp(round: Round): Promise<void> {
    const { clock, self } = this.#parts;
    const { detector, forks, stateRounds, checkpointRounds } = this.#comparers;
    const { instanceId } = round;
    await sleep(clock, CONTESTED_MS + STAGGER_MS * round.voters.indexOf(self.nodeId));
    const differing = round.isOver ? [] : this.#differing(round);
    for (const machine of differing) this.#rest(machine, instanceId);
    const undecided = (): ComparedMachine[] =>
      differing.filter(({ smId }) => !round.isOver && !detector.hasDecided(smId, instanceId));
    const isHashed = ({ smId }: ComparedMachine): boolean => stateRounds.smIds.includes(smId);
    if (undecided().some(isHashed)) await this.#inTurn(async () => void (await stateRounds.askAtOnce()));
    const hasCheckpoints = this.checkpoints?.areOffered === true;
    if (hasCheckpoints && !undecided().every(isHashed)) await this.#compareCheckpoints(round);
    for (const machine of differing) {
      const { smId } = machine;
      // Skip a machine whose state has a hash, since a later round will compare that hash.
      if (isHashed(machine) || (hasCheckpoints && machine.hashesState)) continue;
      const isExplained = undecided().includes(machine) && (await this.#dependsOnContext(machine, round));
      if (round.isOver) return;
      const isAlone = !hasCheckpoints || checkpointRounds.provesNothing(checkpointRounds.lastMarker, smId);
      if ((isAlone && this.#stopIfOutvoted(machine)) || isExplained || !undecided().includes(machine))
        continue;
      forks.split({
        smId,
        machine,
        instanceId,
        verdicts: [{ aspect: RESULTS, kind: 'split', majority: [] }],
      });
    }
  }

  /**
   * Whether an `smCtx` explains the differing results of this round. It does if the results have also differed at
   * another node when that node was the proposer. This waits a while for such evidence.
   */
  async #dependsOnContext({ smId, evidence }: ComparedMachine, round: Round): Promise<boolean> {
    if (!round.hasAny(smId, CONTEXT)) return false;
    const isKnown = (): boolean =>
      round.isOver || evidence.isOutvoted || evidence.variesByNode || evidence.variesAtProposer;
    for (let ms = 0; ms < CONTEXT_PATIENCE_MS && !isKnown(); ms += STAGGER_MS)
      await sleep(this.#parts.clock, STAGGER_MS);
    return evidence.variesAtProposer && !evidence.variesByNode;
  }

  #rest(machine: ComparedMachine, instanceId: number): void {
    const { smId } = machine;
    const key = restKeyOf(machine);
    const { clock, group, telemetry } = this.#parts;
    const before = this.#rests.get(key)?.ms;
    const ms = before === undefined ? REST.firstMs : Math.min(REST.maxMs, REST.factor * before);
    this.#rests.set(key, { ms, untilMs: clock.monotonicMs() + ms });
    if (before !== undefined) return;
    const message =
      'a state machine has returned different results on different nodes, so its states are compared';
    telemetry.log('warn', message, { groupIdx: group.groupIdx, smId, instanceId });
  }

  async #compareCheckpoints(round: Round): Promise<void> {
    const { clock } = this.#parts;
    const { checkpointRounds } = this.#comparers;
    const hasMarker = (): boolean => round.isOver || checkpointRounds.lastMarker > round.instanceId;
    await this.#inTurn(async () => {
      if (!hasMarker()) this.checkpoints?.request();
      await waitUntil(clock, hasMarker, PATIENCE_MS);
      await this.checkpoints?.settled(checkpointRounds.lastMarker);
    });
    if (!round.isOver) await checkpointRounds.decided(checkpointRounds.lastMarker);
  }

  /**
   * Runs `work` when it is this group's turn to hash, since the results of all groups may differ at once. Slow work
   * holds up the next group for at most `PATIENCE_MS`.
   */
  #inTurn(work: () => Promise<void>): Promise<void> {
    const { clock, hashTurns } = this.#parts;
    return new Promise((resolve) => {
      const ask = async (): Promise<void> => {
        if (this.round?.isOver !== false) return resolve();
        await limited(clock, work().finally(resolve), { timeoutMs: PATIENCE_MS, facts: {} }).catch(() => {});
      };
      hashTurns.add({ ask });
    });
  }
}
