/**
 * Collects what the results of a machine without a state hash say about its state. A correct program may return
 * different results at the proposer of an operation, or even on every node. So the results are compared separately for
 * each proposer. A machine is never stopped for its results if they have once differed on every node, or differed while
 * the checkpoint files were equal. A correct result may also differ on just one node. So a stop needs a second witness:
 * the files of a checkpoint, or one of those in witnesses.ts.
 */

import type { HashRow } from '../comparison-values.ts';
import type { HashReport, Round, RowVerdict } from '../round.ts';
import { CONTEXT, PROPOSED_BY } from './aspects.ts';
import { NumberDrift, verdictOfFields } from './witnesses.ts';

export interface Outvoting {
  readonly instanceId: number;
  /** The reports of the other nodes that agree. */
  readonly majority: readonly HashReport[];
}

interface Weighing {
  readonly smId: number;
  /** The id of this node. */
  readonly nodeId: number;
  /**
   * False if the round is replayed. A replayed round counts only if an earlier process of this node had the same
   * results.
   */
  readonly isLive: boolean;
}

const isOfProposer = ([, aspect]: HashRow): boolean => aspect.startsWith(PROPOSED_BY);

export class ResultEvidence {
  /**
   * Whether the results are known to vary between nodes: they have differed on every node, or while the files were
   * equal.
   */
  variesByNode = false;
  /**
   * Whether the results are known to vary at their proposer: another node's results have differed for its own
   * proposals, or this node's have while the files were equal.
   */
  variesAtProposer = false;
  /**
   * The first round in which a majority had other results than this replica, for operations that another node proposed.
   */
  #inOthers: Outvoting | undefined;
  /** Like `#inOthers`, but for operations that this node proposed. */
  #inOwn: Outvoting | undefined;
  /** The first round like `#inOthers` in which a second witness has confirmed the difference. */
  #witnessed: Outvoting | undefined;
  #drift = new NumberDrift();
  /** The last round in which a majority had the same field hashes as this replica. */
  #fieldsAgreedAt = 0;
  /** The instance of the last checkpoint at which a majority had the same files as this replica. */
  #filesAgreedAt = 0;

  /** Whether a majority has had other results for the operations of another node. */
  get isOutvoted(): boolean {
    return this.#inOthers !== undefined;
  }

  /** Set if the results and their witness suffice to stop this replica, unless a checkpoint can decide. */
  get proof(): Outvoting | undefined {
    return this.variesByNode ? undefined : this.#witnessed;
  }

  /** Whether the results differ without a `proof`, so that only the files of a checkpoint could justify a stop. */
  get restsOnFiles(): boolean {
    return this.#witnessed === undefined && (this.#inOthers ?? this.#inOwn) !== undefined;
  }

  /**
   * Whether the results confirm a fork, when a majority has other checkpoint files than this replica. A correct program
   * may have other results on one node, and write other bytes after a load. Such a replica must not stop again and
   * again. So after a reload, the files count only if they have agreed with the majority's since.
   */
  confirmsFiles(hasReloaded: boolean): boolean {
    if (this.variesByNode) return false;
    if (!this.restsOnFiles) return this.#witnessed !== undefined;
    return (this.isOutvoted || !this.variesAtProposer) && (!hasReloaded || this.#filesAgreedAt > 0);
  }

  /** Updates the evidence from a round's verdicts. Call it when the round has got a report. */
  weigh(round: Round, weighing: Weighing): void {
    const verdicts = round.verdicts().filter(({ smId }) => smId === weighing.smId);
    const fields = verdictOfFields(verdicts);
    if (fields === 'equal') this.#fieldsAgreedAt = Math.max(this.#fieldsAgreedAt, round.instanceId);
    const hasWitness = (): boolean =>
      fields === undefined ? this.#drift.shows(round, verdicts) : fields === 'outvoted';
    for (const verdict of verdicts)
      if (verdict.aspect.startsWith(PROPOSED_BY)) this.#weighRow(verdict, round, weighing, hasWitness);
    this.#clear();
  }

  /** Notes that a majority has made the same files as this replica, in the checkpoint at `instanceId`. */
  filesAgreed(instanceId: number): void {
    this.#filesAgreedAt = Math.max(this.#filesAgreedAt, instanceId);
    this.#clear();
  }

  /**
   * Drops all evidence after a fork was resolved. The earlier differences came from the fork, and say nothing about the
   * class.
   */
  forget(): void {
    this.variesByNode = this.variesAtProposer = false;
    this.replaced();
  }

  /** Drops the evidence about the present state, after a checkpoint has replaced that state. */
  replaced(): void {
    this.#inOthers = this.#inOwn = this.#witnessed = undefined;
    this.#drift = new NumberDrift();
    this.#filesAgreedAt = this.#fieldsAgreedAt = 0;
  }

  #weighRow(
    { aspect, kind, majority }: RowVerdict,
    round: Round,
    { smId, nodeId, isLive }: Weighing,
    hasWitness: () => boolean,
  ): void {
    const proposer = Number(aspect.slice(PROPOSED_BY.length));
    const differs = (id: number): boolean => round.agreesWith(id, smId, aspect) === false;
    // A split shows results that vary by node only with more than two voters. With two, one is the proposer, which may
    // rightly differ.
    if (kind === 'split' && round.voters.length > 2) this.variesByNode = true;
    if (kind === 'agreed' && proposer !== nodeId && differs(proposer)) this.variesAtProposer = true;
    if (kind !== 'outvoted' || (!isLive && round.agreesWith(nodeId, smId, aspect) !== true)) return;
    const others = majority.filter((each) => each.nodeId !== nodeId);
    const nodeIds = others.map((each) => each.nodeId);
    // Require an agreeing majority of at least two other voters. A single voter cannot show that equal states give
    // equal results.
    if (others.length < 2 || !round.hasEqualMajority(nodeIds, isOfProposer)) return;
    const outvoting = { instanceId: round.instanceId, majority: others };
    const isWitnessed = hasWitness();
    if (proposer === nodeId) {
      // If an operation had an `smCtx`, count this node's own proposals only with a witness. The context could explain
      // its other results, and a load could explain its other files.
      if (isWitnessed || !round.hasAny(smId, CONTEXT)) this.#inOwn ??= outvoting;
      return;
    }
    this.#inOthers ??= outvoting;
    if (isWitnessed) this.#witnessed ??= outvoting;
  }

  /**
   * Drops the differences after which the files or the fields have agreed. If the files agreed, it also notes that the
   * results vary without a fork.
   */
  #clear(): void {
    const isUpTo = (outvoting: Outvoting | undefined, instanceId: number): boolean =>
      outvoting !== undefined && outvoting.instanceId <= instanceId;
    this.variesByNode ||= isUpTo(this.#inOthers, this.#filesAgreedAt);
    this.variesAtProposer ||= isUpTo(this.#inOwn, this.#filesAgreedAt);
    const agreedAt = Math.max(this.#filesAgreedAt, this.#fieldsAgreedAt);
    if (isUpTo(this.#inOthers, agreedAt)) this.#inOthers = undefined;
    if (isUpTo(this.#inOwn, agreedAt)) this.#inOwn = undefined;
    if (isUpTo(this.#witnessed, agreedAt)) this.#witnessed = undefined;
  }
}
