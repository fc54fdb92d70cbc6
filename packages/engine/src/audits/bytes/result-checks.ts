/**
 * What follows if the replicas of a machine on bytes have returned different results. That proves nothing, since a result may
 * name its node. So the states are compared, and they decide. If they cannot be compared, the results are reported as a fork.
 */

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

/** The results of some programs always differ, and a comparison may cost a checkpoint. So the rest after each one grows. */
const REST = { firstMs: 600_000, factor: 10, maxMs: 86_400_000 };
/** Each voter waits this much longer than the one before it, so that usually only one asks for a checkpoint. */
const STAGGER_MS = 500;

interface Comparers {
  readonly machines: ComparedMachines;
  readonly detector: DivergenceDetector;
  readonly forks: Forks;
  readonly stateRounds: StateRounds;
  readonly checkpointRounds: CheckpointRounds;
}

export class ResultChecks {
  checkpoints: AuditedCheckpoints | undefined;
  /** The round whose results are being followed up. There is one at a time. */
  round: Round | undefined;
  readonly #parts: AuditParts;
  readonly #comparers: Comparers;
  /** By smId. */
  readonly #rests = new Map<number, { readonly ms: number; readonly untilMs: number }>();

  constructor(parts: AuditParts, comparers: Comparers) {
    this.#parts = parts;
    this.#comparers = comparers;
  }

  /** Call when a round has heard a report. Before the end of the startup check, the results are those of a log that other code has executed. */
  heard(round: Round): void {
    const isLive = round.instanceId > this.#comparers.forks.checkEndedAt;
    if (this.round !== undefined || !isLive || this.#differing(round).length === 0) return;
    this.round = round;
    void this.#followUp(round).finally(() => (this.round = undefined));
  }

  /** A checkpoint has replaced the states. */
  restored(): void {
    this.#rests.clear();
  }

  #differing(round: Round): ComparedMachine[] {
    const nowMs = this.#parts.clock.monotonicMs();
    // A learner reports nothing, and minds only a majority.
    const differs = (kind: RowVerdict['kind']): boolean =>
      kind === 'outvoted' || (round.isReported && (kind === 'split' || kind === 'contested'));
    return round
      .verdicts()
      .filter(({ aspect, kind }) => aspect === RESULTS && differs(kind))
      .filter(({ smId }) => nowMs >= (this.#rests.get(smId)?.untilMs ?? nowMs))
      .flatMap(({ smId }) => this.#comparers.machines.get(smId) ?? []);
  }

  async #followUp(round: Round): Promise<void> {
    const { clock, self } = this.#parts;
    const { detector, forks, stateRounds } = this.#comparers;
    const { instanceId } = round;
    await sleep(clock, CONTESTED_MS + STAGGER_MS * round.voters.indexOf(self.nodeId));
    const differing = round.isOver ? [] : this.#differing(round);
    for (const { smId } of differing) this.#rest(smId, instanceId);
    const undecided = (): ComparedMachine[] =>
      differing.filter(({ smId }) => !round.isOver && !detector.hasDecided(smId, instanceId));
    const isHashed = ({ smId }: ComparedMachine): boolean => stateRounds.smIds.includes(smId);
    if (undecided().some(isHashed)) await this.#inTurn(async () => void (await stateRounds.askAtOnce()));
    const hasCheckpoints = this.checkpoints?.areOffered === true;
    if (hasCheckpoints && !undecided().every(isHashed)) await this.#compareCheckpoints(round);
    for (const machine of undecided()) {
      const { smId } = machine;
      // A later round will compare a hash.
      if (isHashed(machine) || (hasCheckpoints && machine.hashesState) || round.hasAny(smId, CONTEXT))
        continue;
      forks.split({
        smId,
        machine,
        instanceId,
        verdicts: [{ aspect: RESULTS, kind: 'split', majority: [] }],
      });
    }
  }

  #rest(smId: number, instanceId: number): void {
    const { clock, group, telemetry } = this.#parts;
    const before = this.#rests.get(smId)?.ms;
    const ms = before === undefined ? REST.firstMs : Math.min(REST.maxMs, REST.factor * before);
    this.#rests.set(smId, { ms, untilMs: clock.monotonicMs() + ms });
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

  /** The results of all groups may differ at once. Work that is slow does not hold up the next group for long. */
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
